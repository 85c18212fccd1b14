"""Orders, and how often each item was sold, in one linearizable bucket."""

import quorate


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
            ordered: list[str] | None = tx.get(self._orders, key)
            if ordered is not None:
                return ordered
            tx.put(self._orders, key, items)
            for item in items:
                tx.increment(self._orders, f"sold/{item}")
            return items

        return self._client.transact(checkout)
