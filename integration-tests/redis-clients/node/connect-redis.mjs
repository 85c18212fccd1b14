import assert from "node:assert/strict";
import { test } from "node:test";
import { RedisStore } from "connect-redis";
import express from "express";
import session from "express-session";
import { createClient } from "redis";
import { serve } from "./serve.mjs";

test("a cookie works until the logout", async (t) => {
  const client = await createClient({ url: process.env.REDIS_URL }).connect();
  t.after(() => client.close());
  const app = express();
  app.use(session({ store: new RedisStore({ client }), secret: "test", resave: false, saveUninitialized: false }));
  app.get("/", (request, answer) => answer.send(request.session.name ?? "nobody"));
  app.get("/login", (request, answer) => {
    request.session.name = "alice";
    answer.send("welcome");
  });
  app.get("/logout", (request, answer, next) => request.session.destroy((error) => (error ? next(error) : answer.send("bye"))));
  const address = await serve(t, app);

  const login = await fetch(`${address}/login`);
  // The session is saved when the body has ended.
  assert.equal(await login.text(), "welcome");
  const cookie = login.headers.getSetCookie()[0].split(";")[0];
  const visit = async (path) => (await fetch(address + path, { headers: { cookie } })).text();
  assert.equal(await visit("/"), "alice");
  assert.equal(await visit("/logout"), "bye");
  assert.equal(await visit("/"), "nobody");
});
