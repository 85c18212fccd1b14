import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import Redis from "ioredis";
import { RateLimiterRedis, RateLimiterRes } from "rate-limiter-flexible";

test("of twenty calls at once, five are admitted", async (t) => {
  const storeClient = new Redis(process.env.REDIS_URL);
  t.after(() => storeClient.quit());
  const limiter = new RateLimiterRedis({ storeClient, keyPrefix: randomUUID(), points: 5, duration: 3600 });

  const calls = await Promise.allSettled(Array.from({ length: 20 }, () => limiter.consume("alice")));
  const refusals = calls.filter((call) => call.status === "rejected").map((call) => call.reason);
  assert.equal(refusals.length, 15);
  for (const refusal of refusals) assert.ok(refusal instanceof RateLimiterRes && refusal.msBeforeNext > 3_000_000, refusal);

  assert.equal((await limiter.get("alice")).consumedPoints, 20);
  assert.equal(await limiter.delete("alice"), true);
  assert.equal((await limiter.consume("alice")).remainingPoints, 4);
});
