import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { CallEvent } from '../src/index.js';
import { connected, FakeNode } from './fake-node.js';

void test('the listener runs in the context of each caller, before its call returns', async (context) => {
  const caller = new AsyncLocalStorage<string>();
  const heard: string[] = [];
  const listener = ({ operation }: CallEvent) => heard.push(`${caller.getStore()} ${operation}`);
  const { bucket } = await connected(context, { listener });
  await Promise.all(['a', 'b'].map((name) => caller.run(name, () => bucket.update('key', () => name))));
  assert.deepEqual(heard, ['a get', 'a put', 'b get', 'b put']);
});

void test('the listener hears a write that ends while it waits for an earlier one', async (context) => {
  const heard: unknown[] = [];
  const listener = ({ operation, attempts, error }: CallEvent) => heard.push([operation, attempts, error?.reason]);
  const { bucket } = await connected(context, { listener });
  await Promise.allSettled([bucket.put('key', 1), bucket.delete('key', { signal: AbortSignal.abort() })]);
  assert.deepEqual(heard, [
    ['delete', 0, 'INTERRUPTED'],
    ['put', 1, undefined],
  ]);
});

void test('a listener that throws or rejects is reported once, and fails no call', async (context) => {
  const warn = context.mock.method(process, 'emitWarning', () => {});
  for (const listener of [() => assert.fail('thrown'), () => Promise.reject(new Error('rejected'))]) {
    const { bucket } = await connected(context, { listener });
    assert.equal(await bucket.update('key', () => 1), 1);
  }
  assert.equal(warn.mock.callCount(), 2);
});

void test('the OpenTelemetry example gives its spans their parent', async (context) => {
  const seed = process.env.QUORATE_TEST_SEED || (await new FakeNode().listen(context));
  const env = { ...process.env, FORCE_COLOR: '0' };
  const { stdout } = await promisify(execFile)(process.execPath, ['dist/examples/opentelemetry.mjs', seed], { env });
  const all = (pattern: RegExp) => [...stdout.matchAll(pattern)].map((match) => match[1]);

  assert.deepEqual(all(/^ {2}name: '(.*)'/gm), ['get default', 'put default', 'checkout']);
  const checkoutId = all(/^ {2}id: '(.*)'/gm).at(-1);
  assert.deepEqual(all(/parentSpanContext: {[^}]*spanId: '(\w+)'/g), [checkoutId, checkoutId]);
});
