"""A shop with login, a cart, a checkout and lists of orders. Any worker process can serve any request, since all state is in Quorate."""

import os
import re
import secrets

import quorate
from flask import Flask, abort, redirect, render_template, request
from werkzeug import Response
from werkzeug.exceptions import HTTPException

from orders import Orders
from sessions import Sessions

COOKIE = "session"
STAFF = "staff"


def connect() -> quorate.Client:
    seeds = os.environ.get("KVCTL_ENDPOINTS", "127.0.0.1:7400")
    if "KVCTL_CA" in os.environ:
        return quorate.Client(seeds, ca=os.environ["KVCTL_CA"], token=os.environ["KVCTL_TOKEN"])
    return quorate.Client(seeds)


app = Flask(__name__)
client = connect()
sessions = Sessions(client.bucket("sessions"), client.bucket("carts"))
orders = Orders(client)


@app.get("/")
def show_cart() -> str:
    session, user = require_login()
    return render_template("page.html", user=user, cart=sessions.cart(session), order=secrets.token_hex(16), staff=user == STAFF)


@app.post("/login")
def login() -> Response:
    user = field("user")  # a real application checks a password here
    if former := session_of_request():
        sessions.end(former)
    response = redirect("/", 303)
    response.set_cookie(COOKIE, sessions.start(user), httponly=True, samesite="Lax", secure=request.is_secure)
    return response


@app.post("/add")
def add_item() -> Response:
    session, _ = require_login()
    sessions.add_item(session, field("item"))
    return redirect("/", 303)


@app.post("/empty")
def empty_cart() -> Response:
    session, _ = require_login()
    sessions.empty_cart(session)
    return redirect("/", 303)


@app.post("/checkout")
def checkout() -> Response:
    session, user = require_login()
    if items := sessions.cart(session):
        sessions.remove_items(session, orders.place(field("order"), user, items))
    return redirect("/", 303)


@app.get("/orders")
def show_own_orders() -> str:
    _, user = require_login()
    return render_template("orders.html", heading=f"Orders of {user}", page=orders.of_customer(user, request.args.get("cursor")))


@app.get("/warehouse/<any(open, shipped):status>")
def show_all_orders(status: str) -> str:
    require_staff()
    page = orders.with_status(status, request.args.get("cursor"))
    return render_template("orders.html", heading=f"All {status} orders", page=page, ships=True)


@app.post("/ship")
def ship() -> Response:
    require_staff()
    if not (key := field("order")).startswith("order/"):
        abort(400, "That is no order.")
    orders.ship(key)
    return redirect("/warehouse/open", 303)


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
    if error.reason in ("VALUE_TOO_LARGE", "TOO_MANY_SIBLINGS"):  # the second stands for a full set
        problem, status = "That is too much to store. Nothing was changed.", 413
    elif error.reason == "REQUEST_INVALID":  # such as the cursor of another list
        problem, status = "That request is not valid.", 400
    elif error.retryable or error.outcome_unknown:
        problem, status = "The store is unavailable, and your request may not have taken effect. Try again.", 503
    else:
        problem, status = "The store refused the request. The server's log has the reason.", 500
    return render_template("page.html", problem=problem), status


def session_of_request() -> str | None:
    cookie = request.cookies.get(COOKIE, "")
    return cookie if re.fullmatch("[0-9a-f]{32}", cookie) else None


def require_login() -> tuple[str, str]:
    session = session_of_request()
    if session is None or (user := sessions.user(session)) is None:
        abort(401)
    return session, user


def require_staff() -> None:
    _, user = require_login()
    if user != STAFF:
        abort(403)


def field(name: str) -> str:
    return request.form.get(name, "").strip() or abort(400, f"The field '{name}' is empty.")
