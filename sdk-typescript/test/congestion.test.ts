import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { pauseMillis } from '../src/retry.js';
import { SendLimit } from '../src/transport/limit.js';
import { MAX_QUEUED } from '../src/transport/node.js';
import { bareAttempts, cluster, HOUR, skipPauses, stoppedClock, until, watched } from './fake-cluster.js';
import { rowsOf } from './vectors.js';

void test('the limit agrees with the vectors that all SDKs share', () => {
  let limit = new SendLimit();
  let roundTripMillis = 0;
  for (const row of rowsOf('limit-vectors.csv')) {
    const [event, millis, first, last, size, fits, keys] = row;
    if (event === 'new') {
      [limit, roundTripMillis] = [new SendLimit(), Number(millis)];
      continue;
    }
    limit.advance(Number(millis), roundTripMillis);
    if (event === 'fits') assert.equal(limit.fits(Number(size)), fits === '1', row.join());
    if (event === 'pinged') limit.pinged();
    if (event === 'released') limit.release();
    for (let number = Number(first || 1); number <= Number(last); number++) {
      if (event === 'sent') assert.equal(limit.sent(Number(keys || 1), Number(size)), number);
      else limit.answered(number, Number(keys || 1), Number(size), event === 'succeeded');
    }
  }
});

/** The first owner reports a backlog, and the client's clock moves only when the test says so. */
async function busy(context: TestContext) {
  const advance = stoppedClock(context);
  const started = await cluster(context);
  started.a.backlog = true;
  const gets = (count: number, options: { signal?: AbortSignal } = {}) => {
    const calls = Array.from({ length: count }, () => started.bucket('default').get('key', options));
    return Promise.allSettled(calls);
  };
  /** Lets ticks pass until the full stream has had a pong, which comes after all that was sent before. */
  const drain = () => started.pass(110);
  return { ...started, advance, gets, drain };
}

void test('the backlog of a busy node waits in the client', async (context) => {
  const { a, gets, pass, received } = await busy(context);
  const answer = a.hold();
  const calls = gets(200);
  await pass(400);
  assert.deepEqual([received(), a.pings], [[64, 0, 0], 1 + 4]);
  answer();
  assert.ok((await calls).every(({ status }) => status === 'fulfilled'));
  assert.deepEqual(received(), [200, 0, 0]);
});

void test('large requests wait for the limit of bytes', async (context) => {
  const { a, bucket, drain, received } = await busy(context);
  a.hold();
  for (const key of 'abcde') watched(bucket('profiles').put(key, 'v'.repeat(30_000)));
  await drain();
  assert.deepEqual(received(), [2, 0, 0]);
});

void test('the limit grows with successes and not with refusals', async (context) => {
  const { a, gets, drain } = await busy(context);
  await gets(150);
  a.plan = Array<string>(100).fill('KEY_TOO_LARGE');
  await gets(100);
  a.hold();
  void gets(400);
  await drain();
  assert.equal(a.operations.length - 250, 150);
});

void test('an abandoned attempt counts until its answer', async (context) => {
  const { a, bucket, gets, drain, received } = await busy(context);
  const answer = a.hold();
  const controllers = Array.from({ length: 64 }, () => new AbortController());
  for (const { signal } of controllers) void gets(1, { signal });
  await until(() => a.operations.length === 64);
  for (const controller of controllers) controller.abort();
  const get = bucket('default').get('key');
  await drain();
  assert.deepEqual(received(), [64, 0, 0]);
  answer();
  await get;
});

void test('calls that wait for a locked key hold up no others', async (context) => {
  const { a, gets, first, received } = await busy(context);
  a.backlog = false;
  a.hold();
  void gets(1000);
  const stream = first['active']!;
  const isStuck = () => a.pings > 100 || (first['unsentCount'] > 0 && !stream.writing && !stream.lag.pinging);
  await until(() => a.operations.length === 1000 || isStuck());
  assert.deepEqual([received(), a.pings], [[1000, 0, 0], 1 + 15]);
});

void test('leases and pages wait for no backlog', async (context) => {
  const { a, bucket, gets, drain } = await busy(context);
  a.hold();
  void gets(200);
  await drain();
  watched(bucket('names').lease('lease', HOUR));
  watched(bucket('default').scan().next());
  await drain();
  assert.deepEqual([a.writes.length, a.scans, a.operations.length], [1, 1, 65]);
});

for (const [usedMillis, words, key] of [
  [HOUR / 2, 'oldest call goes first until it', 'key'],
  [HOUR / 2 + 1, 'newest call goes first once the oldest', 'new'],
] as const) {
  void test(`the ${words} has used half of its time`, async (context) => {
    const { a, bucket, advance, gets, drain } = await busy(context);
    const answer = a.hold();
    const old = gets(200);
    await drain();
    advance(usedMillis);
    const get = bucket('default').get('new');
    answer();
    await Promise.all([old, get]);
    assert.equal(String(a.operations[64]?.get?.key), key);
  });
}

void test('a write that has only waited for the limit has a known outcome', async (context) => {
  const { a, bucket, gets, drain } = await busy(context);
  const answer = a.hold();
  const calls = gets(64);
  const controller = new AbortController();
  const put = bucket('default').put('key', 'value', { signal: controller.signal });
  await drain();
  controller.abort();
  await assert.rejects(put, { reason: 'INTERRUPTED', outcomeUnknown: false });
  answer();
  await calls;
  assert.equal(a.writes.length, 0);
});

void test('a call that waits for the limit leaves a late node for free', async (context) => {
  const { a, session, bucket, pass, received } = await busy(context);
  a.freeze();
  for (let call = 0; call < 200; call++) watched(bucket('views').increment('key'));
  await pass(40);
  assert.deepEqual([received(), session.counters.retries], [[64, 136, 0], 0]);
});

void test('the calls that wait for one node are bounded, and those that have ended do not count', async (context) => {
  const { session, first } = await cluster(context);
  const attempts = bareAttempts(MAX_QUEUED + 2, { needsProof: false });
  for (const attempt of attempts.slice(2)) first.send(attempt);
  first.release(attempts[1000]!);
  first.send(attempts[0]!);
  assert.equal(session.counters.queueFull, 0);
  first.send(attempts[1]!);
  assert.deepEqual([MAX_QUEUED, session.counters.queueFull], [65_536, 1]);
  session.close();
});

void test('an overdue get is repeated only when its node has no backlog', async (context) => {
  const { a, bucket, pass, received } = await busy(context);
  a.hold();
  const get = bucket('default').get('key');
  await pass(2000);
  assert.deepEqual(received(), [1, 0, 0]);
  a.backlog = false;
  await pass(110);
  assert.deepEqual(received(), [1, 1, 0]);
  await get;
});

void test('an overdue get causes a ping on a stream that is never quiet', async (context) => {
  const { a, bucket, pass, first, received } = await cluster(context);
  a.hold();
  const get = bucket('default').get('key');
  const chatter = async (millis: number) => {
    for (let passed = 0; passed < millis; passed += 5) {
      await pass(5);
      a.announce(undefined);
      await until(() => first['active']!.lag['quietMillis'] === 0);
    }
  };
  await chatter(500);
  assert.deepEqual([a.pings, received()], [1, [1, 0, 0]]);
  await chatter(20);
  assert.deepEqual([a.pings, received()], [2, [1, 1, 0]]);
  await get;
});

void test('a get is not hedged when the whole line stalls after a large answer', async (context) => {
  const { a, b, c, bucket, pass, session } = await cluster(context);
  a.siblings = [{ value: Buffer.from(JSON.stringify('v'.repeat(300_000))) }];
  await pass(150);
  await bucket('default').get('key');
  for (const node of [a, b, c]) node.freeze();
  const get = bucket('default').get('key');
  await pass(150);
  assert.equal(session.counters.retries, 0);
  for (const node of [a, b, c]) node.thaw();
  await get;
});

void test('a pause before a retry lasts up to twice its length', async (context) => {
  const { a, b, bucket } = await cluster(context);
  const pauses = skipPauses(context);
  context.mock.method(Math, 'random', () => 0.75);
  a.plan = ['OVERLOADED'];
  b.plan = ['OVERLOADED'];
  a.retryAfterMillis = 200;
  await bucket('default').get('key');
  assert.deepEqual(pauses, [350, 35]);
});

void test('a pause leaves half of the spare time for the attempt', () => {
  assert.equal(pauseMillis(200, { draw: 1, excessMillis: 0, millisLeft: 300 }), 250);
  assert.equal(pauseMillis(10, { draw: 0, excessMillis: 3000, millisLeft: 1010 }), 500);
  assert.equal(pauseMillis(0, { draw: 1, excessMillis: 3000, millisLeft: -10 }), 0);
});
