"""Runs Shop.java, which reads and writes during a scenario, and judges what it has noticed."""

import collections
import re
import time
from pathlib import Path
from typing import NamedTuple

from namespace import Namespace
from waiting import expect

MOST_FAILURES = 5
# A busy machine alone makes some calls late.
LATE = ("OVERLOADED", "DEADLINE")
MOST_LATE_SHARE = 0.05


class Call(NamedTuple):
    began: float
    kind: str
    key: str
    result: str


class Application:
    def __init__(self, space: Namespace) -> None:
        self.space = space

    def start(self, seed: str, secret: str) -> None:
        source = Path(__file__).with_name("Shop.java")
        self.space.shell(f"""javac -J-XX:TieredStopAtLevel=1 -proc:none -cp '{self.space.machines.image.package}/lib/*' -d . '{source}'
            kubectl create secret generic shop-class --from-file=Shop.class""")
        self.space.start(
            "shop", f"java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp /secret:/usr/lib/quorate/lib/* Shop {seed}", [secret, "shop-class"]
        )

    def calls(self, since: float = 0) -> list[Call]:
        rows = re.findall(r"^(\d+) (put|get) (k\d+) (\w+)\n", self.space.pod("shop").log.read_text(), re.MULTILINE)
        return [Call(int(millis) / 1000, *rest) for millis, *rest in rows if int(millis) / 1000 >= since]

    def written(self) -> set[str]:
        return {call.key for call in self.calls() if (call.kind, call.result) == ("put", "ok")}

    def await_served(self) -> None:
        began = time.time()
        self.space.until("the application is served", lambda: [call.result for call in self.calls(began)[-120:]] == ["ok"] * 120)

    def figures(self, since: float) -> str:
        return str(dict(collections.Counter(call.result for call in self.calls(since))))

    def expect_unnoticed(self, since: float) -> str:
        self.space.until("the application has made 300 calls", lambda: len(self.calls(since)) >= 300)
        calls = self.calls(since)
        failed = [call.result for call in calls if call.result != "ok"]
        few = sum(result not in LATE for result in failed) <= MOST_FAILURES and len(failed) < MOST_LATE_SHARE * len(calls)
        expect(few, f"too many calls failed: {self.figures(since)}")
        return self.figures(since)
