"""Sessions in a bucket: a login that is written once, and a cart that pages replace."""

import re
import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Self, TypeVar

import quorate

LIFETIME_SECONDS = 8 * 3600
MAX_TRIES = 3

T = TypeVar("T")


@dataclass(frozen=True)
class SessionId:
    """The content of the cookie: two random names."""

    login: str
    cart: str

    @classmethod
    def parse(cls, cookie: str) -> Self | None:
        match = re.fullmatch(r"([0-9a-f]{32})\.([0-9a-f]{32})", cookie)
        return cls(match[1], match[2]) if match else None

    def __str__(self) -> str:
        return f"{self.login}.{self.cart}"

    @property
    def login_key(self) -> str:
        return f"login/{self.login}"

    @property
    def cart_key(self) -> str:
        return f"cart/{self}"


class Sessions:
    """A put that has failed may still take effect later, so each further try uses a new key. The README has the details."""

    def __init__(self, bucket: quorate.Bucket[Any]) -> None:
        self._bucket = bucket

    def start(self, user: str) -> SessionId:
        def under_new_id() -> SessionId:
            session = SessionId(_random_name(), _random_name())
            self._bucket.put(session.login_key, user, ttl=LIFETIME_SECONDS)
            return session

        return _retried(under_new_id)

    def user(self, session: SessionId) -> str | None:
        """None if the session has ended or expired."""
        return self._bucket.get(session.login_key)

    def cart(self, session: SessionId) -> list[str]:
        return self._bucket.get(session.cart_key) or []

    def save_cart(self, session: SessionId, items: list[str]) -> SessionId:
        """Returns the id to use from now on."""

        def put(target: SessionId) -> SessionId:
            self._bucket.put(target.cart_key, items, ttl=LIFETIME_SECONDS)
            return target

        try:
            return put(session)
        except quorate.QuorateError as error:
            if not error.outcome_unknown:
                raise
        return _retried(lambda: put(SessionId(session.login, _random_name())))

    def end(self, session: SessionId) -> None:
        _retried(lambda: self._bucket.delete(session.login_key))
        _retried(lambda: self._bucket.delete(session.cart_key))


def _random_name() -> str:
    return secrets.token_hex(16)


def _retried(write: Callable[[], T]) -> T:
    """The SDK retries what is known not to be written. A write with an unknown outcome it leaves to the program."""
    for _ in range(MAX_TRIES - 1):
        try:
            return write()
        except quorate.QuorateError as error:
            if not error.outcome_unknown:
                raise
    return write()
