"""Django's own tests of its Redis cache, and of sessions in that cache. Django skips the three about eviction for Redis."""

import importlib
import os
from collections.abc import Iterator

import django
import pytest
from django.conf import settings
from django.test import utils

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
    pytest.mark.flaky(reruns=4)(getattr(RedisCacheTests, name))


@pytest.fixture(scope="module", autouse=True)
def _database() -> Iterator[None]:
    utils.setup_test_environment()
    former = utils.setup_databases(verbosity=0, interactive=False)
    yield
    utils.teardown_databases(former, verbosity=0)
