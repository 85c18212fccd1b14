"""The models of PynamoDB, as its documentation uses them."""

import os
import uuid
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest
from pynamodb.attributes import ListAttribute, NumberAttribute, TTLAttribute, UnicodeAttribute, UnicodeSetAttribute, VersionAttribute
from pynamodb.connection import Connection
from pynamodb.exceptions import PutError, TransactWriteError
from pynamodb.indexes import AllProjection, GlobalSecondaryIndex, KeysOnlyProjection, LocalSecondaryIndex
from pynamodb.models import Model
from pynamodb.transactions import TransactGet, TransactWrite

ENDPOINT = os.environ["AWS_ENDPOINT_URL_DYNAMODB"]


class ByAuthor(GlobalSecondaryIndex["Thread"]):
    class Meta:
        projection = AllProjection()

    author = UnicodeAttribute(hash_key=True)
    views = NumberAttribute(range_key=True)


class ByViews(LocalSecondaryIndex["Thread"]):
    class Meta:
        projection = KeysOnlyProjection()

    forum = UnicodeAttribute(hash_key=True)
    views = NumberAttribute(range_key=True)


class Thread(Model):
    class Meta:
        table_name = f"threads-{uuid.uuid4()}"
        host = ENDPOINT
        billing_mode = "PAY_PER_REQUEST"

    forum = UnicodeAttribute(hash_key=True)
    subject = UnicodeAttribute(range_key=True)
    author = UnicodeAttribute(null=True)
    views = NumberAttribute(default=0)
    tags = UnicodeSetAttribute(null=True)
    notes = ListAttribute[str](default=list)
    expires = TTLAttribute(null=True)
    version = VersionAttribute()
    by_author = ByAuthor()
    by_views = ByViews()


@pytest.fixture(scope="module", autouse=True)
def table() -> Iterator[None]:
    assert not Thread.exists()
    Thread.create_table(wait=True)
    yield
    Thread.delete_table()


def test_updates_and_optimistic_locking() -> None:
    thread = Thread("news", "hello", tags={"a"}, expires=timedelta(days=1))
    thread.save()
    stale = Thread.get("news", "hello")
    thread.update(actions=[Thread.views.add(2), Thread.tags.add({"b"}), Thread.notes.set(Thread.notes.append(["first"]))])
    assert (thread.views, thread.tags, thread.notes, thread.version) == (2, {"a", "b"}, ["first"], 2)
    assert thread.expires > datetime.now(UTC)
    with pytest.raises(PutError) as failure:
        stale.save()
    assert failure.value.cause_response_code == "ConditionalCheckFailedException"
    thread.delete()
    with pytest.raises(Thread.DoesNotExist):
        stale.refresh()


def test_batches_pages_and_indexes() -> None:
    subjects = [f"topic {n:02}" for n in range(40)]
    with Thread.batch_write() as batch:
        for n, subject in enumerate(subjects):
            batch.save(Thread("help", subject, views=40 - n, author="ann" if n < 10 else None))
    assert [thread.subject for thread in Thread.query("help", Thread.subject.startswith("topic"), page_size=7)] == subjects
    first = Thread.query("help", limit=5)
    assert len(list(first)) == 5
    assert next(Thread.query("help", last_evaluated_key=first.last_evaluated_key)).subject == subjects[5]
    assert [thread.views for thread in Thread.by_author.query("ann", Thread.views > 33, page_size=3)] == list(range(34, 41))
    assert [thread.subject for thread in Thread.by_views.query("help", page_size=9)] == subjects[::-1]
    assert (Thread.count("help"), Thread.by_author.count("ann")) == (40, 10)
    assert sorted(thread.subject for thread in Thread.scan(Thread.forum == "help", page_size=11)) == subjects
    assert sorted(thread.subject for thread in Thread.batch_get([("help", subject) for subject in subjects])) == subjects


def test_transactions() -> None:
    connection = Connection(host=ENDPOINT)
    old = Thread("moves", "old", views=5)
    old.save()
    with TransactWrite(connection=connection, client_request_token=str(uuid.uuid4())) as transaction:
        transaction.update(old, actions=[Thread.views.set(0)], condition=Thread.views == 5)
        transaction.save(Thread("moves", "new", views=5))
    with pytest.raises(TransactWriteError) as failure, TransactWrite(connection=connection) as transaction:
        transaction.condition_check(Thread, "moves", "old", condition=Thread.views == 5)
        transaction.save(Thread("moves", "never"))
    assert [reason and reason.code for reason in failure.value.cancellation_reasons] == ["ConditionalCheckFailed", None]
    with TransactGet(connection=connection) as transaction:
        found = [transaction.get(Thread, "moves", subject) for subject in ("old", "new")]
    assert [each.get().views for each in found] == [0, 5]
    assert Thread.count("moves") == 2
