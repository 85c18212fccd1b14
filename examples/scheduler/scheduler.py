"""Runs jobs at fixed intervals. Start it several times: one process leads, and the others stand by."""

import argparse
import logging
import os
import signal
import socket
from contextlib import closing

import quorate

from candidate import LEASE, Candidate
from ledger import Ledger
from timetable import Timetable

BUCKET = "scheduler"
TIMEOUT_SECONDS = 30


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be at least 1, not {text}")
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    actions = parser.add_subparsers(dest="action", required=True)
    add = actions.add_parser("add", help="add or replace a job")
    add.add_argument("name")
    add.add_argument("seconds", type=positive)
    add.add_argument("program")
    add.add_argument("arguments", nargs=argparse.REMAINDER)
    actions.add_parser("remove", help="remove a job").add_argument("name")
    actions.add_parser("status", help="print the leader and the jobs")
    run = actions.add_parser("run", help="lead, or stand by")
    run.add_argument("ledger", help="the SQLite file that all schedulers share")
    run.add_argument("--ttl", type=positive, default=10, help="the seconds after which a standby replaces a dead leader")
    return parser.parse_args()


def connect() -> quorate.Client:
    settings = quorate.Settings(timeout=TIMEOUT_SECONDS)
    if ca := os.environ.get("KVCTL_CA"):
        settings["ca"] = ca
    if token := os.environ.get("KVCTL_TOKEN"):
        settings["token"] = token
    return quorate.Client(*os.environ.get("KVCTL_ENDPOINTS", "127.0.0.1:7400").split(","), **settings)


def main() -> None:
    arguments = parse_arguments()
    name = f"{socket.gethostname()}:{os.getpid()}"
    logging.basicConfig(level=logging.INFO, format=f"{name} %(message)s")
    with connect() as client:
        leases, timetable = client.bucket(BUCKET), Timetable(client, BUCKET)
        if arguments.action == "add":
            timetable.add(arguments.name, arguments.seconds, [arguments.program, *arguments.arguments])
        elif arguments.action == "remove":
            timetable.remove(arguments.name)
        elif arguments.action == "status":
            print("leader:", leases.lease_holder(LEASE) or "none")
            for job in timetable.jobs():
                print(f"{job.name}: every {job.every} s:", *job.command)
        else:
            with closing(Ledger(arguments.ledger)) as ledger:
                candidate = Candidate(leases, timetable, ledger)
                signal.signal(signal.SIGINT, candidate.stop)
                signal.signal(signal.SIGTERM, candidate.stop)
                candidate.serve(name, arguments.ttl)


if __name__ == "__main__":
    try:
        main()
    except quorate.QuorateError as error:
        raise SystemExit(f"the scheduler has stopped: {error}") from error
