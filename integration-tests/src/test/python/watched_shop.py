"""The shop of examples/sessions, whose answers tell SessionsExampleIT whether the SDK has repeated a login or a change of the cart."""

import functools
from unittest.mock import patch

import flask
import quorate

TIMEOUT_SECONDS = 20  # A busy machine needs more than the default.


def note_repetition(event: quorate.CallEvent) -> None:
    # A listener runs in the thread of the request.
    if event.operation in ("put", "update_set") and event.attempts > 1:
        flask.g.repeated = True


with patch.object(quorate, "Client", functools.partial(quorate.Client, listener=note_repetition, timeout=TIMEOUT_SECONDS)):
    from app import app


@app.after_request
def tell_of_repetition(response: flask.Response) -> flask.Response:
    response.headers["Repeated"] = "true" if flask.g.get("repeated") else "false"
    return response
