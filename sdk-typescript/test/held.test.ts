import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Moment } from '../src/moment.js';
import { MAX_QUEUED } from '../src/transport/node.js';
import { bareAttempts, cluster, until, watched } from './fake-cluster.js';

/** The first owner has frozen, and its last answer is too old for a write that cannot be repeated. */
async function quiet(context: TestContext, settings: Parameters<typeof cluster>[1] = {}) {
  const started = await cluster(context, settings);
  await started.pass(1000);
  // A notice proves nothing.
  started.a.announce(99);
  await until(() => started.first.share === 99);
  started.a.freeze();
  return started;
}

for (const name of ['default', 'views', 'names', 'future', 'unlisted']) {
  void test(`a quiet client sends a frozen node no put in the bucket ${name}`, async (context) => {
    const heard: number[] = [];
    const { b, session, bucket, pass, received } = await quiet(context, {
      listener: (call) => heard.push(call.attempts),
    });
    const put = watched(bucket(name).put('key', 'value'));
    await pass(30);
    assert.deepEqual(received(), [0, 1, 0]);
    await put.call;
    assert.deepEqual([b.writes[0]?.options.attempt, heard, session.counters.retries], [1, [1], 0]);
  });
}

void test('held writes share a ping and keep their order, and other calls pass them', async (context) => {
  const { a, session, bucket, pass } = await quiet(context);
  const calls = Promise.all([
    ...[1, 2, 3].map((amount) => bucket('views').increment('key', amount)),
    bucket('default').get('key'),
    bucket('profiles').put('key', 'value'),
    bucket('carts').add('key', ['item']),
    bucket('names').put('key', 'value', { context: Buffer.from('read') }),
  ]);
  await pass(0);
  assert.equal(session.counters.writesHeld, 3);
  await until(() => a.operations.length === 4);
  a.thaw();
  await calls;
  assert.deepEqual([a.pings, a.operations.slice(4).map(({ increment }) => increment?.amount)], [2, [1, 2, 3]]);
});

void test('no write is held after 700 ms', async (context) => {
  const { session, bucket, pass } = await cluster(context);
  for (let write = 0; write < 3; write++) {
    await pass(700);
    await bucket('default').put('key', 'value');
  }
  assert.equal(session.counters.writesHeld, 0);
});

void test('an age goes by the clock that has advanced more', (context) => {
  let [monotonic, wall] = [0, 0];
  context.mock.method(performance, 'now', () => monotonic);
  context.mock.method(Date, 'now', () => wall);
  const moment = new Moment();
  wall = 2000;
  assert.equal(moment.ageMillis, 2000);
  [monotonic, wall] = [3000, -5000];
  assert.equal(moment.ageMillis, 3000);
});

for (const reason of ['DEADLINE', 'INTERRUPTED', 'CLIENT_CLOSED']) {
  void test(`a held write that ends with ${reason} has written nothing`, async (context) => {
    const { a, session, bucket, pass, received } = await quiet(context);
    const controller = new AbortController();
    const options = reason === 'DEADLINE' ? { timeout: 20 } : { signal: controller.signal };
    const put = watched(bucket('default').put('key', 'value', options));
    await pass(0);
    if (reason === 'CLIENT_CLOSED') session.close();
    else controller.abort();
    await assert.rejects(put.call, { reason, outcomeUnknown: false });
    a.thaw();
    await pass(50);
    assert.deepEqual(received(), [0, 0, 0]);
  });
}

void test('a put that leaves a held group is not sent', async (context) => {
  const { a, bucket, pass } = await cluster(context);
  const put = (value: string, signal?: AbortSignal) => watched(bucket('default').put('key', value, { signal })).call;
  await put('before');
  await pass(1005);
  a.freeze();
  const [early, late] = [new AbortController(), new AbortController()];
  const puts = [put('1', early.signal), put('2'), put('3'), put('4', late.signal)];
  early.abort();
  await pass(0);
  late.abort();
  await assert.rejects(puts[3]!, { reason: 'INTERRUPTED', outcomeUnknown: false });
  a.thaw();
  await Promise.all(puts.slice(1, 3));
  assert.equal(a.writes.map(({ value }) => value).join(), 'before,3');
});

void test('held writes are bounded', async (context) => {
  const { session, bucket, pass, first } = await quiet(context);
  const views = bucket('views');
  for (const attempt of bareAttempts(MAX_QUEUED, { needsProof: true })) first.send(attempt);
  await pass(0);
  watched(views.increment('key'));
  await pass(0);
  assert.deepEqual([session.counters.writesHeld, session.counters.queueFull], [MAX_QUEUED, 1]);
});

void test('answers that may have lain in the socket prove nothing', async (context) => {
  const { a, bucket, pass, first } = await cluster(context);
  a.freeze();
  await Promise.all([bucket('default').get('key'), pass(3100)]);
  a.thaw();
  await pass(0);
  const stream = first['active']!;
  assert.deepEqual([stream.idle, stream.proofAgeMillis], [true, 3300]);
});
