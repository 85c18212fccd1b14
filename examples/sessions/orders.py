"""Orders, and how often each item was sold, in one linearizable bucket."""

import time
from typing import Literal, TypedDict

import quorate

PAGE_LIMIT = 20


class Order(TypedDict):
    """The indexes by-customer and by-status read the first three fields."""

    customer: str
    status: Literal["open", "shipped"]
    placed: int  # milliseconds since 1970
    items: list[str]


class Orders:
    def __init__(self, client: quorate.Client) -> None:
        self._client = client
        self._orders = client.bucket("orders", quorate.JSON)

    def place(self, order: str, user: str, items: list[str]) -> list[str]:
        """Stores the order and counts its items as sold, in one transaction. Returns the items that it has.

        An order that exists stays as it is, so a double click or a retry after an error buys once.
        """
        key = f"order/{user}/{order}"

        def checkout(tx: quorate.Tx) -> list[str]:
            ordered: Order | None = tx.get(self._orders, key)
            if ordered is not None:
                return ordered["items"]
            tx.put(self._orders, key, Order(customer=user, status="open", placed=time.time_ns() // 1_000_000, items=items))
            for item in items:
                tx.increment(self._orders, f"sold/{item}")
            return items

        return self._client.transact(checkout)

    def ship(self, key: str) -> None:
        """Changes the status of an order, if it exists. The nodes move it from one list to the other."""
        self._orders.update(key, lambda order: {**order, "status": "shipped"} if order else quorate.DELETE)

    def of_customer(self, user: str, cursor: str | None) -> quorate.IndexPage[Order]:
        """The newest first."""
        return self._orders.index("by-customer").page(user, reverse=True, limit=PAGE_LIMIT, cursor=cursor)

    def with_status(self, status: str, cursor: str | None) -> quorate.IndexPage[Order]:
        """The oldest first."""
        return self._orders.index("by-status").page(status, limit=PAGE_LIMIT, cursor=cursor)
