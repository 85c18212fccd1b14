"""The shop of examples/sessions, with a timeout that suits the busy machine of SessionsExampleIT."""

import functools
from unittest.mock import patch

import quorate

TIMEOUT_SECONDS = 20

with patch.object(quorate, "Client", functools.partial(quorate.Client, timeout=TIMEOUT_SECONDS)):
    from app import app

__all__ = ["app"]
