import assert from 'node:assert/strict';
import { type EventEmitter, once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { TICK_MILLIS } from '../src/transport/ticker.js';
import { transferMillis } from '../src/windows.js';
import { cluster, skipPauses, stoppedClock, until, watched } from './fake-cluster.js';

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
  return { ...started, sent, windows };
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

void test('a repetition tells the time since the first attempt that may have been applied', async (context) => {
  const { a, b, bucket, sent } = await withTimes(context);
  const now = Math.ceil(performance.now());
  context.mock.method(performance, 'now', () => now + 3 * a.operations.length + 5.5 * b.operations.length);
  a.plan = [`OVERLOADED@${2 * NOW}`];
  b.plan = [`QUORUM_NOT_MET@${3 * NOW}`];
  await bucket('profiles').put('key', 'v');
  assert.deepEqual(
    sent().map((options) => options?.callAgeMillis ?? 0),
    [0, 0, 6],
  );
});

void test('after a hedge the numbers keep rising, and the age counts from the open attempt', async (context) => {
  const { a, b, bucket, pass, sent } = await withTimes(context);
  a.freeze();
  b.plan = ['NOT_ENOUGH_REPLICAS_ALIVE'];
  const write = bucket('profiles').put('key', 'v');
  await pass(700);
  await write;
  assert.deepEqual(
    sent().map((options) => [options?.attempt, (options?.callAgeMillis ?? 0) > 0]),
    [
      [1, false],
      [2, true],
      [3, true],
    ],
  );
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

void test('a window covers the round trip and the transfer of its message', async (context) => {
  const { a, session, bucket, pass, first } = await cluster(context, { connected: false });
  a.times = { timeMillis: 1, leadMillis: NOW - 1 };
  a.once('ping', () => a.freeze());
  stoppedClock(context);
  await session.fetchRing(session.deadlineAfter(), undefined, first);
  await until(() => a.frozen);
  await pass(600);
  a.thaw();
  await pass(0);
  await Promise.all([...'abc'].map((key) => bucket('profiles').put(key, 'v'.repeat(10_000))));
  assert.deepEqual(
    a.writes.map(({ options }) => options.window?.untilMillis),
    Array(3).fill(NOW + 500 + 600 + 30),
  );
});

void test('a large message shares the line with the other requests', async (context) => {
  const { bucket, windows } = await withTimes(context);
  const put = (key: string) => bucket('profiles').put(key, 'v'.repeat(100_000));
  await Promise.all([...'ab'].map(put));
  await put('c');
  assert.deepEqual([windows()[0]?.[1], windows()[2]?.[1]], [NOW + 500 + 200, NOW + 500 + 100]);
});

void test('a transfer counts at most once for each node, and up to four seconds', () => {
  assert.equal(transferMillis(60_000, 10_000_000, 3), 60);
  assert.equal(transferMillis(100_000, 10_000_000, 3), 300);
  assert.equal(transferMillis(1_000_000, 10_000_000, 5), 4000);
});

void test('after a lost connection a repetition waits until a node would wait for its window', async (context) => {
  const { a, bucket } = await withTimes(context);
  const advance = stoppedClock(context);
  const pauses = skipPauses(context);
  a.hold();
  const put = bucket('profiles').put('key', 'v'.repeat(1_000_000));
  const [stream] = (await once(a, 'batch')) as [EventEmitter];
  advance(100);
  stream.emit('error', new Error('broken'));
  await put;
  assert.deepEqual(pauses, [400]);
});

for (const state of ['prompt', 'frozen']) {
  void test(`a large write at a ${state} node gets one more attempt when its window is over`, async (context) => {
    const { a, b, c, session, bucket, pass } = await withTimes(context);
    for (const owner of [a, b, c]) owner.hold();
    watched(bucket('profiles').put('key', 'v'.repeat(200_000)));
    await until(() => a.writes.length === 1);
    if (state === 'frozen') a.freeze();
    await pass(700);
    assert.equal(session.counters.retries, 0);
    await pass(state === 'frozen' ? TICK_MILLIS : 3 * TICK_MILLIS);
    assert.equal(session.counters.retries, 1);
    await pass(2000);
    assert.equal(session.counters.retries, 1);
  });
}

void test('other types get no window', async (context) => {
  const { bucket, windows } = await withTimes(context);
  await bucket('default').put('key', 'v');
  assert.deepEqual(windows(), [undefined]);
});
