"""Cached views, memoized functions and the bulk calls of Flask-Caching."""

import itertools
import os

from flask import Flask
from flask_caching import Cache

app = Flask(__name__)
# Without debug mode, the library would swallow the errors of the cache.
app.debug = True
cache = Cache(app, config={"CACHE_TYPE": "RedisCache", "CACHE_REDIS_URL": os.environ["REDIS_URL"], "CACHE_DEFAULT_TIMEOUT": 3600})
calls = itertools.count()


@app.route("/")
@cache.cached()
def page() -> str:
    return str(next(calls))


@cache.memoize()
def price(item: str) -> int:
    return next(calls)


def test_a_view_is_cached_until_the_cache_is_cleared() -> None:
    first = app.test_client().get("/").text
    assert app.test_client().get("/").text == first
    cache.clear()
    assert app.test_client().get("/").text != first


def test_a_result_is_memoized_until_it_is_deleted() -> None:
    first = price("book")
    assert price("book") == first != price("lamp")
    cache.delete_memoized(price, "book")
    assert price("book") != first


def test_bulk_calls() -> None:
    cache.set_many({"a": 1, "b": [2]})
    assert cache.get_many("a", "b", "absent") == [1, [2], None]
    cache.delete_many("a", "b")
    assert cache.get_many("a", "b") == [None, None]
