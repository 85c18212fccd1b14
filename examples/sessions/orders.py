"""Orders, and how often each item was sold, in one linearizable bucket."""

import json

import quorate

MAX_ITEMS = 127  # A transaction has up to 128 keys, and one of them is the order.


class Orders:
    def __init__(self, client: quorate.Client) -> None:
        self._client = client
        self._orders = client.bucket("orders")

    def place(self, order: str, user: str, items: list[str]) -> list[str]:
        """Stores the order and counts its items as sold, in one transaction. Returns the items that it has.

        An order that exists stays as it is, so a double click or a retry after an error buys once.
        """
        key = f"order/{user}/{order}"
        checkout = self._client.transaction().put(self._orders, key, json.dumps(items), if_absent=True)
        for item in items:
            checkout.increment(self._orders, f"sold/{item}")
        try:
            checkout.commit()
        except quorate.QuorateError as error:
            if error.reason != "PRECONDITION_FAILED":
                raise
            items = json.loads(self._orders.get(key) or "[]")
        return items
