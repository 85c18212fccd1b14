import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test, type TestContext } from 'node:test';
import { Client, json } from '../src/index.js';

/** Returns a bucket whose only seed accepts a connection, and then runs the function in place of any answer. */
async function silent(context: TestContext, connected: (client: Client) => void) {
  const server = createServer((socket) => {
    context.after(() => socket.destroy());
    connected(client);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = new Client(`127.0.0.1:${(server.address() as AddressInfo).port}`, { timeout: 60_000 });
  context.after(() => {
    client.close();
    server.close();
  });
  return client.bucket('default', json());
}

const failure = (reason: string) => ({ reason, key: 'key', outcomeUnknown: false });

void test('a signal ends the call, also one that waits for an earlier write', async (context) => {
  const controller = new AbortController();
  const options = { signal: controller.signal };
  const bucket = await silent(context, () => controller.abort());
  await Promise.all([1, 2].map((value) => assert.rejects(bucket.put('key', value, options), failure('INTERRUPTED'))));
});

void test('a signal that was aborted before does not wait for an earlier write', async (context) => {
  const bucket = await silent(context, () => {});
  void bucket.put('key', 1).catch(() => {});
  await assert.rejects(bucket.put('key', 2, { signal: AbortSignal.abort() }), failure('INTERRUPTED'));
});

void test('the timeout ends the call', async (context) => {
  await assert.rejects((await silent(context, () => {})).put('key', 1, { timeout: 50 }), failure('DEADLINE'));
});

void test('closing ends the call', async (context) => {
  await assert.rejects((await silent(context, (client) => client.close())).put('key', 1), failure('CLIENT_CLOSED'));
});

void test('undefined is no value', async (context) => {
  await assert.rejects((await silent(context, () => {})).put('key', undefined), failure('CODEC_FAILED'));
});

void test('times must be numbers', async (context) => {
  const bucket = await silent(context, () => {});
  for (const options of [{ ttl: Infinity }, { timeout: NaN }])
    await assert.rejects(bucket.put('key', 1, options), RangeError);
});
