"""The options of calls, and the checks that keep any of them from being dropped silently."""

import warnings
from typing import Literal, TypedDict, TypeVar, cast

LEVELS = {None: 0, "one": 1, "quorum": 2, "all": 3, "local_quorum": 4}
MAX_SECONDS = 10**9
Keywords = TypeVar("Keywords")


class Options(TypedDict, total=False):
    """The keywords of calls: `sessions.put("s1", session, ttl=1800, consistency="all")`. Reads use only the first two."""

    consistency: Literal["one", "quorum", "all", "local_quorum"]  #: The last needs the client's datacenter if there are several.
    timeout: float  #: Seconds, retries included; for each key or page, if there are several.
    ttl: float  #: Seconds after which a written value expires; above 0.
    keep_ttl: bool  #: The new value expires when the key's present value does. A ttl then applies only if the key has no value.
    context: bytes  #: Of a read: put and delete replace exactly what that has seen.
    if_absent: bool  #: Fail with PRECONDITION_FAILED if the key has a value. Of concurrent puts, at most one succeeds.
    if_current: bool  #: Fail with PRECONDITION_FAILED if the key has a value that the context has not seen; no lock.


def checked(given: Options) -> Options:
    options = without_none(given)
    if options.keys() - Options.__optional_keys__ or options.get("consistency") not in LEVELS:
        raise TypeError(f"cannot use {options}; the options are {sorted(Options.__optional_keys__)}, the levels {list(LEVELS)[1:]}")
    for name, value in options.items():
        if name in ("timeout", "ttl") and isinstance(value, bool):
            raise TypeError(f"{name} must be a number of seconds, not {value}")
        if name in ("keep_ttl", "if_absent", "if_current") and value and value != 1:
            raise TypeError(f"{name} must be True or False, not {value!r}")
    if not abs(options.get("timeout", 0)) + abs(options.get("ttl", 0)) < MAX_SECONDS:
        raise ValueError(f"timeout and ttl must be numbers below {MAX_SECONDS} seconds")
    return options


def warn_of_write_options(options: Options) -> None:
    """This is no error, because a program may pass the same options to its reads and its writes."""
    if unused := sorted(name for name, value in options.items() if value and name not in ("consistency", "timeout")):
        warnings.warn(f"a read ignores {', '.join(unused)}: it changes no expiry and checks no condition", stacklevel=4)


def without_none(keywords: Keywords) -> Keywords:
    return cast(Keywords, {name: value for name, value in cast(dict[str, object], keywords).items() if value is not None})
