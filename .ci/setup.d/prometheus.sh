# shellcheck shell=bash
# Prometheus and promtool, for MonitoringIT. The package is only unpacked, so that it starts no service.
if ! command -v promtool >/dev/null || ! command -v prometheus >/dev/null; then
  prometheus_dir=$(mktemp -d)
  apt-get update -qq
  (cd "$prometheus_dir" && apt-get download -qq prometheus && dpkg -x prometheus_*.deb .)
  export PATH=$PATH:$prometheus_dir/usr/bin
fi
export MILLRACE_REQUIRE_PROMETHEUS=1
