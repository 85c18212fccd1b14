"""Uses one client from many greenlets, and after a fork."""

from gevent import monkey

monkey.patch_all()


def main() -> None:
    import asyncio
    import socket

    import forks
    import gevent

    import quorate

    keys = [f"key{number}" for number in range(50)]
    assert [greenlet.get() for greenlet in [gevent.spawn(forks.round_trip, key) for key in keys]] == keys

    # This greenlet can only accept the connection if the waiting call lets it run.
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        quorate.Client(f"127.0.0.1:{listener.getsockname()[1]}", timeout=120) as silent,
    ):
        waiting = gevent.spawn(silent.bucket("default", quorate.BYTES).get, "key")
        with listener.accept()[0]:
            assert not waiting.ready()
            waiting.kill()

    # This fails if greenlets see the client's event loop as their own, and so would every database query in Django.
    asyncio.run(asyncio.sleep(0))
    forks.after_first_use()


main()
