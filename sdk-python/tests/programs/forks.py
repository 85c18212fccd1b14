"""Runs the scenario that its argument names. Each needs a process in which neither the test runner nor the fake node has threads."""

import asyncio
import atexit
import gc
import multiprocessing
import os
import sys
import threading
from collections.abc import Callable

import quorate

client = quorate.Client(os.environ["SEED"], timeout=120)
bucket = client.bucket("default", quorate.BYTES)


def round_trip(key: str = "key") -> str:
    bucket.put(key, key.encode())
    assert bucket.get(key) == key.encode()
    return key


def in_child(work: Callable[[], object]) -> None:
    """The child ends as a gunicorn worker does, with the interpreter's whole clean-up."""
    if child := os.fork():
        assert os.waitpid(child, 0)[1] == 0
    else:
        work()
        gc.collect()
        sys.exit()


def before_first_use() -> None:
    in_child(round_trip)
    round_trip()


def after_first_use() -> None:
    round_trip()
    in_child(lambda: (round_trip(), in_child(round_trip), round_trip(), client.close()))
    in_child(lambda: None)
    round_trip()


def during_an_update() -> None:
    entered, forked = threading.Event(), threading.Event()

    def change(_: object) -> bytes:
        entered.set()
        forked.wait()
        return b"parent"

    updater = threading.Thread(target=bucket.update, args=("key", change))
    updater.start()
    entered.wait()
    in_child(round_trip)
    forked.set()
    updater.join()
    assert bucket.get("key") == b"parent"


def pools() -> None:
    round_trip()
    for method in multiprocessing.get_all_start_methods():
        with multiprocessing.get_context(method).Pool(2) as pool:
            assert pool.map(round_trip, "abcd") == list("abcd")


def event_loops() -> None:
    own = quorate.AsyncClient(os.environ["SEED"], timeout=120).bucket("default", quorate.BYTES)
    loop = asyncio.new_event_loop()
    loop.run_until_complete(own.put("key", b"value"))

    def child() -> None:
        try:
            loop.run_until_complete(own.get("key"))
        except RuntimeError as error:
            print(error)
        print(asyncio.run(own.get("key")))

    process = multiprocessing.get_context("fork").Process(target=child)
    process.start()
    process.join()
    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        assert runner.run(own.get("key")) == b"value"


def writers() -> None:
    counter = quorate.Client(os.environ["SEED"], timeout=120, writer=os.environ.get("WRITER")).bucket("default", quorate.COUNTER)

    def increment() -> None:
        counter.update("visits", lambda count: (count or 0) + 1)

    increment()
    in_child(increment)
    in_child(increment)


def at_exit() -> None:
    round_trip()
    atexit.register(lambda: quorate.Client(os.environ["SEED"], timeout=120).bucket("default", quorate.BYTES).put("last", b""))


if __name__ == "__main__":
    globals()[sys.argv[1]]()
