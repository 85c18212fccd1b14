import tempfile
from pathlib import Path

import grpc
import trustme
from fake_node import FakeNode, NodeTestCase

import quorate


class TlsTest(NodeTestCase):
    def setUp(self) -> None:
        self.authority = trustme.CA()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ca = self.save("ca.crt", self.authority.cert_pem)

    def save(self, name: str, pem: trustme.Blob, encoding: str = "ascii", line_end: str = "\n") -> Path:
        (self.folder / name).write_bytes(pem.bytes().decode().replace("\n", line_end).encode(encoding))
        return self.folder / name

    def serve(self, name: str = "localhost", *, mutual: bool = False) -> None:
        own = self.authority.issue_cert(name)
        identity = (own.private_key_pem.bytes(), own.cert_chain_pems[0].bytes())
        self.node = self.enterContext(FakeNode(grpc.ssl_server_credentials([identity], self.authority.cert_pem.bytes(), mutual)))

    async def get(self, **settings: object) -> bytes | None:
        return await (await self.connect(ca=self.ca, **settings)).bucket("default", quorate.BYTES).get("key")

    async def test_the_authority_is_read_however_it_was_saved(self) -> None:
        self.serve()
        for encoding in ("utf-8-sig", "utf-16"):
            self.save("ca.crt", self.authority.cert_pem, encoding, " \r\n")
            self.assertIsNone(await self.get())
        self.ca.write_text("no certificate")
        self.assertRaisesRegex(ValueError, "kvctl cert show", quorate.Client, ca=self.ca)

    async def test_a_node_with_the_certificate_of_another_host_is_refused(self) -> None:
        self.serve("other.test")
        with self.assertRaisesRegex(quorate.QuorateError, "not valid for 'localhost'.*CONNECT_FAILED"):
            await self.get()
