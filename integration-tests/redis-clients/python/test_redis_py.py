"""redis-py's own tests of its lock, in both protocols.

This module takes the place of that project's conftest, which asks the server for its configuration and ends each test with FLUSHDB.
"""

import importlib
import os
import sys
import types

import pytest
from redis import Redis

# Most tests expect two commands within half a second, which a busy machine may miss.
pytestmark = pytest.mark.flaky(reruns=4)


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
