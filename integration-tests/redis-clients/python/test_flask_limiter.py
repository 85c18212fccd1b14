"""Flask-Limiter with each strategy of limits. The moving window keeps a list, and the sliding window runs a script on two keys."""

import os
import uuid

import pytest
from flask import Flask
from flask_limiter import Limiter


@pytest.mark.parametrize("strategy", ["fixed-window", "moving-window", "sliding-window-counter"])
def test_the_fourth_request_is_refused(strategy: str) -> None:
    app = Flask(__name__)
    visitor = uuid.uuid4().hex
    limiter = Limiter(lambda: visitor, app=app, storage_uri=os.environ["REDIS_URL"], strategy=strategy, headers_enabled=True)

    @app.route("/")
    @limiter.limit("3 per day")
    def page() -> str:
        return "welcome"

    answers = [app.test_client().get("/") for _ in range(4)]
    assert [answer.status_code for answer in answers] == [200, 200, 200, 429]
    assert [answer.headers["X-RateLimit-Remaining"] for answer in answers] == ["2", "1", "0", "0"]
    assert 80_000 < int(answers[3].headers["Retry-After"]) <= 86_401
