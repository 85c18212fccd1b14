"""Stands in for the cluster's DNS. For lack of a proxy, it resolves every Service as a headless one."""

import contextlib
import socket
import struct
import time

from control_plane import GATEWAY, ControlPlane

CACHE_SECONDS = 2
HEADER_BYTES = 12
ADDRESS_QUERY = b"\0\1"
FOUND, NO_SUCH_NAME = 0x8580, 0x8583
NAME_OF_THE_QUESTION = 0xC000 | HEADER_BYTES


class Names:
    def __init__(self, api: ControlPlane) -> None:
        self.slices = api.watch("/apis/discovery.k8s.io/v1/endpointslices")
        self.cache: dict[str, tuple[float, list[str]]] = {}

    def serve(self) -> None:
        server = socket.socket(type=socket.SOCK_DGRAM)
        server.bind((GATEWAY, 53))
        while True:
            query, asker = server.recvfrom(512)
            with contextlib.suppress(OSError):
                server.sendto(self.answer(query), asker)

    def answer(self, query: bytes) -> bytes:
        labels, at = [], HEADER_BYTES
        while query[at]:
            labels.append(query[at + 1 : at + 1 + query[at]].decode().lower())
            at += query[at] + 1
        name = ".".join(labels)
        if name not in self.cache or self.cache[name][0] < time.monotonic():
            self.cache[name] = time.monotonic() + CACHE_SECONDS, self.addresses(name)
        found = self.cache[name][1]
        answers = found if query[at + 1 : at + 3] == ADDRESS_QUERY else []
        header = query[:2] + struct.pack(">5H", FOUND if found else NO_SUCH_NAME, 1, len(answers), 0, 0)
        record = struct.pack(">3HIH", NAME_OF_THE_QUESTION, 1, 1, CACHE_SECONDS, 4)
        return header + query[HEADER_BYTES : at + 5] + b"".join(record + socket.inet_aton(each) for each in answers)

    def addresses(self, name: str) -> list[str]:
        """The controller of the slices has applied publishNotReadyAddresses."""
        found = []
        for part in list(self.slices.values()):
            metadata = part["metadata"]
            service = f"{metadata['labels']['kubernetes.io/service-name']}.{metadata['namespace']}.svc.cluster.local"
            for each in part.get("endpoints") or []:
                if each["conditions"]["ready"] and name in (service, f"{each.get('hostname')}.{service}"):
                    found.append(each["addresses"][0])
        return found
