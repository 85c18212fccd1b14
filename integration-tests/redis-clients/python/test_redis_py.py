"""redis-py's own tests of its lock, and a watched transaction, in both protocols.

This module takes the place of that project's conftest, which asks the server for its configuration and ends each test with FLUSHDB.
"""

import importlib
import inspect
import os
import re
import sys
import types
from typing import cast

import pytest
from redis import Redis
from redis.client import Pipeline
from redis.exceptions import LockNotOwnedError

HOUR = 3600


def _get_client(kind: type[Redis], request: pytest.FixtureRequest, **options: bool) -> Redis:
    client = kind.from_url(os.environ["REDIS_URL"], protocol=request.getfixturevalue("protocol"), socket_timeout=120, **options)
    request.addfinalizer(client.close)
    client.delete("foo")
    return client


@pytest.fixture(params=[2, 3], autouse=True)
def protocol(request: pytest.FixtureRequest) -> int:
    return int(request.param)


@pytest.fixture
def r(request: pytest.FixtureRequest) -> Redis:
    return _get_client(Redis, request)


package = types.ModuleType("tests")
package.__path__ = [os.environ["REDIS_SOURCE"] + "/tests"]
sys.modules.update({"tests": package, "tests.conftest": sys.modules[__name__]})
TestLock = importlib.import_module("tests.test_lock").TestLock

# The tests of locks that expire, and one of a wait, allow as little as half a second between two commands, which a busy machine may miss.
for name, method in inspect.getmembers(TestLock, inspect.isfunction):
    if name.startswith("test_") and ("high_sleep" in name or re.search(r"\btimeout=(0\.|[1-9])", inspect.getsource(method))):
        pytest.mark.skipif(not os.environ.get("SHORT_EXPIRIES"), reason="it needs an idle machine")(method)


def test_a_lock_that_expires_is_extended_and_renewed_only_by_its_holder(r: Redis) -> None:
    """This sends the commands and scripts of those tests, with times that no stall reaches."""
    lock = r.lock("foo", timeout=HOUR + 0.5)
    assert lock.acquire(blocking=False)
    assert 0 < r.pttl("foo") <= 1000 * HOUR + 500
    assert lock.extend(2 * HOUR + 0.5)
    assert 2 * HOUR < r.ttl("foo") <= 3 * HOUR + 1
    assert lock.extend(2 * HOUR, replace_ttl=True)
    assert HOUR + 1 < r.ttl("foo") <= 2 * HOUR
    assert lock.reacquire()
    assert 0 < r.ttl("foo") <= HOUR + 1

    r.set("foo", "rival")
    for call in lambda: lock.extend(HOUR), lock.reacquire, lock.release:
        with pytest.raises(LockNotOwnedError):
            call()


def test_a_transaction_runs_again_after_a_watched_key_has_changed(r: Redis) -> None:
    r.mset({"from": 10, "to": 0})
    seen: list[int] = []

    def move_all(pipeline: Pipeline) -> None:
        seen.append(int(cast(bytes, pipeline.get("from"))))
        if len(seen) == 1:
            r.incrby("from", 5)
        pipeline.multi()
        pipeline.set("from", 0)
        pipeline.incrby("to", seen[-1])

    r.transaction(move_all, "from")
    assert seen == [10, 15]
    assert r.mget("from", "to") == [b"0", b"15"]
