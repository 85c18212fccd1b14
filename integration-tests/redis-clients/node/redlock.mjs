import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import Redis from "ioredis";
import Redlock from "redlock";

test("a lock on one resource has one holder", async (t) => {
  const client = new Redis(process.env.REDIS_URL);
  t.after(() => client.quit());
  const redlock = new Redlock([client], { retryCount: 0 });
  const resource = randomUUID();

  const lock = await redlock.lock(resource, 600_000);
  await assert.rejects(async () => redlock.lock(resource, 600_000), Redlock.LockError);
  const extended = await lock.extend(3_600_000);
  assert.ok((await client.pttl(resource)) > 3_000_000);
  await extended.unlock();
  await redlock.lock(resource, 600_000);
});

test("a lock on several resources takes all of them or none", async (t) => {
  const client = new Redis(process.env.REDIS_URL);
  t.after(() => client.quit());
  const redlock = new Redlock([client], { retryCount: 0 });
  const [first, second, third] = [randomUUID(), randomUUID(), randomUUID()];

  const lock = await redlock.lock([first, second], 600_000);
  await assert.rejects(async () => redlock.lock([third, second], 600_000), Redlock.LockError);
  assert.equal(await client.exists(first, second, third), 2);
  await lock.unlock();
  await redlock.lock([third, second], 600_000);
});
