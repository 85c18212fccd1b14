"""The results of the runs. SQLite stands in for the database that all schedulers reach; only the fencing number keeps a run from
being stored twice."""

import sqlite3
from dataclasses import dataclass

BUSY_SECONDS = 60
SCHEMA = """
PRAGMA journal_mode = WAL;
CREATE TABLE IF NOT EXISTS leader (id INTEGER PRIMARY KEY, fence INTEGER);
CREATE TABLE IF NOT EXISTS runs (job TEXT, due INTEGER, fence INTEGER, exit_code INTEGER, output BLOB);
CREATE INDEX IF NOT EXISTS runs_by_job ON runs (job, due);
INSERT OR IGNORE INTO leader VALUES (1, 0);
"""


@dataclass(frozen=True)
class Run:
    job: str
    due: int
    exit_code: int
    output: bytes


class DeposedError(Exception):
    """A later leader has taken over."""


class Ledger:
    def __init__(self, file: str) -> None:
        self._database = sqlite3.connect(file, timeout=BUSY_SECONDS)
        self._database.executescript(SCHEMA)

    def take_over(self, fence: int) -> dict[str, int]:
        """Shuts out all earlier leaders, and only then reads how far they have come: the last due time of each job."""
        with self._database:
            if not self._database.execute("UPDATE leader SET fence = ? WHERE fence <= ?", [fence, fence]).rowcount:
                raise DeposedError(f"the ledger has seen a higher fence than {fence}")
            return dict(self._database.execute("SELECT job, max(due) FROM runs GROUP BY job"))

    def record(self, fence: int, run: Run) -> None:
        """One statement checks the fence and stores the run, so no takeover can come between the two."""
        with self._database:
            insert = "INSERT INTO runs SELECT ?, ?, fence, ?, ? FROM leader WHERE fence = ?"
            if not self._database.execute(insert, [run.job, run.due, run.exit_code, run.output, fence]).rowcount:
                raise DeposedError(f"the ledger has refused {run.job} of {run.due} with the fence {fence}")

    def close(self) -> None:
        self._database.close()
