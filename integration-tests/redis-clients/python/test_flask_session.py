"""A login and a logout with Flask-Session."""

import os

from flask import Flask, session
from flask_session import Session
from redis import Redis


def test_a_cookie_works_until_the_logout() -> None:
    app = Flask(__name__)
    app.config.update(SESSION_TYPE="redis", SESSION_REDIS=Redis.from_url(os.environ["REDIS_URL"]))
    Session(app)
    app.add_url_rule("/", "name", lambda: session.get("name", "nobody"))
    app.add_url_rule("/login", "login", lambda: session.update(name="alice") or "")
    app.add_url_rule("/logout", "logout", lambda: session.clear() or "")

    browser, other = app.test_client(), app.test_client()
    browser.get("/login")
    other.set_cookie("session", browser.get_cookie("session").value)
    assert other.get("/").text == "alice"
    browser.get("/logout")
    assert other.get("/").text == "nobody"
