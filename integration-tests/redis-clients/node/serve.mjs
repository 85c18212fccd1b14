import { once } from "node:events";

/**
 * Serves an application on a free port until the test ends, and returns its address.
 * @param {import("node:test").TestContext} t
 * @param {import("express").Express} app
 * @returns {Promise<string>}
 */
export async function serve(t, app) {
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  return `http://127.0.0.1:${server.address().port}`;
}
