import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import RateLimiter from "async-ratelimiter";
import Redis from "ioredis";

test("of five calls, three are admitted", async (t) => {
  const db = new Redis(process.env.REDIS_URL);
  t.after(() => db.quit());
  const limiter = new RateLimiter({ db, namespace: randomUUID(), max: 3, duration: 3_600_000 });

  const limits = [];
  for (let call = 0; call < 5; call++) limits.push(await limiter.get({ id: "alice" }));
  assert.deepEqual(
    limits.map((limit) => limit.remaining),
    [3, 2, 1, 0, 0],
  );
  assert.equal(limits[4].reset, limits[0].reset);
  assert.equal((await limiter.get({ id: "bob", peek: true })).remaining, 3);
});
