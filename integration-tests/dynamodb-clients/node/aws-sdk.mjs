import assert from "node:assert/strict";
import { test } from "node:test";
import { ConditionalCheckFailedException, DescribeTableCommand, ResourceNotFoundException } from "@aws-sdk/client-dynamodb";
import { DynamoDBDocument, paginateQuery, paginateScan } from "@aws-sdk/lib-dynamodb";
import { client, createTable } from "./table.mjs";

const TableName = await createTable();
const documents = DynamoDBDocument.from(client);

async function sortKeys(paginate, input) {
  const pages = await Array.fromAsync(paginate({ client: documents, pageSize: 4 }, { TableName, ...input }));
  return pages.flatMap((page) => page.Items.map((item) => item.sk));
}

test("tables", async () => {
  const { Table, $metadata } = await client.send(new DescribeTableCommand({ TableName }));
  assert.equal(Table.GlobalSecondaryIndexes[0].IndexStatus, "ACTIVE");
  assert.ok(Table.CreationDateTime instanceof Date);
  assert.ok($metadata.requestId);
  await assert.rejects(client.send(new DescribeTableCommand({ TableName: "absent" })), ResourceNotFoundException);
});

test("items, updates and conditions", async () => {
  const Key = { pk: "zoë", sk: "profile" };
  const Item = { ...Key, photo: new Uint8Array(300_000).fill(200), tags: new Set(["a"]), address: { zip: 1010, lines: ["x", null, true] } };
  await documents.put({ TableName, Item });
  assert.deepEqual((await documents.get({ TableName, Key })).Item, Item);
  const { Attributes } = await documents.update({
    TableName, Key, UpdateExpression: "SET address.zip = address.zip + :one REMOVE photo", ExpressionAttributeValues: { ":one": 1 }, ReturnValues: "ALL_NEW",
  });
  assert.deepEqual([Attributes.address.zip, Attributes.photo], [1011, undefined]);
  await assert.rejects(documents.put({ TableName, Item, ConditionExpression: "attribute_not_exists(pk)" }), ConditionalCheckFailedException);
});

test("batches, pages and an index", async () => {
  const keys = [..."abcdefghijklmnopqrstuvwxy"];
  const puts = keys.map((sk, n) => ({ PutRequest: { Item: { pk: "list", sk, gsi1pk: "reversed", gsi1sk: keys.at(-1 - n) } } }));
  assert.deepEqual((await documents.batchWrite({ RequestItems: { [TableName]: puts } })).UnprocessedItems, {});
  assert.deepEqual(await sortKeys(paginateQuery, { KeyConditionExpression: "pk = :p", ExpressionAttributeValues: { ":p": "list" } }), keys);
  const byIndex = { IndexName: "gsi1", KeyConditionExpression: "gsi1pk = :p", ExpressionAttributeValues: { ":p": "reversed" } };
  assert.deepEqual(await sortKeys(paginateQuery, byIndex), keys.toReversed());
  assert.deepEqual((await sortKeys(paginateScan, { IndexName: "gsi1" })).sort(), keys);
  const { Responses } = await documents.batchGet({ RequestItems: { [TableName]: { Keys: keys.map((sk) => ({ pk: "list", sk })) } } });
  assert.equal(Responses[TableName].length, keys.length);
});

test("transactions", async () => {
  const register = (user) => documents.transactWrite({
    TransactItems: [user, "mail"].map((sk) => ({ Put: { TableName, Item: { pk: "users", sk, user }, ConditionExpression: "attribute_not_exists(pk)" } })),
  });
  await register("ann");
  const failure = await register("bob").then(assert.fail, (error) => error);
  assert.deepEqual(failure.CancellationReasons.map((reason) => reason.Code), ["None", "ConditionalCheckFailed"]);
  const { Responses } = await documents.transactGet({ TransactItems: ["mail", "bob"].map((sk) => ({ Get: { TableName, Key: { pk: "users", sk } } })) });
  assert.deepEqual(Responses.map((each) => each.Item?.user), ["ann", undefined]);
});
