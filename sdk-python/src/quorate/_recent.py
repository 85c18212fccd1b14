"""A bounded memory of the keys that a client has written."""

from collections import Counter, OrderedDict

from ._keys import BucketKey

MAX_KEYS = 65536


class RecentKeys[T]:
    """Holds a value for each of the keys that were written last, and counts those that it forgets. Callers hold the key's lane."""

    def __init__(self, counters: Counter[str], counter_name: str) -> None:
        self._counters = counters
        self._counter_name = counter_name
        self._values: OrderedDict[BucketKey, T] = OrderedDict()

    def get(self, key: BucketKey) -> T | None:
        return self._values.get(key)

    def put(self, key: BucketKey, value: T) -> None:
        self._values.pop(key, None)
        self._values[key] = value
        if len(self._values) > MAX_KEYS:
            self._values.popitem(last=False)
            self._counters[self._counter_name] += 1
