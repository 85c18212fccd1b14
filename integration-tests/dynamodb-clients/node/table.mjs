import { randomUUID } from "node:crypto";
import { after } from "node:test";
import { CreateTableCommand, DeleteTableCommand, DynamoDBClient, waitUntilTableExists } from "@aws-sdk/client-dynamodb";

export const client = new DynamoDBClient();

/** A table with the keys pk and sk, and the index gsi1 with gsi1pk and gsi1sk. It is deleted after the tests. */
export async function createTable() {
  const TableName = `node-${randomUUID()}`;
  const schema = (prefix) => [{ AttributeName: `${prefix}pk`, KeyType: "HASH" }, { AttributeName: `${prefix}sk`, KeyType: "RANGE" }];
  await client.send(new CreateTableCommand({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: ["pk", "sk", "gsi1pk", "gsi1sk"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    KeySchema: schema(""),
    GlobalSecondaryIndexes: [{ IndexName: "gsi1", KeySchema: schema("gsi1"), Projection: { ProjectionType: "ALL" } }],
  }));
  await waitUntilTableExists({ client, minDelay: 1, maxDelay: 1, maxWaitTime: 120 }, { TableName });
  after(async () => {
    await client.send(new DeleteTableCommand({ TableName }));
    client.destroy();
  });
  return TableName;
}
