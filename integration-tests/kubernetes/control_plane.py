"""A real etcd, API server, controller manager and scheduler, with RBAC and service accounts."""

import contextlib
import http.client
import json
import secrets
import ssl
import subprocess
import threading
import time
from pathlib import Path

from waiting import PATIENCE_SECONDS, Json, Wrong, background, expect, sh, within

GATEWAY = "10.244.0.1"
PORT = 6443


class ControlPlane:
    def __init__(self, work: Path) -> None:
        self.work = work
        self.token = secrets.token_hex(16)
        self.of_thread = threading.local()
        sh(f"""ip link set lo up; ip link add name pods address 02:00:00:00:00:01 type bridge
            ip address add {GATEWAY}/16 dev pods; ip link set pods up""")
        self.write_credentials()
        self.trust = ssl.create_default_context(cafile=work / "ca.crt")
        self.trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self.start("etcd --data-dir etcd --unsafe-no-fsync")
        expect(within(PATIENCE_SECONDS, lambda: sh("ss -Hltn sport = 2379"), 0.2), "etcd does not start")
        # The cache and the streamed lists need reports of progress that etcd 3.4 does not send.
        self.start(f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --feature-gates WatchList=false
            --advertise-address {GATEWAY} --tls-cert-file api.crt --tls-private-key-file api.key --token-auth-file tokens
            --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/16 --default-unreachable-toleration-seconds 10
            --service-account-issuer https://kubernetes.default.svc
            --service-account-key-file accounts.key --service-account-signing-key-file accounts.key""")
        expect(within(PATIENCE_SECONDS, lambda: self.attempt("GET", "/readyz")[0] == 200), "the API server does not start")
        alone = "--kubeconfig kubeconfig --leader-elect=false --secure-port 0"
        self.start(f"""kube-controller-manager {alone} --root-ca-file ca.crt --service-account-private-key-file accounts.key
            --flex-volume-plugin-dir plugins --pvclaimbinder-sync-period 2s""")
        self.start(f"kube-scheduler {alone}")

    def write_credentials(self) -> None:
        script = f"""new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
            $new -subj /CN=kubernetes -keyout ca.key -out ca.crt
            $new -subj /CN=api -keyout api.key -out api.crt -CA ca.crt -CAkey ca.key \\
                -addext subjectAltName=IP:{GATEWAY} -addext basicConstraints=CA:FALSE
            openssl genrsa -out accounts.key 2048
            echo {self.token},admin,admin,system:masters > tokens"""
        sh(script, self.work)
        configuration = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "rig",
            "contexts": [{"name": "rig", "context": {"cluster": "rig", "user": "admin"}}],
            "clusters": [{"name": "rig", "cluster": {"server": f"https://{GATEWAY}:{PORT}", "certificate-authority": "ca.crt"}}],
            "users": [{"name": "admin", "user": {"token": self.token}}],
        }
        (self.work / "kubeconfig").write_text(json.dumps(configuration))

    def start(self, command: str) -> None:
        """Keeps the program running, as a real control plane does: each gives up if another is slow to start."""
        words = command.split()

        def supervise() -> None:
            with (self.work / f"{words[0]}.log").open("w") as log:
                for _ in range(5):
                    subprocess.run(words, cwd=self.work, stdout=log, stderr=log, check=False)
            raise Wrong(f"{words[0]} has ended five times: {Path(log.name).read_text()[-2000:]}")

        background(supervise)

    def request(self, method: str, path: str, body: Json | None = None) -> http.client.HTTPResponse:
        if not getattr(self.of_thread, "connection", None):
            self.of_thread.connection = http.client.HTTPSConnection(GATEWAY, PORT, context=self.trust)
        connection: http.client.HTTPSConnection = self.of_thread.connection
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        connection.request(
            method, path, json.dumps(body) if body else None, {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        )
        return connection.getresponse()

    def attempt(self, method: str, path: str, body: Json | None = None) -> tuple[int, bytes]:
        try:
            answer = self.request(method, path, body)
            return answer.status, answer.read()
        except (OSError, http.client.HTTPException) as failure:
            self.of_thread.connection = None
            return 503, str(failure).encode()

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        """Returns the object, or an empty one if the server refuses. It outlasts a server that is late."""
        for _ in range(PATIENCE_SECONDS):
            status, text = self.attempt(method, path, body)
            if status < 500 and status != 429:
                return dict(json.loads(text)) if status < 300 else {}
            time.sleep(1)
        raise Wrong(f"{method} {path}: {text!r}")

    def watch(self, path: str) -> dict[str, Json]:
        """Returns a dictionary by uid that follows the server."""
        objects: dict[str, Json] = {}

        def follow_once() -> None:
            listed = self.call("GET", path)
            present = {each["metadata"]["uid"]: each for each in listed["items"]}
            objects.update(present)
            for uid in objects.keys() - present.keys():
                del objects[uid]
            for line in self.request("GET", f"{path}?watch=1&resourceVersion={listed['metadata']['resourceVersion']}"):
                event = json.loads(line)
                if event.get("type") == "DELETED":
                    objects.pop(event["object"]["metadata"]["uid"], None)
                elif event.get("type") in ("ADDED", "MODIFIED"):
                    objects[event["object"]["metadata"]["uid"]] = event["object"]

        def follow() -> None:
            while True:
                with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                    follow_once()
                time.sleep(1)

        background(follow)
        return objects
