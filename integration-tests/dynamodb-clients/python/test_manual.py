"""The program of the manual prints what the manual shows."""

import re
import subprocess
import sys
from pathlib import Path

PAGE = Path(__file__).parents[3] / "docs/start/dynamodb-programs.md"


def test_the_example_prints_its_output() -> None:
    blocks = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", PAGE.read_text()))

    assert subprocess.run([sys.executable, "-c", blocks["python"]], stdout=subprocess.PIPE, text=True, check=True).stdout == blocks["text"]
