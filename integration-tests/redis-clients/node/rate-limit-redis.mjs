import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import express from "express";
import { rateLimit } from "express-rate-limit";
import { RedisStore } from "rate-limit-redis";
import { createClient } from "redis";
import { serve } from "./serve.mjs";

test("the fourth request is refused", async (t) => {
  const client = await createClient({ url: process.env.REDIS_URL }).connect();
  t.after(() => client.close());
  const store = new RedisStore({ prefix: randomUUID(), sendCommand: (...words) => client.sendCommand(words) });
  const app = express();
  app.use(rateLimit({ windowMs: 3_600_000, limit: 3, store }));
  app.get("/", (_, answer) => answer.send("welcome"));
  const address = await serve(t, app);

  const answers = [];
  while (answers.length < 4) answers.push(await fetch(address));
  assert.deepEqual(answers.map((answer) => answer.status), [200, 200, 200, 429]);
  assert.ok(Number(answers[3].headers.get("retry-after")) > 3000);
});
