import assert from 'node:assert/strict';
import { type EventEmitter, once } from 'node:events';
import { test } from 'node:test';
import type { Bucket } from '../src/bucket.js';
import { latest, text } from '../src/index.js';
import { cluster, until, watched } from './fake-cluster.js';
import { UNAPPLIED } from './fake-node.js';

/** A ping goes out after 10 ms, and its node is late 20 ms after that. Each time takes one more tick to pass. */
const DETECTION_MILLIS = 40;
const IF_CURRENT = { context: Buffer.from('read') };

void test('a read at a late node is hedged once, from the budget', async (context) => {
  const { a, b, session, bucket, pass, received } = await cluster(context);
  await bucket('default').get('key');
  a.freeze();
  const answer = b.hold();
  const get = watched(bucket('default').get('key'));
  await pass(DETECTION_MILLIS - 5);
  assert.equal(session.counters.retries, 0);
  await pass(5);
  await until(() => b.operations.length === 1);
  await pass(1000);
  assert.deepEqual([received(), session.counters.retries, get.ended], [[2, 1, 0], 1, false]);

  a.thaw();
  await get.call;
  answer();
});

void test('a hedge at a second frozen node is given up for the third owner', async (context) => {
  const { a, b, session, bucket, pass, received } = await cluster(context);
  a.freeze();
  b.hold();
  const get = bucket('default').get('key');
  await pass(DETECTION_MILLIS);
  await until(() => b.operations.length === 1);
  b.freeze();
  await pass(500);
  assert.equal(session.counters.retries, 1);
  await pass(150);
  assert.deepEqual([received(), session.counters.retries], [[1, 1, 1], 2]);
  await get;
});

const STUCK: [first: string, early: boolean, third: string, attempts: number[], succeeds: boolean][] = [
  ['PRECONDITION_FAILED', false, '', [3], true],
  ['QUORUM_NOT_MET', true, '', [3], true],
  ['', false, 'PRECONDITION_FAILED', [3], true],
  ['PRECONDITION_FAILED', false, 'PRECONDITION_FAILED', [3], false],
  [UNAPPLIED, false, UNAPPLIED, [3], false],
  ['PRECONDITION_FAILED', true, '', [], true],
];
for (const [first, early, third, attempts, succeeds] of STUCK) {
  const answers = `${early ? 'an early' : 'a late'} ${first || 'success'} and a third owner's ${third || 'success'}`;
  void test(`a write with a stuck hedge, ${answers} ${succeeds ? 'succeeds' : 'stays unknown'}`, async (context) => {
    const { a, b, c, bucket, pass } = await cluster(context);
    a.freeze();
    a.plan = [first];
    c.plan = [third];
    const answer = b.hold();
    const put = watched(bucket('names').put('key', 'value', IF_CURRENT));
    await pass(DETECTION_MILLIS);
    await until(() => b.operations.length === 1);
    b.freeze();
    if (early) a.thaw();
    await pass(650);
    const atThird = c.operations.map((operation) => operation.put?.options.attempt);
    assert.deepEqual(atThird, attempts);

    if (!early) a.thaw();
    b.thaw();
    answer();
    await (succeeds ? put.call : assert.rejects(put.call, { reason: 'DEADLINE', outcomeUnknown: true }));
  });
}

void test('a read is hedged when its node announces the share 0', async (context) => {
  const { a, bucket, pass, first, received } = await cluster(context);
  a.hold();
  const get = bucket('default').get('key');
  await pass(5);
  a.announce(0);
  await until(() => first.share === 0);
  await pass(10);
  await get;
  assert.deepEqual(received(), [1, 1, 0]);
});

void test('a latest value stays for 500 ms at a node that announces the share 0', async (context) => {
  const { a, session, bucket, pass, first, received } = await cluster(context);
  a.hold();
  const put = bucket('profiles').put('key', 'value');
  await pass(5);
  a.announce(0);
  await until(() => first.share === 0);
  await pass(400);
  assert.equal(session.counters.retries, 0);
  await pass(250);
  await put;
  assert.deepEqual(received(), [1, 1, 0]);
});

void test('a read is hedged after 500 ms at a node that answers pings', async (context) => {
  const { a, session, bucket, pass, first } = await cluster(context);
  const answer = a.hold();
  const get = bucket('default').get('key');
  const put = bucket('names').put('key', 'value', IF_CURRENT);
  await pass(300);
  a.announce(undefined);
  await until(() => first['active']!.lag['quietMillis'] === 0);
  await pass(200);
  assert.equal(session.counters.retries, 0);
  await pass(200);
  assert.deepEqual([first.ailing, session.counters.retries], [false, 1]);
  await get;
  answer();
  await put;
});

void test('no call leaves a node that is only late without budget', async (context) => {
  const { a, session, bucket, pass } = await cluster(context);
  while (session.budget.available) session.budget.spend();
  a.freeze();
  const get = watched(bucket('default').get('key'));
  await pass(500);
  assert.deepEqual([get.ended, session.counters.retries], [false, 0]);
});

void test('reads survive a lost connection after hedges have used up the budget', async (context) => {
  const { a, b, session, bucket, pass, received } = await cluster(context);
  for (let spent = 0; spent < 97; spent++) session.budget.spend();
  b.siblings = [{ value: Buffer.from('value') }];
  a.freeze();
  const batch = once(a, 'batch') as Promise<[EventEmitter]>;
  const gets = Array.from({ length: 5 }, (_, number) => watched(bucket('default').get(`key${number}`)));
  const [stream] = await batch;
  await pass(DETECTION_MILLIS);
  await until(() => a.operations.length === 5 && gets.filter(({ ended }) => ended).length === 3);
  assert.deepEqual([received(), session.budget.available], [[5, 3, 0], false]);

  stream.emit('error', new Error('the node has died'));
  assert.deepEqual(await Promise.all(gets.map(({ call }) => call)), Array(5).fill('value'));
});

for (const reason of ['NODE_STARTING', 'OVERLOADED']) {
  void test(`a hedge that is refused with ${reason} goes on to the next owner`, async (context) => {
    const { a, b, bucket, pass, received } = await cluster(context);
    a.freeze();
    b.plan = [reason];
    const get = bucket('default').get('key');
    await pass(DETECTION_MILLIS);
    await get;
    assert.deepEqual(received(), [1, 1, 1]);
  });
}

void test('a compare-and-set is hedged as attempt 2 of the same request', async (context) => {
  const { a, b, bucket, pass } = await cluster(context);
  a.freeze();
  const put = bucket('names').put('key', 'value', IF_CURRENT);
  await pass(DETECTION_MILLIS);
  await put;
  const callAgeMillis = b.writes[0]?.options.callAgeMillis;
  assert.ok(callAgeMillis);
  assert.deepEqual(b.writes[0]?.options, { ...a.writes[0]?.options, attempt: 2, callAgeMillis });
});

void test("the hedge's refusal is not believed while the first attempt is open", async (context) => {
  const { a, b, bucket, pass } = await cluster(context);
  a.freeze();
  b.plan = ['PRECONDITION_FAILED'];
  const put = watched(bucket('names').put('key', 'value', IF_CURRENT));
  await pass(1000);
  assert.deepEqual([b.operations.length, put.ended], [1, false]);
  a.thaw();
  await put.call;
});

const FAILURES: [first: string, hedge: string, outcomeUnknown: boolean][] = [
  ['PRECONDITION_FAILED', 'PRECONDITION_FAILED', false],
  ['PRECONDITION_FAILED', 'OUTCOME_UNKNOWN', true],
  ['OUTCOME_UNKNOWN', 'PRECONDITION_FAILED', true],
  ['PRECONDITION_FAILED', UNAPPLIED, false],
  [UNAPPLIED, 'PRECONDITION_FAILED', false],
  ['OUTCOME_UNKNOWN', UNAPPLIED, true],
  [UNAPPLIED, 'OUTCOME_UNKNOWN', true],
];
for (const [first, hedge, outcomeUnknown] of FAILURES) {
  void test(`${first} after the hedge's ${hedge} leaves the outcome ${outcomeUnknown ? 'open' : 'known'}`, async (context) => {
    const { a, b, bucket, pass } = await cluster(context);
    a.freeze();
    a.plan = [first];
    b.plan = [hedge];
    const put = bucket('names').put('key', 'value', IF_CURRENT);
    await pass(DETECTION_MILLIS);
    a.thaw();
    await assert.rejects(put, { outcomeUnknown, reason: outcomeUnknown ? 'OUTCOME_UNKNOWN' : 'PRECONDITION_FAILED' });
    assert.equal(b.operations.length, 1);
  });
}

void test('a write goes on once as a new request if both attempts stay unapplied', async (context) => {
  const { a, b, c, bucket, pass } = await cluster(context);
  a.freeze();
  for (const node of [a, b, c]) node.plan = [UNAPPLIED, UNAPPLIED];
  const put = bucket('names').put('key', 'value', IF_CURRENT);
  await pass(DETECTION_MILLIS);
  a.thaw();
  await assert.rejects(put, { outcomeUnknown: true });
  const sent = [a, b, c].flatMap((node) => node.operations).map((operation) => operation.put?.options);
  assert.deepEqual(sent.map((options) => options?.attempt).sort(), [1, 1, 2]);
  assert.equal(new Set(sent.map((options) => String(options?.requestId))).size, 2);
});

void test('a first attempt that fails waits for its hedge', async (context) => {
  const { a, b, bucket, pass, first, received } = await cluster(context);
  let stream!: EventEmitter;
  a.once('batch', (given: EventEmitter) => (stream = given));
  a.freeze();
  const answer = b.hold();
  const put = bucket('names').put('key', 'value', IF_CURRENT);
  await pass(DETECTION_MILLIS);
  stream.emit('error', new Error('broken'));
  await until(() => first['waiting'].size === 0);
  answer();
  await put;
  assert.deepEqual(received(), [1, 1, 0]);
});

void test('a signal ends both attempts, with an unknown outcome', async (context) => {
  const { a, b, bucket, pass } = await cluster(context);
  const controller = new AbortController();
  a.freeze();
  b.hold();
  const put = bucket('names').put('key', 'value', { ...IF_CURRENT, signal: controller.signal });
  await pass(DETECTION_MILLIS);
  controller.abort();
  await assert.rejects(put, { reason: 'INTERRUPTED', outcomeUnknown: true });
});

type Write = (bucket: Bucket<string>) => Promise<unknown>;
const NEVER_REPEATED: [string, string, Write][] = [
  ['a put of siblings', 'default', (notes) => notes.put('key', 'value', IF_CURRENT)],
  ['an update of siblings', 'default', (notes) => notes.update('key', () => 'value')],
  ['an increment of a counter', 'views', (views) => views.increment('key')],
  ['a plain linearizable put', 'names', (names) => names.put('key', 'value')],
  ['a linearizable put with a carried context', 'names', (names) => names.put('written', 'value')],
  ['a linearizable put with ifAbsent', 'names', (names) => names.put('key', 'v', { ...IF_CURRENT, ifAbsent: true })],
  ['a linearizable increment', 'names', (names) => names.increment('key')],
  ['a linearizable update of an absent key', 'names', (names) => names.update('key', () => 'value')],
];
for (const [name, bucketName, write] of NEVER_REPEATED) {
  void test(`${name} waits for its frozen node`, async (context) => {
    const { a, session, bucket, pass, first } = await cluster(context);
    await bucket('names').put('written', 'before');
    a.on('batch', () => 'get' in a.operations.at(-1)! || a.freeze());
    const call = write(bucket(bucketName, { ...text, resolve: latest }));
    await until(() => a.frozen);
    await pass(1000);
    assert.deepEqual([first.responsive, session.counters.retries], [false, 0]);
    a.thaw();
    await call;
  });
}

const REPEATED_LATE: [string, string, Write][] = [
  ['a latest value', 'profiles', (profiles) => profiles.put('key', 'value')],
  ['an add to a set', 'carts', (carts) => carts.add('key', ['book'])],
];
for (const [name, bucketName, write] of REPEATED_LATE) {
  void test(`${name} goes to another node only after 500 ms`, async (context) => {
    const { a, b, session, bucket, pass } = await cluster(context);
    a.on('batch', () => 'get' in a.operations.at(-1)! || a.freeze());
    const call = write(bucket(bucketName));
    await until(() => a.frozen);
    await pass(500);
    assert.equal(session.counters.retries, 0);
    await pass(150);
    await call;
    assert.equal(b.operations.filter((operation) => !('get' in operation)).length, 1);
  });
}

void test('a lease is renewed although its first owner freezes', async (context) => {
  const { a, b, bucket, pass } = await cluster(context);
  const lease = await bucket('names').lease('key', 600_000);
  a.freeze();
  const renewal = lease.renew();
  await pass(DETECTION_MILLIS);
  await renewal;
  assert.deepEqual([lease.held, b.writes[0]?.options.attempt], [true, 2]);
});
