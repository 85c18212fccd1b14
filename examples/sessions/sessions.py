"""Sessions in two buckets: the user in one of the type latest, and the cart in one of the type set."""

import secrets

import quorate

LIFETIME_SECONDS = 8 * 3600


class Sessions:
    """A session has the same random key in both buckets. If a node fails during a call, the SDK repeats it at another one."""

    def __init__(self, logins: quorate.Bucket[str], carts: quorate.Bucket[str]) -> None:
        self._logins = logins
        self._carts = carts

    def start(self, user: str) -> str:
        """Returns the key of a new session. No page writes its login again, so a slow page cannot undo a logout."""
        session = secrets.token_hex(16)
        self._logins.put(session, user, ttl=LIFETIME_SECONDS)
        return session

    def user(self, session: str) -> str | None:
        """None if the session has ended or expired."""
        return self._logins.get(session)

    def cart(self, session: str) -> list[str]:
        return self._carts.members(session)

    def add_item(self, session: str, item: str) -> None:
        self._carts.add(session, item, ttl=LIFETIME_SECONDS)

    def remove_items(self, session: str, items: list[str]) -> None:
        self._carts.remove(session, *items)

    def empty_cart(self, session: str) -> None:
        """Names the items that it removes, so that a slow attempt cannot remove others that are added later."""
        self.remove_items(session, self.cart(session))

    def end(self, session: str) -> None:
        """Deletes the login first, because a cart without it is out of reach, and expires."""
        self._logins.delete(session)
        self._carts.delete(session)
