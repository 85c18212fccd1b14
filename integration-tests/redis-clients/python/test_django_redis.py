"""The documented uses of django-redis: its cache with the bulk calls, a lock, and Django's sessions."""

import os

import django
from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import cache

settings.configure(
    SECRET_KEY="test",
    CACHES={
        "default": {
            "BACKEND": "django_redis.cache.RedisCache",
            "LOCATION": os.environ["REDIS_URL"],
            # A bulk call is answered when all its keys are written.
            "OPTIONS": {"SOCKET_TIMEOUT": 600},
        }
    },
)
django.setup()


def setup_function() -> None:
    cache.clear()


def test_values_and_their_expiry() -> None:
    cache.set("cart", {"book": 2}, timeout=3600)
    assert cache.get("cart") == {"book": 2}
    assert 3000 < cache.ttl("cart") <= 3600
    assert not cache.set("cart", "other", nx=True)
    assert cache.persist("cart")
    assert cache.ttl("cart") is None
    cache.set("views", 1)
    assert cache.incr("views", 4) == 5


def test_bulk_calls() -> None:
    cache.set_many({"a_1": 1, "a_2": 2, "b": 3})
    assert cache.get_many(["a_1", "b", "absent"]) == {"a_1": 1, "b": 3}
    assert sorted(cache.keys("a_*")) == sorted(cache.iter_keys("a_*")) == ["a_1", "a_2"]
    assert cache.delete_pattern("a_*") == 2
    assert cache.keys("*") == ["b"]


def test_bulk_calls_of_more_than_10000_arguments() -> None:
    pages = [f"page:{n}" for n in range(5001)]
    cache.set_many(dict.fromkeys(pages, "text"), timeout=3600)
    assert len(cache.get_many(pages[::100])) == 51
    assert cache.delete_pattern("page:*") == 5001
    assert cache.keys("*") == []


def test_a_lock_has_one_holder() -> None:
    with cache.lock("report", timeout=3600):
        assert not cache.lock("report").acquire(blocking=False)
    assert cache.lock("report").acquire(blocking=False)


def test_a_logout_ends_the_session() -> None:
    session = SessionStore()
    session["name"] = "alice"
    session.create()
    key = session.session_key
    assert SessionStore(key)["name"] == "alice"
    session.flush()
    assert "name" not in SessionStore(key)
