"""Processes, threads and waits, for all parts of the rig."""

import os
import subprocess
import threading
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# It only guards against hangs.
PATIENCE_SECONDS = 600


class Wrong(Exception):
    """A scenario's expectation was not met."""


def expect(condition: object, complaint: str) -> None:
    if not condition:
        raise Wrong(complaint)


def sh(script: str, folder: Path | None = None) -> str:
    done = subprocess.run(["sh", "-ec", script], cwd=folder, text=True, capture_output=True, check=False)
    expect(done.returncode == 0, f"'{script}' exits with {done.returncode}: {done.stderr}")
    return done.stdout


def background(function: Callable[[], None]) -> None:
    """A failure ends the rig, since the scenario would wait for that thread in vain."""

    def guarded() -> None:
        try:
            function()
        except Exception:
            traceback.print_exc()
            os._exit(2)

    threading.Thread(target=guarded, daemon=True).start()


def within[T](seconds: float, condition: Callable[[], T], pause: float = 0.5) -> T:
    """Returns the first true value of the condition, or its last false one."""
    end = time.monotonic() + seconds
    while not (value := condition()) and time.monotonic() < end:
        time.sleep(pause)
    return value


def now(fraction: str = "") -> str:
    return time.strftime(f"%Y-%m-%dT%H:%M:%S{fraction}Z", time.gmtime())
