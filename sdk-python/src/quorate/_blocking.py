"""The API for programs that do not use asyncio."""

from collections.abc import Iterable, Mapping
from typing import Generic, Self, Unpack

from . import _background as background
from ._aio import AsyncBucket, AsyncClient
from ._codecs import Codec, Merged, T
from ._keys import Key
from ._listener import notify
from ._many import K, distinct_keys
from ._options import Options, Settings, checked_settings
from ._results import Versioned, WriteResult
from ._scan import Scan
from ._update import Change


class Client:
    """The connections to a cluster. Make one for the whole program, with the addresses of some nodes and the keywords of `Settings`.

    It connects at its first call. Threads and greenlets may share it, and a forked process opens connections of its own.

    Example:
        with Client("n1:7400", "n2:7400") as client:
            client.bucket("default", BYTES).put("greeting", b"hello")

    Attributes:
        counters: How often the client has reached each of its bounds.
    """

    def __init__(self, *seeds: str, **settings: Unpack[Settings]) -> None:
        if (listener := checked_settings(settings).get("listener")) is not None:
            # In the calling thread or greenlet, the listener sees that caller's state, and delays no other call.
            settings["listener"] = lambda event: background.defer_to_caller(lambda: notify(listener, event))
        self._client = AsyncClient(*seeds, **settings)
        self.counters = self._client.counters

    def bucket(self, name: str, codec: Codec[T] | Merged[T]) -> "Bucket[T]":
        """Returns the bucket "default", or one from "kvctl bucket create", with values in the format of `codec`."""
        return Bucket(self._client.bucket(name, codec))

    def rotate_token(self, token: str) -> None:
        """Makes later calls use this token, without disturbing those under way.

        Add the new token with "kvctl user token" first, then call this, and then revoke the old one. If a node does not know the new
        token yet, the client logs a warning and uses its earlier connection to that node for as long as it lasts.
        """
        self._client.rotate_token(token)

    def close(self) -> None:
        """Closes the connections of this process. Calls under way, and all later ones, fail with CLIENT_CLOSED."""
        background.run(self._client.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Bucket(Generic[T]):
    """The keys of one bucket, with values of one type. All calls take the keywords of `Options`, and raise `QuorateError`."""

    def __init__(self, bucket: AsyncBucket[T]) -> None:
        self._bucket = bucket

    def get(self, key: Key, **options: Unpack[Options]) -> T | None:
        """Returns the value of a key, or None if it is absent. Concurrent values go to the codec's resolver."""
        return self.read(key, **options).value

    def read(self, key: Key, **options: Unpack[Options]) -> Versioned[T]:
        """Returns all that a key holds, and the context with which a write replaces that.

        Example:
            seen = notes.read("todo")
            notes.put("todo", max(seen.siblings), context=seen.context)
        """
        return background.run(self._bucket.read(key, **options))

    def put(self, key: Key, value: T, **options: Unpack[Options]) -> WriteResult:
        """Stores a value. Without a context, it replaces every write of the key that was acknowledged before.

        The key's expiry is replaced too, unless `keep_ttl` is set. docs/sdks.md has the exact terms, and those of `if_absent`.
        """
        return background.run(self._bucket.put(key, value, **options))

    def delete(self, key: Key, **options: Unpack[Options]) -> WriteResult:
        """Removes what a put would replace. For a set, map or counter, it reads the key and removes what it finds, if anything."""
        return background.run(self._bucket.delete(key, **options))

    def update(self, key: Key, change: Change[T], **options: Unpack[Options]) -> T | None:
        """Reads, changes and writes a value, and returns the new one. The key's expiry is replaced too, unless `keep_ttl` is set.

        This is not atomic: with the resolver `latest`, concurrent updates by other clients are lost. COUNTER, SET and MAP merge them.

        `change` gets None for an absent key, and deletes the key by returning DELETE. It may run several times. It runs on the client's
        thread, so it must neither block nor call a client.

        If a node fails meanwhile, the update goes on through another one where that does no harm: for sets, maps and counters, and if
        `change` and the resolver leave the result as it is. Otherwise it fails with `outcome_unknown`.

        Example:
            cart = carts.update("alice", lambda cart: (cart or set()) | {"book"})
        """
        return background.run(self._bucket.update(key, change, **options))

    def get_many(self, keys: Iterable[K], **options: Unpack[Options]) -> dict[K, T]:
        """Reads keys concurrently, and leaves out the absent ones. Raises ManyKeysError if any fail."""
        return background.run(self._bucket.get_many(distinct_keys(keys), **options))

    def put_many(self, values: Mapping[K, T], **options: Unpack[Options]) -> None:
        """Writes keys concurrently, and not as a transaction. Raises ManyKeysError if any fail."""
        background.run(self._bucket.put_many(values, **options))

    def delete_many(self, keys: Iterable[Key], **options: Unpack[Options]) -> None:
        """Deletes keys concurrently, and not as a transaction. Raises ManyKeysError if any fail."""
        background.run(self._bucket.delete_many(distinct_keys(keys), **options))

    def scan(
        self,
        prefix: Key = "",
        *,
        keys_only: bool = False,
        page_size: int | None = None,
        resume_after: str | None = None,
        **options: Unpack[Options],
    ) -> Scan[T]:
        """Lists each key that begins with `prefix` once, in the order of the hashes. A scan is no snapshot.

        With `keys_only`, nodes send no values. `page_size` lowers the limit of 1000 keys in one answer. `resume_after` takes the
        `position` of an earlier scan with the same bucket, prefix and `keys_only`.

        Example:
            for entry in carts.scan("eu/"):
                print(entry.key, entry.value)
        """
        return self._bucket.scan(prefix, keys_only=keys_only, page_size=page_size, resume_after=resume_after, **options).blocking()
