"""The client and the resources of boto3, which verifies the checksum of each answer."""

import time
import uuid
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

import boto3
import pytest
from boto3.dynamodb.conditions import Attr, Key
from boto3.dynamodb.types import Binary
from botocore.exceptions import ClientError

# boto3 makes the classes of resources when it runs.
type Table = Any

client = boto3.client("dynamodb")
QUICKLY = {"Delay": 1, "MaxAttempts": 120}


@pytest.fixture(scope="module")
def table() -> Iterator[Table]:
    table = boto3.resource("dynamodb").create_table(
        TableName=f"orders-{uuid.uuid4()}",
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[
            {"AttributeName": name, "AttributeType": kind} for name, kind in {"user": "S", "id": "N", "state": "S", "total": "N"}.items()
        ],
        KeySchema=schema("user", "id"),
        GlobalSecondaryIndexes=[
            {"IndexName": "by-state", "KeySchema": schema("state", "id"), "Projection": {"ProjectionType": "KEYS_ONLY"}}
        ],
        LocalSecondaryIndexes=[{"IndexName": "by-total", "KeySchema": schema("user", "total"), "Projection": {"ProjectionType": "ALL"}}],
    )
    client.get_waiter("table_exists").wait(TableName=table.name, WaiterConfig=QUICKLY)
    yield table
    table.delete()
    client.get_waiter("table_not_exists").wait(TableName=table.name, WaiterConfig=QUICKLY)


def schema(partition: str, sort: str) -> list[dict[str, str]]:
    return [{"AttributeName": partition, "KeyType": "HASH"}, {"AttributeName": sort, "KeyType": "RANGE"}]


def test_a_table_is_listed_described_and_tagged(table: Table) -> None:
    assert table.name in client.get_paginator("list_tables").paginate(PaginationConfig={"PageSize": 1}).build_full_result()["TableNames"]
    table.reload()
    assert (table.table_status, table.key_schema) == ("ACTIVE", schema("user", "id"))
    assert abs(table.creation_date_time.timestamp() - time.time()) < 3600
    client.tag_resource(ResourceArn=table.table_arn, Tags=[{"Key": "team", "Value": "shop"}])
    assert client.list_tags_of_resource(ResourceArn=table.table_arn)["Tags"] == [{"Key": "team", "Value": "shop"}]
    with pytest.raises(client.exceptions.ResourceNotFoundException):
        client.describe_table(TableName="absent")


def test_an_item_keeps_every_type(table: Table) -> None:
    key = {"user": "zoë/€", "id": Decimal("-0.5")}
    item = key | {
        "big": Decimal("1234567890123456789012345678901234567.8"),
        "bytes": Binary(bytes(range(256)) * 1200),
        "sets": [{"a", "b"}, {Decimal(1), Decimal(2)}, {Binary(b"\0")}],
        "map": {"yes": True, "nothing": None, "empty": ""},
    }
    table.put_item(Item=item)
    answer = table.get_item(Key=key, ConsistentRead=True)
    assert answer["Item"] == item
    assert answer["ResponseMetadata"]["RequestId"]
    assert table.delete_item(Key=key, ReturnValues="ALL_OLD")["Attributes"] == item
    assert "Item" not in table.get_item(Key=key)


def test_updates_and_conditions(table: Table) -> None:
    key = {"user": "ann", "id": 1}
    table.put_item(Item=key | {"visits": 1}, ConditionExpression=Attr("user").not_exists())
    changed = table.update_item(
        Key=key, UpdateExpression="ADD visits :two", ExpressionAttributeValues={":two": 2}, ReturnValues="UPDATED_NEW"
    )
    assert changed["Attributes"] == {"visits": 3}
    with pytest.raises(ClientError, match="ConditionalCheckFailedException") as failure:
        table.delete_item(Key=key, ConditionExpression=Attr("visits").lt(3), ReturnValuesOnConditionCheckFailure="ALL_OLD")
    assert failure.value.response["Item"]["visits"] == {"N": "3"}


def test_batches_pages_and_indexes(table: Table) -> None:
    with table.batch_writer() as batch:
        for n in range(60):
            batch.put_item(Item={"user": "bob", "id": n, "total": 100 - n} | ({"state": "open"} if n % 2 else {}))

    def ids(call: str, **parameters: object) -> list[int]:
        pages = table.meta.client.get_paginator(call).paginate(TableName=table.name, PaginationConfig={"PageSize": 7}, **parameters)
        return [int(item["id"]) for page in pages for item in page["Items"]]

    assert ids("query", KeyConditionExpression=Key("user").eq("bob") & Key("id").between(5, 40)) == list(range(5, 41))
    assert ids("query", IndexName="by-total", KeyConditionExpression=Key("user").eq("bob")) == list(range(59, -1, -1))
    assert ids("query", IndexName="by-state", KeyConditionExpression=Key("state").eq("open"), ScanIndexForward=False) == list(
        range(59, 0, -2)
    )
    scanned = [n for segment in range(3) for n in ids("scan", FilterExpression=Attr("user").eq("bob"), Segment=segment, TotalSegments=3)]
    assert sorted(scanned) == list(range(60))
    found = table.meta.client.batch_get_item(RequestItems={table.name: {"Keys": [{"user": "bob", "id": n} for n in range(100)]}})
    assert (len(found["Responses"][table.name]), found["UnprocessedKeys"]) == (60, {})


def test_transactions(table: Table) -> None:
    def key(n: int) -> dict[str, object]:
        return {"TableName": table.name, "Key": {"user": {"S": "bank"}, "id": {"N": str(n)}}}

    def transfer(amount: int, token: str) -> None:
        values = {"ExpressionAttributeValues": {":n": {"N": str(amount)}}}
        debit = {"UpdateExpression": "SET balance = balance - :n", "ConditionExpression": "balance >= :n"}
        actions = [{"Update": key(2) | values | {"UpdateExpression": "ADD balance :n"}}, {"Update": key(1) | values | debit}]
        client.transact_write_items(TransactItems=actions, ClientRequestToken=token)

    table.put_item(Item={"user": "bank", "id": 1, "balance": 100})
    token = str(uuid.uuid4())
    transfer(70, token)
    transfer(70, token)
    with pytest.raises(client.exceptions.IdempotentParameterMismatchException):
        transfer(1, token)
    with pytest.raises(client.exceptions.TransactionCanceledException) as failure:
        transfer(70, str(uuid.uuid4()))
    assert [reason["Code"] for reason in failure.value.response["CancellationReasons"]] == ["None", "ConditionalCheckFailed"]
    found = client.transact_get_items(TransactItems=[{"Get": key(1)}, {"Get": key(2)}])["Responses"]
    assert [each["Item"]["balance"]["N"] for each in found] == ["30", "70"]
