"""The jobs and the time, which all schedulers get from the cluster."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass

import quorate

CLOCK_TTL_SECONDS = 3600


@dataclass(frozen=True)
class Job:
    """A command that is due at each multiple of `every` seconds after `since`. All times are Unix times."""

    name: str
    every: int
    since: int
    command: list[str]

    def due_after(self, last_due: int) -> int:
        return (max(last_due, self.since) // self.every + 1) * self.every


class Timetable:
    def __init__(self, client: quorate.Client, bucket: str) -> None:
        self._keys = client.bucket(bucket, quorate.JSON)

    def add(self, name: str, every: int, command: list[str]) -> None:
        """Replaces a job of the same name."""
        job = asdict(Job(name, every, int(self.now()), command))
        self._keys.update("jobs", lambda jobs: (jobs or {}) | {name: job})

    def remove(self, name: str) -> None:
        self._keys.update("jobs", lambda jobs: {other: job for other, job in (jobs or {}).items() if other != name})

    def jobs(self) -> list[Job]:
        return [Job(**job) for job in (self._keys.get("jobs") or {}).values()]

    def next_run(self, last_due: Mapping[str, int]) -> tuple[Job, int] | None:
        """The earliest run that has not been made, with its due time. So runs that an outage has delayed are made up in order."""
        runs = [(job, job.due_after(last_due.get(job.name, 0))) for job in self.jobs()]
        return min(runs, key=lambda run: run[1], default=None)

    def now(self) -> float:
        """The cluster's time, as an expiry shows it. With its own clock a year ahead, a leader would use up a year's runs at once."""
        self._keys.put("clock", "", ttl=CLOCK_TTL_SECONDS)
        expiry = self._keys.read("clock").expires_at
        if expiry is None:
            raise RuntimeError("another program has changed the key 'clock'; give the scheduler a bucket of its own")
        return expiry.timestamp() - CLOCK_TTL_SECONDS
