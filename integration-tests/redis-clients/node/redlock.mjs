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
