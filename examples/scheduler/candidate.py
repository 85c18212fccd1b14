"""One scheduler process. It waits until it is the leader, and then runs the jobs that are due."""

import logging
import math
import os
import signal
import subprocess
import tempfile
import threading
from contextlib import suppress

import quorate

from ledger import DeposedError, Ledger, Run
from timetable import Job, Timetable

LEASE = "leader"
LOOK_SECONDS = 1
POLL_SECONDS = 0.05
MOST_OUTPUT_BYTES = 1 << 20


class Candidate:
    def __init__(self, leases: quorate.Bucket[str], timetable: Timetable, ledger: Ledger) -> None:
        self._leases = leases
        self._timetable = timetable
        self._ledger = ledger
        self._leading = False
        self._stopping = False

    def stop(self, *_: object) -> None:
        """Handles a signal. A leader first finishes its run, and then releases the lease, so that a standby takes over at once."""
        self._stopping = True
        if not self._leading:
            raise SystemExit

    def serve(self, name: str, ttl: int) -> None:
        while not self._stopping:
            logging.info("standing by")
            with self._leases.lease(LEASE, ttl=ttl, wait=math.inf, holder=name, timeout=ttl) as lease:
                self._leading = True
                logging.info("leading with the fence %d", lease.fence)
                try:
                    self._lead(lease)
                except DeposedError as error:
                    logging.warning("deposed: %s", error)
            self._leading = False

    def _lead(self, lease: quorate.Lease) -> None:
        lost = threading.Event()
        lease.on_lost(lambda _: lost.set())
        last_due = self._ledger.take_over(lease.fence)
        while lease.held and not self._stopping:
            try:
                upcoming = self._timetable.next_run(last_due)
                seconds_left = upcoming[1] - self._timetable.now() if upcoming else LOOK_SECONDS
            except quorate.QuorateError as error:
                logging.warning("waiting for the cluster: %s", error)
                upcoming, seconds_left = None, LOOK_SECONDS
            if upcoming and seconds_left <= 0 and lease.held:
                job, due = upcoming
                # The lease may have been lost a moment ago. That is harmless, because the ledger decides whether the run counts.
                self._ledger.record(lease.fence, _execute(job, due, lease))
                last_due[job.name] = due
            else:
                lost.wait(min(seconds_left, LOOK_SECONDS))


def _execute(job: Job, due: int, lease: quorate.Lease) -> Run:
    variables = os.environ | {"JOB_NAME": job.name, "JOB_DUE": str(due), "QUORATE_FENCE": str(lease.fence)}
    with tempfile.TemporaryFile() as output:
        try:
            # In a session of its own, the job does not get the Ctrl-C that is meant for the scheduler.
            process = subprocess.Popen(job.command, env=variables, stdin=subprocess.DEVNULL, stdout=output, start_new_session=True)
        except OSError as error:
            return Run(job.name, due, 127, str(error).encode())
        while process.poll() is None:
            if not lease.held:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
                raise DeposedError(f"{job.name} of {due} was killed, and is left to the next leader")
            with suppress(subprocess.TimeoutExpired):
                process.wait(POLL_SECONDS)
        output.seek(0)
        return Run(job.name, due, process.returncode, output.read(MOST_OUTPUT_BYTES))
