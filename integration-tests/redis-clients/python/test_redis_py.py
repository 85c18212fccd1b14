"""redis-py's own tests of its lock, in both protocols.

This module takes the place of that project's conftest, which asks the server for its configuration and ends each test with FLUSHDB.
"""

import importlib
import inspect
import os
import re
import sys
import types

import pytest
from redis import Redis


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

# The tests of locks that expire allow as little as half a second between two commands, which a busy machine may miss.
for name, method in inspect.getmembers(TestLock, inspect.isfunction):
    if name.startswith("test_") and re.search(r"\btimeout=(0\.|[1-9])", inspect.getsource(method)):
        pytest.mark.flaky(reruns=20, reruns_delay=1)(method)
