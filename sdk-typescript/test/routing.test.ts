import assert from 'node:assert/strict';
import { type EventEmitter } from 'node:events';
import { test } from 'node:test';
import { keyDraw } from '../src/order.js';
import { cluster, until } from './fake-cluster.js';

const KEYS = Array.from({ length: 100 }, (_, number) => `key${number}`);

void test('a node gets the reads and writes of the keys whose draw is below its share', async (context) => {
  const { a, bucket, first } = await cluster(context);
  for (const share of [0, 25, undefined]) {
    a.announce(share);
    // The only owner of this key answers after its announcement.
    await bucket('single').put('key', 'value');
    assert.equal(first.share, share ?? 100);
    a.operations.length = a.writes.length = 0;
    await bucket('default').getMany(KEYS);
    await bucket('names').putMany(KEYS.map((key) => [key, 'value']));
    const kept = KEYS.filter((key) => keyDraw(Buffer.from(key)) < (share ?? 100));
    assert.deepEqual(
      a.writes.map(({ key }) => String(key)),
      kept,
    );
    assert.equal(a.operations.length, 2 * kept.length);
  }
});

for (const reason of ['NOT_ENOUGH_REPLICAS_ALIVE', 'NODE_DRAINING', 'NODE_STARTING']) {
  void test(`after ${reason} the untried owners are asked without delay or budget`, async (context) => {
    const { a, b, c, session, bucket, received } = await cluster(context);
    for (const owner of [a, b]) Object.assign(owner, { plan: [reason], retryAfterMillis: 1e9 });
    while (session.budget.available) session.budget.spend();
    await bucket('default').put('key', 'value');
    assert.deepEqual([received(), c.writes[0]?.options.attempt, session.counters.retries], [[1, 1, 1], 1, 0]);
  });
}

void test('once all owners have refused, retries cost budget and are bounded', async (context) => {
  const { a, b, c, session, bucket, received } = await cluster(context);
  for (const owner of [a, b, c]) owner.plan = Array<string>(9).fill('NOT_ENOUGH_REPLICAS_ALIVE');
  await assert.rejects(bucket('default').put('key', 'value'), { outcomeUnknown: false });
  assert.deepEqual([received(), session.counters.retries], [[3, 2, 2], 4]);
});

void test('OVERLOADED keeps its delay, which closing the client cuts short', async (context) => {
  const { a, session, bucket, received } = await cluster(context);
  Object.assign(a, { plan: ['OVERLOADED'], retryAfterMillis: 1_000_000 });
  const get = bucket('default').get('key');
  await until(() => session.counters.retries === 1);
  session.close();
  await assert.rejects(get, { reason: 'CLIENT_CLOSED' });
  assert.deepEqual([received(), session.pausedCalls.size], [[1, 0, 0], 0]);
});

void test('another node stands in for an only owner that starts', async (context) => {
  const { a, bucket, received } = await cluster(context);
  a.plan = ['NODE_STARTING'];
  await bucket('single').put('key', 'value');
  assert.deepEqual(received(), [1, 1, 0]);
});

void test('a write that waits for a connection moves, without budget and as a first attempt', async (context) => {
  const { a, b, session, bucket, pass, received } = await cluster(context, { connected: false });
  a.freeze();
  const put = bucket('default').put('key', 'value');
  await pass(505);
  await put;
  a.thaw();
  await pass(0);
  assert.deepEqual([received(), b.writes[0]?.options.attempt, session.counters.retries], [[0, 1, 0], 1, 0]);
});

void test('a node whose connection broke is used again once it has greeted', async (context) => {
  const { a, bucket, first, received } = await cluster(context);
  a.hold();
  a.once('batch', (stream: EventEmitter) => stream.emit('error', new Error('broken')));
  await bucket('default').get('key');
  a.gate = Promise.resolve();
  const later = performance.now() + 1000;
  context.mock.method(performance, 'now', () => later);
  first.check();
  await until(() => first.responsive);
  await bucket('default').get('key');
  assert.deepEqual([received(), a.streams], [[2, 1, 0], 2]);
});
