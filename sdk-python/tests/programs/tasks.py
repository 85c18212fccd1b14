"""A Celery application that uses its client while it is imported, and gives itself tasks through a broker in memory."""

from celery import Celery, signals
from forks import round_trip

round_trip("at import")
app = Celery(broker="memory://")
app.conf.broker_transport_options = {"polling_interval": 0.05}


@app.task
def store(key: str) -> None:
    round_trip(key)


@signals.worker_ready.connect
def submit(**_: object) -> None:
    for number in range(4):
        store.delay(f"task{number}")
