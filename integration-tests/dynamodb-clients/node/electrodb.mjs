import assert from "node:assert/strict";
import { test } from "node:test";
import { Entity, Service } from "electrodb";
import { client, createTable } from "./table.mjs";

const options = { client, table: await createTable() };

function entity(name, attributes) {
  return new Entity({
    model: { entity: name, service: "work", version: "1" },
    attributes: { id: { type: "string" }, team: { type: "string" }, ...attributes },
    indexes: {
      byId: { pk: { field: "pk", composite: ["id"] }, sk: { field: "sk", composite: [] } },
      byTeam: { index: "gsi1", collection: "teams", pk: { field: "gsi1pk", composite: ["team"] }, sk: { field: "gsi1sk", composite: ["id"] } },
    },
  }, options);
}

const person = entity("person", { tasks: { type: "number", default: 0 } });
const task = entity("task", { points: { type: "number" }, labels: { type: "set", items: "string" }, log: { type: "list", items: { type: "string" } } });
const work = new Service({ person, task }, options);

test("create, patch, upsert and remove", async () => {
  await task.create({ id: "one", team: "red", points: 1, labels: ["bug"] }).go();
  await assert.rejects(task.create({ id: "one", team: "red" }).go(), /conditional request failed/);
  const { data } = await task.patch({ id: "one" }).add({ points: 2, labels: ["ui"] }).append({ log: ["seen"] })
    .where(({ points }, { lt }) => lt(points, 2)).go({ response: "all_new" });
  assert.deepEqual({ ...data, labels: data.labels.sort() }, { id: "one", team: "red", points: 3, labels: ["bug", "ui"], log: ["seen"] });
  await task.upsert({ id: "one", team: "blue" }).go();
  assert.deepEqual((await task.query.byTeam({ team: "red" }).go()).data, []);
  assert.equal((await task.query.byTeam({ team: "blue" }).go()).data[0].points, 3);
  await task.remove({ id: "one" }).go();
  assert.equal((await task.get({ id: "one" }).go()).data, null);
});

test("batches, cursors and a collection", async () => {
  const ids = Array.from({ length: 40 }, (_, n) => `t${10 + n}`);
  assert.deepEqual((await task.put(ids.map((id, points) => ({ id, team: "green", points }))).go()).unprocessed, []);
  await person.put({ id: "ann", team: "green" }).go();

  const paged = [];
  let cursor = null;
  do {
    const page = await task.query.byTeam({ team: "green" }).go({ cursor, limit: 7 });
    paged.push(...page.data.map(({ id }) => id));
    cursor = page.cursor;
  } while (cursor);
  assert.deepEqual(paged, ids);

  const { data } = await work.collections.teams({ team: "green" }).go({ pages: "all" });
  assert.deepEqual([data.person.length, data.task.length], [1, 40]);
  assert.equal((await task.scan.where(({ points }, { gte }) => gte(points, 30)).go({ pages: "all" })).data.length, 10);
  assert.deepEqual((await task.get(ids.map((id) => ({ id }))).go({ preserveBatchOrder: true })).data.map(({ id }) => id), ids);
});

test("transactions", async () => {
  await person.put({ id: "bob", team: "grey" }).go();
  const assign = () => work.transaction
    .write(({ person, task }) => [person.patch({ id: "bob" }).add({ tasks: 1 }).commit(), task.create({ id: "his", team: "grey" }).commit()]).go();
  assert.equal((await assign()).canceled, false);
  const again = await assign();
  assert.deepEqual([again.canceled, ...again.data.map(({ code }) => code)], [true, "None", "ConditionalCheckFailed"]);
  const { data } = await work.transaction.get(({ person, task }) => [person.get({ id: "bob" }).commit(), task.get({ id: "his" }).commit()]).go();
  assert.deepEqual([data[0].item.tasks, data[1].item.team], [1, "grey"]);
});
