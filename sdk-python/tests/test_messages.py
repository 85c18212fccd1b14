"""The private messages do not disturb a program's own stubs, whichever protobuf runtime it has."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parents[1]
PROTOS = SDK.parent / "proto/src/main/proto"
ROUND_TRIP = """
request = pb.PutRequest(key=b"key", options=pb.WriteOptions(expire_after=pb.Duration(seconds=60)))
assert {parser}.PutRequest.FromString(request.SerializeToString()).options.expire_after.seconds == 60
"""


class MessagesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def assert_runs(self, *arguments: str | Path, **environment: str) -> None:
        command = [sys.executable, *arguments]
        ended = subprocess.run(command, cwd=self.folder, env=os.environ | environment, capture_output=True, text=True)
        self.assertEqual((ended.returncode, ended.stderr), (0, ""))

    def test_own_stubs_load_before_or_after_them(self) -> None:
        self.assert_runs("-m", "grpc_tools.protoc", f"-I{PROTOS}", "--python_out=.", *PROTOS.glob("quorate/kv/v1/*.proto"))
        sdk = "from quorate import _messages as pb\n"
        own = "import google.rpc.error_details_pb2\nfrom quorate.kv.v1 import kv_service_pb2 as own, merged_value_pb2\n"
        # Importing quorate.kv loads the SDK first. A stand-in for the package makes the stubs come first, as they do in another package.
        hide = "import sys, types\nsys.modules['quorate'] = types.ModuleType('quorate')\nsys.modules['quorate'].__path__ = ['quorate']\n"
        for imports in (sdk + own, own + sdk, hide + own + "del sys.modules['quorate']\n" + sdk):
            with self.subTest(imports):
                self.assert_runs("-c", imports + ROUND_TRIP.format(parser="own"))

    def test_they_work_without_native_code(self) -> None:
        program = "from quorate import _messages as pb" + ROUND_TRIP.format(parser="pb")
        self.assert_runs("-c", program, PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION="python")

    def test_the_check_notices_a_changed_proto(self) -> None:
        changed = shutil.copytree(PROTOS, Path(self.folder, "protos"))
        with (changed / "quorate/kv/v1/types.proto").open("a") as file:
            file.write("message Added {}\n")
        command = [sys.executable, SDK / "scripts/generate_messages.py", "--check", "--protos", changed]
        ended = subprocess.run(command, capture_output=True, text=True)
        self.assertEqual(ended.returncode, 1)
        self.assertIn("does not match the protos", ended.stderr)
