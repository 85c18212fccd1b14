import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { cluster, until, watched } from './fake-cluster.js';

/** The nodes' timestamps stand here, far ahead of their time, so that the windows do not depend on the moment. */
const NOW = 10_000_000;

async function withTimes(context: TestContext) {
  const started = await cluster(context);
  const owners = [started.a, started.b, started.c];
  for (const owner of owners) owner.times = { timeMillis: 1, leadMillis: NOW - 1 };
  await started.bucket('default').get('key');
  started.a.operations.length = 0;
  const sent = () =>
    owners.flatMap(({ operations }) => operations.map((each) => (each.put ?? each.delete ?? each.updateSet)?.options));
  const windows = () =>
    sent().map((options) => options?.window && [options.window.afterMillis ?? 0, options.window.untilMillis]);
  return { ...started, windows };
}

void test('a repeated write comes after the open attempt, whose success no longer counts', async (context) => {
  const { a, b, bucket, pass, windows } = await withTimes(context);
  a.freeze();
  const answer = b.hold();
  const write = watched(bucket('profiles').delete('key'));
  await pass(700);
  await until(() => b.operations.length === 1);
  a.thaw();
  await pass(10);
  assert.equal(write.ended, false);

  answer();
  await write.call;
  assert.deepEqual(windows(), [
    [0, NOW + 500],
    [NOW + 500, NOW + 1000],
  ]);
});

void test('a hedge that hangs is repeated with a later window', async (context) => {
  const { a, b, bucket, pass, windows } = await withTimes(context);
  a.freeze();
  b.hold();
  const write = bucket('profiles').put('key', 'v');
  await pass(700);
  await until(() => b.operations.length === 1);
  b.freeze();
  a.thaw();
  await pass(1500);
  await write;
  assert.ok(windows().some((window) => window?.[0] === NOW + 1000));
});

void test('a missed window is repeated for free with a longer one', async (context) => {
  const { a, b, session, bucket, windows } = await withTimes(context);
  const now = performance.now();
  context.mock.method(performance, 'now', () => now);
  a.plan = [`OVERLOADED@${2 * NOW}`];
  b.plan = [`QUORUM_NOT_MET@${3 * NOW}`];
  await bucket('profiles').put('key', 'v');
  assert.deepEqual(windows(), [
    [0, NOW + 500],
    [0, 2 * NOW + 1000],
    [2 * NOW + 1000, 3 * NOW + 2000],
  ]);
  assert.equal(session.counters.retries, 0);
});

for (const [write, words] of [
  ['add', 'add to'],
  ['remove', 'remove from'],
  ['delete', 'delete'],
] as const) {
  void test(`each attempt to ${words} a set has a window`, async (context) => {
    const { a, b, bucket, windows } = await withTimes(context);
    const now = performance.now();
    context.mock.method(performance, 'now', () => now);
    a.plan = [`OVERLOADED@${2 * NOW}`];
    b.plan = [`QUORUM_NOT_MET@${3 * NOW}`];
    await (write === 'delete' ? bucket('carts').delete('key') : bucket('carts')[write]('key', ['book']));
    assert.deepEqual(windows(), [
      [0, NOW + 500],
      [0, 2 * NOW + 1000],
      [2 * NOW + 1000, 3 * NOW + 2000],
    ]);
  });
}

void test('other types and earlier nodes get no window', async (context) => {
  const { a, bucket, windows } = await withTimes(context);
  a.times = {};
  await bucket('default').put('key', 'v');
  await bucket('profiles').put('key', 'v');
  await bucket('carts').add('key', ['book']);
  assert.deepEqual(windows(), [undefined, undefined, undefined]);
});
