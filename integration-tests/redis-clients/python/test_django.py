"""Django's own tests of its Redis cache, and of sessions in that cache. Django skips the three about eviction for Redis."""

import importlib
import os
from collections.abc import Iterator

import django
import pytest
from django.conf import settings
from django.core.cache import cache
from django.test import utils
from redis import Redis

HOUR = 3600

settings.configure(
    SECRET_KEY="test",
    USE_TZ=False,
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
    INSTALLED_APPS=["django.contrib.sessions", "cache", "sessions_tests"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3"}},
    CACHES={
        "default": {
            "BACKEND": "django.core.cache.backends.redis.RedisCache",
            # A test sets the database as an option, which one in the address would override.
            "LOCATION": os.environ["REDIS_URL"].removesuffix("/0"),
            "OPTIONS": {"socket_timeout": 120, "socket_connect_timeout": 120},
        }
    },
)
django.setup()

RedisCacheTests = importlib.import_module("cache.tests").RedisCacheTests
CacheSessionTests = importlib.import_module("sessions_tests.tests").CacheSessionTests

# These expect two commands within one to five seconds, which a busy machine may miss.
for name in "test_touch", "test_forever_timeout", "test_zero_timeout":
    pytest.mark.skipif(not os.environ.get("SHORT_EXPIRIES"), reason="it needs an idle machine")(getattr(RedisCacheTests, name))

# Only this test sends the command. Django's cache does not.
pytest.mark.skip(reason="the gateway does not serve CLIENT INFO")(RedisCacheTests.test_client_driver_info)


def test_a_timeout_is_set_changed_and_removed() -> None:
    """This sends the commands of those three tests, with times that no stall reaches."""
    server = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=120)
    key = cache.make_key("timed")
    cache.set("timed", "ham", timeout=HOUR)
    assert cache.touch("timed", timeout=3 * HOUR)
    assert 2 * HOUR < server.ttl(key) <= 3 * HOUR
    assert cache.touch("timed", timeout=None)
    assert server.ttl(key) == -1
    assert not cache.add("timed", "eggs", timeout=None)
    assert not cache.touch("absent")
    cache.touch("timed", timeout=0)
    assert cache.get("timed") is None

    for timeout, expected in (None, -1), (0, -2):
        cache.set("set", "ham", timeout)
        cache.delete("added")
        cache.add("added", "ham", timeout)
        cache.set_many({"many": "ham"}, timeout)
        assert [server.ttl(cache.make_key(name)) for name in ("set", "added", "many")] == [expected] * 3


@pytest.fixture(scope="module", autouse=True)
def _database() -> Iterator[None]:
    utils.setup_test_environment()
    former = utils.setup_databases(verbosity=0, interactive=False)
    yield
    utils.teardown_databases(former, verbosity=0)
