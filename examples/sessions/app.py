"""A shop with login, a cart and logout. Any worker process can serve any request, because the sessions are in Quorate."""

import os

import quorate
from flask import Flask, abort, redirect, render_template, request
from werkzeug import Response
from werkzeug.exceptions import HTTPException

from sessions import SessionId, Sessions

COOKIE = "session"


def connect() -> quorate.Client:
    seeds = os.environ.get("KVCTL_ENDPOINTS", "127.0.0.1:7400")
    if "KVCTL_CA" in os.environ:
        return quorate.Client(seeds, ca=os.environ["KVCTL_CA"], token=os.environ["KVCTL_TOKEN"])
    return quorate.Client(seeds)


app = Flask(__name__)
sessions = Sessions(connect().bucket("default", quorate.json_codec()))


@app.get("/")
def show_cart() -> str:
    session, user = require_login()
    return render_template("page.html", user=user, cart=sessions.cart(session))


@app.post("/login")
def login() -> Response:
    user = field("user")  # a real application checks a password here
    if former := session_of_request():
        sessions.end(former)
    return to_cart(sessions.start(user))


@app.post("/add")
def add_item() -> Response:
    session, _ = require_login()
    return to_cart(sessions.save_cart(session, [*sessions.cart(session), field("item")]))


@app.post("/empty")
def empty_cart() -> Response:
    session, _ = require_login()
    return to_cart(sessions.save_cart(session, []))


@app.post("/logout")
def logout() -> Response:
    if session := session_of_request():
        sessions.end(session)
    response = redirect("/", 303)
    response.delete_cookie(COOKIE)
    return response


@app.errorhandler(401)
def ask_for_login(_: HTTPException) -> tuple[str, int]:
    return render_template("page.html"), 401


@app.errorhandler(quorate.QuorateError)
def store_failed(error: quorate.QuorateError) -> tuple[str, int]:
    app.logger.error("%s %s: %s", request.method, request.path, error)
    if error.reason == "CONFLICT":
        problem, status = "Two requests changed the cart at the same time. Empty it to go on.", 409
    elif error.reason == "VALUE_TOO_LARGE":
        problem, status = "That is too much to store. Nothing was changed.", 413
    elif error.retryable:
        problem, status = "The store is unavailable, and your request may not have taken effect. Try again.", 503
    else:
        problem, status = "The store refused the request. The server's log has the reason.", 500
    return render_template("page.html", problem=problem), status


def session_of_request() -> SessionId | None:
    return SessionId.parse(request.cookies.get(COOKIE, ""))


def require_login() -> tuple[SessionId, str]:
    session = session_of_request()
    if session is None or (user := sessions.user(session)) is None:
        abort(401)
    return session, user


def field(name: str) -> str:
    return request.form.get(name, "").strip() or abort(400, f"The field '{name}' is empty.")


def to_cart(session: SessionId) -> Response:
    response = redirect("/", 303)
    response.set_cookie(COOKIE, str(session), httponly=True, samesite="Lax", secure=request.is_secure)
    return response
