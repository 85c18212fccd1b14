"""Keeps a copy of a bucket in a SQLite file. It may be killed at any moment, and continues where it was."""

import argparse
import logging
import os
import sqlite3
import time
from contextlib import closing, suppress

import quorate

PAUSE_SECONDS = 1
SCHEMA = """
PRAGMA journal_mode = WAL;
PRAGMA synchronous = NORMAL;
CREATE TABLE IF NOT EXISTS entries (key BLOB, value BLOB, PRIMARY KEY (key, value));
CREATE TABLE IF NOT EXISTS progress (id INTEGER PRIMARY KEY, bucket TEXT, cursor TEXT, complete_at REAL);
"""


def apply(database: sqlite3.Connection, page: quorate.WatchPage[bytes]) -> None:
    """Stores a page and its cursor in one transaction, so that no crash can separate them."""
    with database:
        for entry in page.entries:
            database.execute("DELETE FROM entries WHERE key = ?", [entry.key_bytes])
            database.executemany("INSERT OR IGNORE INTO entries VALUES (?, ?)", [(entry.key_bytes, value) for value in entry.siblings])
        database.execute("UPDATE progress SET cursor = ?", [page.cursor])
        if page.complete:
            database.execute("UPDATE progress SET complete_at = ?", [time.time()])


def discard(database: sqlite3.Connection) -> None:
    """Empties the copy, because a new scan would not name the keys that were deleted during a gap."""
    with database:
        database.execute("DELETE FROM entries")
        database.execute("UPDATE progress SET cursor = NULL, complete_at = NULL")


def follow(bucket: quorate.Bucket[bytes], database: sqlite3.Connection) -> None:
    while True:
        (cursor,) = database.execute("SELECT cursor FROM progress").fetchone()
        try:
            for page in bucket.watch(existing=True, cursor=cursor):
                apply(database, page)
        except quorate.QuorateError as error:
            if error.reason == "CURSOR_EXPIRED":
                logging.warning("copying the bucket again: %s", error)
                discard(database)
            elif error.retryable:
                logging.warning("waiting for the cluster: %s", error)
            else:
                raise SystemExit(f"the copy has stopped: {error}") from error
            time.sleep(PAUSE_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bucket")
    parser.add_argument("file")
    arguments = parser.parse_args()
    seeds = os.environ.get("KVCTL_ENDPOINTS", "127.0.0.1:7400").split(",")
    settings = quorate.Settings()
    if ca := os.environ.get("KVCTL_CA"):
        settings["ca"] = ca
    if token := os.environ.get("KVCTL_TOKEN"):
        settings["token"] = token
    with quorate.Client(*seeds, **settings) as client, closing(sqlite3.connect(arguments.file)) as database:
        database.executescript(SCHEMA)
        with database:
            database.execute("INSERT OR IGNORE INTO progress (id, bucket) VALUES (1, ?)", [arguments.bucket])
        (copied,) = database.execute("SELECT bucket FROM progress").fetchone()
        if copied != arguments.bucket:
            parser.error(f"{arguments.file} is a copy of {copied}; name another file")
        follow(client.bucket(arguments.bucket, quorate.BYTES), database)


if __name__ == "__main__":
    with suppress(KeyboardInterrupt):
        main()
