"""The shop of examples/sessions, whose answers tell SessionsExampleIT whether the SDK has repeated a change of the cart."""

import functools
from unittest.mock import patch

import flask
import quorate


def note_repetition(event: quorate.CallEvent) -> None:
    # A listener runs in the thread of the request.
    if event.operation == "update_set" and event.attempts > 1:
        flask.g.repeated = True


with patch.object(quorate, "Client", functools.partial(quorate.Client, listener=note_repetition)):
    from app import app


@app.after_request
def tell_of_repetition(response: flask.Response) -> flask.Response:
    response.headers["Repeated"] = "true" if flask.g.get("repeated") else "false"
    return response
