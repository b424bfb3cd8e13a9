"""Stands in for the scheduler, the kubelet and DNS: runs the API server's pods as their specs say."""

import base64
import collections
import signal
import threading
import urllib.request
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

from containers import GATEWAY, Container, Host
from control_plane import PORT, ControlPlane
from support import new_directory

ZONE_LABEL = "topology.kubernetes.io/zone"
ZONES = 3
POLL_SECONDS = 0.5


class Kubelet:
    def __init__(self, api: ControlPlane) -> None:
        self.containers: dict[str, Container] = {}
        self.held: set[str] = set()  # pods that are not started for now
        self._api = api
        self._claims: dict[str, Path] = collections.defaultdict(new_directory)
        self._closed = threading.Event()
        self._threads = ThreadPoolExecutor(16)
        self._tasks: dict[str, Future[None]] = {}
        for zone in range(ZONES):
            api.call("POST", "/api/v1/nodes", {"metadata": {"name": f"machine-{zone}", "labels": {ZONE_LABEL: f"zone-{zone}"}}})
        self._tasks["watch"] = self._threads.submit(self._watch)

    def check(self) -> None:
        """Raises what went wrong with any pod."""
        for task in list(self._tasks.values()):
            if task.done():
                task.result()

    def logs(self) -> str:
        return "\n".join(f"--- {name}\n{container.log()[-5000:]}" for name, container in list(self.containers.items()))

    def close(self) -> None:
        self._closed.set()
        for container in list(self.containers.values()):
            container.stop(signal.SIGKILL)
        self._threads.shutdown()

    def _watch(self) -> None:
        while not self._closed.wait(POLL_SECONDS):
            for pod in self._api.call("GET", "pods")["items"]:
                if pod["metadata"]["uid"] not in self._tasks and pod["metadata"]["name"] not in self.held:
                    self._tasks[pod["metadata"]["uid"]] = self._threads.submit(self._run, pod["metadata"]["name"])

    def _run(self, name: str) -> None:
        path, ordinal = f"pods/{name}", int(name.rpartition("-")[2])
        self._api.call("POST", f"{path}/binding", {"metadata": {"name": name}, "target": {"name": f"machine-{ordinal % ZONES}"}})
        pod = self._api.call("GET", path)
        host = Host(f"{name}.{pod['spec']['subdomain']}.default.svc.cluster.local")
        pod["status"]["hostIP"] = host.address
        volumes = {volume["name"]: self._volume(pod, volume) for volume in pod["spec"]["volumes"]}
        for spec in pod["spec"].get("initContainers", []):
            init = self._start(pod, spec, host, volumes)
            assert init.wait() == 0, init.log()
        [spec] = pod["spec"]["containers"]
        container = self.containers[name] = self._start(pod, spec, host, volumes)

        while "deletionTimestamp" not in self._api.call("GET", path)["metadata"]:
            ready = all(self._probe(container, spec, kind) for kind in ("readinessProbe", "livenessProbe", "startupProbe") if kind in spec)
            self._api.call(
                "PATCH", f"{path}/status", {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}]}}
            )
            if self._closed.wait(POLL_SECONDS):
                host.remove()
                return
            assert container.is_running() or container.was_stopped, container.log()
        if container.is_running():
            if "lifecycle" in spec:
                container.exec(*spec["lifecycle"]["preStop"]["exec"]["command"])
            assert container.stop() == 0, container.log()
        host.remove()
        self._api.call("DELETE", path, {"gracePeriodSeconds": 0})

    def _start(self, pod: Any, spec: Any, host: Host, volumes: dict[str, Path]) -> Container:
        variables = {"KUBERNETES_SERVICE_HOST": GATEWAY, "KUBERNETES_SERVICE_PORT": PORT}
        for variable in spec["env"]:
            if "valueFrom" in variable:
                part, field = variable["valueFrom"]["fieldRef"]["fieldPath"].split(".")
                variables[variable["name"]] = pod[part][field]
            else:
                variables[variable["name"]] = variable["value"]
        mounts = {mount["mountPath"]: volumes[mount["name"]] for mount in spec["volumeMounts"]}
        return Container(host, variables, mounts, spec["command"], "{runAsUser}:{runAsGroup}".format(**pod["spec"]["securityContext"]))

    def _volume(self, pod: Any, volume: Any) -> Path:
        if "persistentVolumeClaim" in volume:
            return self._claims[volume["persistentVolumeClaim"]["claimName"]]
        files: dict[str, str] = {}
        for source in volume.get("projected", {}).get("sources", [volume]):
            if "configMap" in source:
                files |= self._api.call("GET", f"configmaps/{source['configMap']['name']}")["data"]
            elif "secret" in source:
                data = self._api.call("GET", f"secrets/{source['secret']['secretName']}")["data"]
                files |= {name: base64.b64decode(value).decode() for name, value in data.items()}
            elif "serviceAccountToken" in source:
                issued = self._api.call("POST", f"serviceaccounts/{pod['spec']['serviceAccountName']}/token", {"spec": {}})
                files[source["serviceAccountToken"]["path"]] = issued["status"]["token"]
        return new_directory(files)

    def _probe(self, container: Container, spec: Any, kind: str) -> bool:
        if "exec" in spec[kind]:
            command = ["sh", "-c", '"$@" >/dev/null && echo passed', "sh", *spec[kind]["exec"]["command"]]
            return container.is_running() and container.exec(*command, code=None) != ""
        get = spec[kind]["httpGet"]
        [port] = [port["containerPort"] for port in spec["ports"] if port["name"] == get["port"]]
        url = f"{get['scheme']}://{container.host.address}:{port}{get['path']}"
        try:
            with urllib.request.urlopen(url, timeout=spec[kind]["timeoutSeconds"]):
                return True
        except OSError:
            return False
