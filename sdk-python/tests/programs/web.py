"""A WSGI application that uses its client while it is imported."""

from collections.abc import Callable

from forks import round_trip

round_trip("at import")


def application(environ: dict[str, str], start_response: Callable[..., object]) -> list[bytes]:
    body = round_trip(environ["PATH_INFO"]).encode()
    start_response("200 OK", [])
    return [body]
