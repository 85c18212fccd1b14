import assert from "node:assert/strict";
import { test } from "node:test";
import KeyvRedis from "@keyv/redis";
import Keyv from "keyv";

test("values, bulk calls, the iterator and clear", async (t) => {
  const keyv = new Keyv(new KeyvRedis(process.env.REDIS_URL, { throwOnErrors: true }), { namespace: "shop", throwOnErrors: true });
  t.after(() => keyv.disconnect());
  await keyv.clear();

  await keyv.set("cart", { book: 2 }, 3_600_000);
  assert.deepEqual(await keyv.get("cart"), { book: 2 });
  await keyv.setMany([{ key: "a", value: 1 }, { key: "b", value: 2 }, { key: "c", value: 3 }]);
  assert.deepEqual(await keyv.get(["a", "b", "absent"]), [1, 2, undefined]);
  assert.deepEqual(await keyv.delete(["a", "b"]), [true, true]);

  const keys = [];
  for await (const [key] of keyv.iterator()) keys.push(key);
  assert.deepEqual(keys.sort(), ["c", "cart"]);
  await keyv.clear();
  assert.equal(await keyv.has("cart"), false);
});
