"""PyrateLimiter, which keeps the times of recent calls in one sorted set."""

import os
import uuid

from pyrate_limiter import Duration, Limiter, Rate, RedisBucket
from redis import Redis


def test_five_calls_of_eight_are_admitted() -> None:
    server = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=120)
    bucket = RedisBucket.init([Rate(5, Duration.HOUR)], server, uuid.uuid4().hex)
    limiter = Limiter(bucket)

    assert [bool(limiter.try_acquire("alice", blocking=False)) for _ in range(8)] == [True] * 5 + [False] * 3
    assert bucket.count() == 5
    latest = bucket.peek(0).timestamp
    assert bucket.leak(latest) == 0
    assert bucket.leak(latest + 2 * int(Duration.HOUR)) == 5
    assert limiter.try_acquire("alice", blocking=False)
