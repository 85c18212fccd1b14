"""Stands in for one pod's kubelet. Its container is process 1 of its own namespaces, with its user, mounts, probes and grace period."""

import contextlib
import http.client
import math
import os
import re
import shlex
import signal
import subprocess
import time
from typing import TYPE_CHECKING

import image
from control_plane import GATEWAY
from volumes import Volumes
from waiting import Json, now, sh, within

if TYPE_CHECKING:
    from machines import Machines

REFRESH_SECONDS = 15


class Pod:
    def __init__(self, machines: Machines, pod: Json, number: int) -> None:
        self.machines = machines
        self.metadata, self.spec = pod["metadata"], pod["spec"]
        (self.container,) = self.spec["containers"]
        self.name: str = self.metadata["name"]
        self.namespace: str = self.metadata["namespace"]
        self.uid: str = self.metadata["uid"]
        self.machine: str = self.spec["nodeName"]
        self.tag: str = self.container["image"].partition(":")[2]
        self.path = f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"
        self.address = machines.next_address.pop(self.name, f"10.244.{number // 250}.{number % 250 + 2}")
        self.link = f"pod{number}"
        self.folder = machines.api.work / "pods" / f"{self.namespace}.{self.name}.{number}"
        (self.folder / "root").mkdir(parents=True)
        self.log = self.folder / "log"
        self.log.touch()
        self.volumes = Volumes(machines.api, pod, self.folder / "volumes", self.field)
        self.variables = image.VARIABLES | {"HOSTNAME": self.name}
        for each in self.container.get("env", []):
            self.variables[each["name"]] = self.field(each["valueFrom"]) if "valueFrom" in each else self.expand(each.get("value", ""))
        self.process: subprocess.Popen[bytes] | None = None
        self.restarts = 0
        self.ready = False
        self.powered = True
        # When it first became ready, and when it began to stop after that.
        self.served_from = self.served_until = math.inf

    def field(self, source: Json) -> str:
        path = source["fieldRef"]["fieldPath"]
        if entry := re.fullmatch(r"metadata\.(\w+)\['(.*)']", path):
            return str(self.metadata[entry[1]][entry[2]])
        return str(self.metadata[path.removeprefix("metadata.")])

    def expand(self, text: str) -> str:
        return re.sub(r"\$\((\w+)\)", lambda match: self.variables.get(match[1], match[0]), text)

    def grace(self) -> int | None:
        """None while the pod is not deleted."""
        pod = self.machines.wanted.get(self.uid)
        return pod["metadata"].get("deletionGracePeriodSeconds") if pod and self.powered else 0

    def must_end(self) -> bool:
        return self.grace() is not None

    def runs(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def live(self) -> None:
        sh(f"""ip netns add {self.link}; ip link add name {self.link} master pods up type veth peer name eth0 netns {self.link}
            nsenter --net=/run/netns/{self.link} sh -ec 'echo 1 > /proc/sys/net/ipv4/conf/eth0/arp_notify
                ip address add {self.address}/16 dev eth0; ip link set lo up; ip link set eth0 up'""")
        if self.tag == image.MISSING:
            self.report("Pending", {"waiting": {"reason": "ImagePullBackOff"}})
        within(math.inf, lambda: self.must_end() or (self.tag != image.MISSING and self.volumes.refresh()), 1)
        code = 0
        while not self.must_end():
            code = self.run()
            if self.spec["restartPolicy"] == "Never" or self.must_end():
                break
            self.report("Running", {"waiting": {"reason": "CrashLoopBackOff"}})
            within(min(300, 5 * 2**self.restarts) if self.restarts else 0, self.must_end)
            self.restarts += 1
        sh(f"ip link delete {self.link}")
        if self.powered:
            self.report("Failed" if code else "Succeeded", {"terminated": {"exitCode": code}})
            within(math.inf, self.must_end)
            self.machines.api.call("DELETE", self.path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def run(self) -> int:
        self.process = self.start()
        self.watch_over()
        if self.served_from < math.inf:
            self.served_until = min(self.served_until, time.time())
        if not self.powered:
            sh(f"ip link set {self.link} nomaster")
        grace = self.grace()
        self.stop(self.spec["terminationGracePeriodSeconds"] if grace is None else grace)
        return self.process.wait()

    def watch_over(self) -> None:
        """Returns when the container has ended, or must be stopped."""
        running = {"running": {"startedAt": now()}}
        self.report("Running", running, "readinessProbe" not in self.container)
        refreshed = time.monotonic()
        probes = {kind: probe for kind, probe in self.container.items() if kind.endswith("Probe")}
        due = {
            kind: refreshed + min(probe.get("initialDelaySeconds", 0), self.machines.longest_probe_delay) for kind, probe in probes.items()
        }
        failures = dict.fromkeys(probes, 0)
        while self.runs() and not self.must_end():
            for kind in ["startupProbe"] if "startupProbe" in due else list(due):
                if time.monotonic() < due[kind]:
                    continue
                due[kind] = time.monotonic() + probes[kind]["periodSeconds"]
                passed = self.passes(probes[kind], probes[kind]["timeoutSeconds"])
                failures[kind] = 0 if passed else failures[kind] + 1
                failed = failures[kind] >= probes[kind]["failureThreshold"]
                if kind == "readinessProbe":
                    if failed if self.ready else passed:
                        self.report("Running", running, passed)
                elif failed:
                    return
                elif passed and kind == "startupProbe":
                    del due[kind]
            if time.monotonic() > refreshed + REFRESH_SECONDS:
                refreshed = time.monotonic()
                self.volumes.refresh()
            time.sleep(0.3)

    def start(self) -> subprocess.Popen[bytes]:
        entry_point = "false" if self.tag == image.CRASHING else "kvnode"
        command = map(self.expand, self.container.get("command", [entry_point]) + self.container.get("args", []))
        mounts = [(source, target, "ro") for source, target in self.machines.other_images.get(self.tag, self.machines.image).mounts]
        mounts += [
            (self.volumes.folders[each["name"]], each["mountPath"], "ro" if each.get("readOnly") else "rw")
            for each in self.container["volumeMounts"]
        ]
        domain = f"{self.namespace}.svc.cluster.local"
        full_name = f"{self.name}.{self.spec['subdomain']}.{domain}" if "subdomain" in self.spec else ""
        script = f"""mount -t tmpfs -o mode=755 root root; cd root; mkdir etc proc dev; mkdir -m 1777 tmp; ln -s usr/bin usr/lib usr/lib64 .
            mount -t proc proc proc; cp -a /dev/null /dev/zero /dev/random /dev/urandom dev; hostname {self.name}
            echo quorate:x:10001:10001::/nonexistent:/bin/sh > etc/passwd; echo 'hosts: files dns' > etc/nsswitch.conf
            printf '127.0.0.1 localhost\n{self.address} {full_name} {self.name}\n' > etc/hosts
            printf 'nameserver {GATEWAY}\nsearch {domain} svc.cluster.local cluster.local\noptions ndots:5\n' > etc/resolv.conf
            {"; ".join(f"mount --mkdir -o bind,{mode} {source} .{target}" for source, target, mode in mounts)}
            {"mount -o remount,bind,ro ." if self.container["securityContext"].get("readOnlyRootFilesystem") else ""}
            exec chroot . {shlex.join([*self.as_user(), *command])}"""
        apart = ["nsenter", f"--net=/run/netns/{self.link}", "unshare", "--mount", "--uts", "--pid", "--kill-child"]
        with self.log.open("a") as log:
            return subprocess.Popen(
                [*apart, "sh", "-ec", script], cwd=self.folder, env=self.variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def as_user(self) -> list[str]:
        ids = self.spec["securityContext"]
        return [
            "setpriv",
            f"--reuid={ids['runAsUser']}",
            f"--regid={ids.get('runAsGroup', 0)}",
            f"--groups={ids['fsGroup']}",
            "--no-new-privs",
        ]

    def first_process(self) -> str:
        """Empty if there is none."""
        return sh(f"ps -o pid= --ppid {self.process.pid} || :").strip() if self.process else ""

    def execute(self, *command: str) -> subprocess.CompletedProcess[str]:
        """What kubectl exec does."""
        inside = ["nsenter", "-t", self.first_process(), "-m", "-u", "-n", "-p", "-r", "-w", *self.as_user()]
        return subprocess.run([*inside, *command], env=self.variables, input="", text=True, capture_output=True, check=False)

    def stop(self, seconds: int) -> None:
        end = time.monotonic() + seconds
        if seconds and self.runs():
            if hook := self.container.get("lifecycle", {}).get("preStop"):
                self.passes(hook, seconds)
            self.send(signal.SIGTERM)
            within(end - time.monotonic(), lambda: not self.runs() or self.grace() == 0, 0.2)
        while self.runs():
            self.send(signal.SIGKILL)
            time.sleep(0.1)

    def send(self, number: int) -> None:
        with contextlib.suppress(ValueError, ProcessLookupError):
            os.kill(int(self.first_process()), number)

    def passes(self, action: Json, seconds: int) -> bool:
        if "exec" in action:
            return self.execute("timeout", str(seconds), *action["exec"]["command"]).returncode == 0
        port = next(each["containerPort"] for each in self.container["ports"] if each["name"] == action["httpGet"]["port"])
        try:
            with contextlib.closing(http.client.HTTPConnection(self.address, port, seconds)) as connection:
                connection.request("GET", action["httpGet"]["path"])
                return connection.getresponse().status < 400
        except OSError, http.client.HTTPException:
            return False

    def report(self, phase: str, state: Json, ready: bool = False) -> None:
        self.ready = ready
        if ready:
            self.served_from = min(self.served_from, time.time())
        container = {key: self.container[key] for key in ("name", "image")}
        status = {
            "phase": phase,
            "podIP": self.address,
            "podIPs": [{"ip": self.address}, {"$patch": "replace"}],
            "conditions": [{"type": kind, "status": str(ready), "lastTransitionTime": now()} for kind in ("Ready", "ContainersReady")],
            "containerStatuses": [container | {"imageID": "", "ready": ready, "restartCount": self.restarts, "state": state}],
        }
        self.machines.api.call("PATCH", f"{self.path}/status", {"metadata": {"uid": self.uid}, "status": status})
