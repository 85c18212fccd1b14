"""A namespace with the Pod Security level restricted, and the shell of somebody who works in it."""

import json
import re
import subprocess
import time
from collections.abc import Callable

from machines import OWN, Machines
from pod import Pod
from waiting import PATIENCE_SECONDS, Json, expect, within


class Namespace:
    def __init__(self, machines: Machines, name: str) -> None:
        self.machines = machines
        self.name = name
        self.folder = machines.api.work / name
        self.folder.mkdir()
        (self.folder / "deploy").symlink_to(machines.image.package / "deploy")
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
        self.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": labels}})

    def remove(self) -> None:
        self.attempt(f"""kubectl delete statefulset,deployment,replicaset,cronjob,job --all --wait=false
            kubectl delete pods --all --force --wait=false; kubectl delete namespace {self.name} --wait=false""")

    def note(self, text: str) -> None:
        with (self.machines.api.work / "transcript").open("a") as file:
            print(time.strftime("%T"), text.rstrip(), file=file)

    def attempt(self, script: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        self.note(f"$ {script}")
        here = f'export HELM_NAMESPACE={self.name}; kubectl() {{ command kubectl -n {self.name} "$@"; }}\n'
        done = subprocess.run(["sh", "-ec", here + script], cwd=self.folder, input=stdin, text=True, capture_output=True, check=False)
        self.note(done.stdout[:300] + done.stderr)
        return done

    def shell(self, script: str, stdin: str = "") -> str:
        done = self.attempt(script, stdin)
        expect(done.returncode == 0, f"'{script}' exits with {done.returncode}: {done.stderr[-1000:]}")
        return done.stdout

    def expect_refusal(self, script: str, words: str) -> None:
        done = self.attempt(script)
        expect(done.returncode and words in done.stderr, f"'{script}' is not refused with '{words}': {done.stderr[-1000:]}")

    def create(self, manifest: Json) -> None:
        self.shell("kubectl create -f -", json.dumps(manifest))

    def objects(self, kind: str, group: str = "api/v1") -> dict[str, Json]:
        return {
            each["metadata"]["name"]: each for each in self.machines.api.call("GET", f"/{group}/namespaces/{self.name}/{kind}")["items"]
        }

    def until[T](self, what: str, condition: Callable[[], T], pause: float = 1) -> T:
        began = time.monotonic()
        value = within(PATIENCE_SECONDS, condition, pause)
        expect(value, f"not within {PATIENCE_SECONDS} s: {what}")
        if time.monotonic() > began + 1:
            self.note(f"after {time.monotonic() - began:.0f} s: {what}")
        return value

    def pods_ever(self, pattern: str) -> list[Pod]:
        return [pod for pod in list(self.machines.pods.values()) if pod.namespace == self.name and re.fullmatch(pattern, pod.name)]

    def pods(self, pattern: str) -> list[Pod]:
        """Those that have started and are not deleted, by name."""
        return sorted((pod for pod in self.pods_ever(pattern) if pod.process and not pod.must_end()), key=lambda pod: pod.name)

    def pod(self, pattern: str) -> Pod:
        return self.until(f"{pattern} runs", lambda: self.pods(pattern))[0]

    def drain(self, machine: str, seconds: int = PATIENCE_SECONDS) -> None:
        self.shell(f"kubectl drain {machine} --delete-emptydir-data --timeout {seconds}s")

    def start(self, name: str, command: str, secrets: list[str], account: str = "default") -> None:
        """Starts a pod of the user's own, with the files of these Secrets in /secret."""
        container = {
            "name": name,
            "image": "quorate",
            "command": command.split(),
            "volumeMounts": [{"name": "secret", "mountPath": "/secret"}],
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        }
        spec = {
            "nodeName": OWN,
            "serviceAccountName": account,
            "terminationGracePeriodSeconds": 1,
            "securityContext": {"runAsNonRoot": True, "runAsUser": 10001, "fsGroup": 10001, "seccompProfile": {"type": "RuntimeDefault"}},
            "volumes": [
                {"name": "secret", "projected": {"defaultMode": 0o440, "sources": [{"secret": {"name": each}} for each in secrets]}}
            ],
            "containers": [container],
        }
        self.create({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec})
