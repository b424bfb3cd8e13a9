"""A real Kubernetes API server with etcd and the controllers that the chart needs."""

import json
import os
import secrets
import ssl
import urllib.request
from typing import Any

from containers import GATEWAY
from support import new_certificate, run, spawn, wait_for

CONTROLLERS = "statefulset,job,garbagecollector,disruption,root-ca-cert-publisher"
PORT = "6443"
URL = f"https://{GATEWAY}:{PORT}"


class ControlPlane:
    def __init__(self) -> None:
        at = new_certificate(f"IP:{GATEWAY}")
        self._token = secrets.token_hex()
        self._tls = ssl.create_default_context(cafile=at / "ca.crt")
        (at / "tokens").write_text(f"{self._token},admin,1,system:masters\n")
        os.environ["KUBECONFIG"] = str(at / "config")
        os.environ["KUBECACHEDIR"] = str(at / "cache")
        run("kubectl", "config", "set-cluster", "test", f"--server={URL}", f"--certificate-authority={at}/ca.crt")
        run("kubectl", "config", "set-credentials", "admin", f"--token={self._token}")
        run("kubectl", "config", "set-context", "test", "--cluster=test", "--user=admin")
        run("kubectl", "config", "use-context", "test")

        log = at / "kubernetes.log"
        server = [
            "kube-apiserver",
            "--etcd-servers=http://127.0.0.1:2379",
            f"--advertise-address={GATEWAY}",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.77.1.0/24",
            "--authorization-mode=RBAC",
            f"--token-auth-file={at}/tokens",
            f"--tls-cert-file={at}/tls.crt",
            f"--tls-private-key-file={at}/tls.key",
            f"--service-account-issuer={URL}",
            f"--service-account-key-file={at}/tls.key",
            f"--service-account-signing-key-file={at}/tls.key",
        ]
        self._processes = [spawn(log, "etcd", f"--data-dir={at}/etcd"), spawn(log, *server)]
        wait_for("the API server", self._is_ready, lambda: log.read_text()[-4000:])
        controllers = [f"--controllers={CONTROLLERS}", "--leader-elect=false", "--secure-port=0"]
        self._processes.append(
            spawn(log, "kube-controller-manager", f"--kubeconfig={at}/config", f"--root-ca-file={at}/ca.crt", *controllers)
        )

    def call(self, method: str, path: str, body: object = None) -> Any:
        """A path without a leading slash is that of a core resource in the default namespace."""
        url = URL + (path if path.startswith("/") else f"/api/v1/namespaces/default/{path}")
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind}
        request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, context=self._tls, timeout=60) as response:
            return json.load(response) if "json" in response.headers["Content-Type"] else response.read()

    def _is_ready(self) -> bool:
        try:
            return bool(self.call("GET", "/readyz") and self.call("GET", "/api/v1/namespaces/default"))
        except OSError:
            return False

    def close(self) -> None:
        for process in self._processes:
            process.kill()
            process.wait()
