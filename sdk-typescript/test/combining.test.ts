import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { test, type TestContext } from 'node:test';
import type { CallEvent, Options, QuorateError, Settings } from '../src/index.js';
import { cluster, HOUR, until } from './fake-cluster.js';

async function writing(context: TestContext, bucketName = 'default', settings: Settings = {}) {
  const { a, bucket } = await cluster(context, settings);
  const notes = bucket(bucketName);
  return {
    a,
    notes,
    put: (value: string, options?: Options) => notes.putWithResult('key', value, options),
    sent: () => a.operations.map(({ put }) => String(put?.value ?? 'other')),
    added: () => a.operations.map(({ updateSet }) => updateSet?.add?.join('') ?? 'removal'),
  };
}

/** Returns "OK" or the reason for each call, with a question mark for an unknown outcome. */
function outcomesOf(calls: Promise<unknown>[]): Promise<string[]> {
  const describe = ({ reason, outcomeUnknown }: QuorateError) => `${reason}${outcomeUnknown ? '?' : ''}`;
  return Promise.all(calls.map((call) => call.then(() => 'OK', describe)));
}

void test('of waiting puts only the last is sent, and the others return the context before them', async (context) => {
  const { a, put, sent } = await writing(context);
  const results = await Promise.all(['1', '2', '3', '4'].map((value) => put(value)));
  assert.deepEqual(
    results.map((result) => Buffer.from(result.context).toString()),
    ['after 1', 'after 1', 'after 1', 'after 4'],
  );
  await put('5');
  assert.deepEqual(sent(), ['1', '4', '5']);
  assert.deepEqual(
    a.writes.map((write) => write.context?.toString()),
    [undefined, 'after 1', 'after 4'],
  );
});

void test('no put is skipped before the client has a context', async (context) => {
  const { a, put, sent } = await writing(context);
  a.plan = ['STORAGE_FULL'];
  await outcomesOf(['1', '2', '3', '4'].map((value) => put(value)));
  assert.deepEqual(sent(), ['1', '2', '4']);
});

void test('a put that a node may refuse for its size is not skipped', async (context) => {
  const { put, sent } = await writing(context);
  const large = 'x'.repeat(10 << 10);
  await Promise.all(['1', '2', large, '4', '5'].map((value) => put(value)));
  assert.deepEqual(sent(), ['1', large, '5']);
});

const UNCOMBINED = { linearizable: 'names', counter: 'views', set: 'carts', future: 'future' };
for (const [type, bucket] of Object.entries(UNCOMBINED)) {
  void test(`puts in a ${type} bucket are never combined`, async (context) => {
    const { put, sent } = await writing(context, bucket);
    await Promise.all(['1', '2', '3'].map((value) => put(value)));
    assert.deepEqual(sent(), ['1', '2', '3']);
  });
}

void test('only neighbours with equal options are combined', async (context) => {
  const { notes, put, sent } = await writing(context);
  const ttl = { ttl: HOUR };
  const calls = [put('1'), put('2'), put('3', ttl), put('4', ttl), notes.delete('key'), put('5', ttl), put('6', ttl)];
  await Promise.all([...calls, put('7', { ...ttl, w: 3 })]);
  assert.deepEqual(sent(), ['1', '2', '4', 'other', '6', '7']);
});

void test('puts with a context, a condition or keepTtl are never combined', async (context) => {
  const { a, put } = await writing(context);
  for (const options of [
    { context: Buffer.from('read') },
    { ifAbsent: true },
    { ifCurrent: true },
    { keepTtl: true },
  ]) {
    a.writes.length = 0;
    await Promise.all(['1', '2', '3'].map((value) => put(value, options)));
    assert.equal(a.writes.length, 3);
  }
});

const FAILURES: [reason: string, outcomes: string[], sent: string[]][] = [
  ['VALUE_TOO_LARGE', ['OK', 'OK', 'OK', 'VALUE_TOO_LARGE'], ['1', '4', '3']],
  ['INTERNAL', ['OK', 'INTERNAL?', 'INTERNAL?', 'INTERNAL?'], ['1', '4']],
  ['CONTEXT_INVALID', ['OK', 'OK', 'OK', 'OK'], ['1', '4', '2', '3', '4']],
];
for (const [reason, outcomes, expected] of FAILURES) {
  void test(`if the last put gets ${reason}, the puts end with ${outcomes.join()}`, async (context) => {
    const { a, put, sent } = await writing(context);
    a.plan = ['', reason];
    assert.deepEqual(await outcomesOf(['1', '2', '3', '4'].map((value) => put(value))), outcomes);
    assert.deepEqual(sent(), expected);
  });
}

void test('a put that ends while it waits is left out', async (context) => {
  const { a, put, sent } = await writing(context);
  const controller = new AbortController();
  const answer = a.hold();
  const calls = [put('1'), put('2'), put('3'), put('4', { timeout: 1 }), put('5', { signal: controller.signal })];
  const outcomes = outcomesOf(calls);
  controller.abort();
  await calls[3]!.catch(answer);
  assert.deepEqual(await outcomes, ['OK', 'OK', 'OK', 'DEADLINE', 'INTERRUPTED']);
  assert.deepEqual(sent(), ['1', '3']);
});

void test("a shared request outlives the last put's signal, and has the latest deadline", async (context) => {
  const { a, put, sent } = await writing(context);
  const controller = new AbortController();
  a.on('batch', () => a.operations.length === 2 && controller.abort());
  const calls = [put('1'), put('2'), put('3', { signal: controller.signal, timeout: HOUR / 10 })];
  assert.deepEqual(await outcomesOf(calls), ['OK', 'OK', 'INTERRUPTED?']);
  assert.deepEqual(sent(), ['1', '3']);
  assert.ok(a.writes[1]!.timeout.seconds > 1800);
});

void test('a shared request ends when no put waits for it, and frees the lane', async (context) => {
  const { a, put, sent } = await writing(context);
  const controller = new AbortController();
  a.once('batch', () => a.hold());
  const calls = outcomesOf(['1', '2', '3'].map((value) => put(value, { signal: controller.signal })));
  await until(() => a.operations.length === 2);
  a.gate = Promise.resolve();
  controller.abort();
  assert.deepEqual(await calls, ['OK', 'INTERRUPTED?', 'INTERRUPTED?']);
  await put('4');
  assert.deepEqual(sent(), ['1', '3', '4']);
});

void test('the listener hears each combined call once, in the context of its caller', async (context) => {
  const caller = new AsyncLocalStorage<string>();
  const heard: string[] = [];
  const listener = ({ operation, attempts, error }: CallEvent) =>
    heard.push(`${caller.getStore()} ${operation} ${attempts} ${error?.reason ?? 'OK'}`);
  const { a, put } = await writing(context, 'default', { listener });
  a.plan = ['', 'STORAGE_FULL'];
  await outcomesOf(['1', '2', '3', '4'].map((value) => caller.run(value, () => put(value))));
  assert.deepEqual(heard, ['1 put 1 OK', '4 put 1 STORAGE_FULL', '2 put 1 OK', '3 put 1 OK']);
});

void test('waiting adds share a request, but not across a removal', async (context) => {
  const { notes, added } = await writing(context, 'carts');
  const add = (item: string) => notes.add('key', [item]);
  await Promise.all([add('a'), add('b'), add('c'), notes.remove('key', ['b']), add('d'), add('e')]);
  assert.deepEqual(added(), ['a', 'bc', 'removal', 'de']);
});

void test('waiting removals share a request, but not across an add', async (context) => {
  const { a, notes } = await writing(context, 'carts');
  const remove = (item: string) => notes.remove('key', [item]);
  await Promise.all([remove('a'), remove('b'), remove('c'), notes.add('key', ['b']), remove('b'), remove('d')]);
  assert.deepEqual(
    a.operations.map(({ updateSet }) => `${updateSet?.add?.join('') ?? ''}-${updateSet?.remove?.join('') ?? ''}`),
    ['-a', '-bc', 'b-', '-bd'],
  );
});

void test('after a lasting refusal each add is made alone', async (context) => {
  const { a, notes, added } = await writing(context, 'carts');
  a.plan = ['', 'VALUE_TOO_LARGE', 'VALUE_TOO_LARGE'];
  const outcomes = await outcomesOf(['a', 'b', 'c', 'd'].map((item) => notes.add('key', [item])));
  assert.deepEqual(outcomes, ['OK', 'VALUE_TOO_LARGE', 'OK', 'OK']);
  assert.deepEqual(added(), ['a', 'bcd', 'b', 'c', 'd']);
});

void test('after a temporary refusal all adds fail, and none is made alone', async (context) => {
  const { a, notes, added } = await writing(context, 'carts');
  a.plan = ['', 'OVERLOADED'];
  a.retryAfterMillis = 2 * HOUR;
  const outcomes = await outcomesOf(['a', 'b', 'c', 'd'].map((item) => notes.add('key', [item])));
  assert.deepEqual(outcomes, ['OK', 'OVERLOADED', 'OVERLOADED', 'OVERLOADED']);
  assert.deepEqual(added(), ['a', 'bcd']);
});

void test('a shared add has a bounded number of items and bytes', async (context) => {
  const { a, notes } = await writing(context, 'carts');
  for (const items of [Array<string>(400).fill('x'), ['x'.repeat(100_000)]]) {
    a.operations.length = 0;
    await Promise.all(Array.from({ length: 6 }, () => notes.add('key', items)));
    assert.deepEqual(
      a.operations.map(({ updateSet }) => updateSet!.add!.length / items.length),
      [1, 2, 2, 1],
    );
  }
});

void test('an add that leaves does not cut short the backoff of the others', async (context) => {
  const { a, session, bucket, pass, received } = await cluster(context);
  a.plan = ['', 'OVERLOADED'];
  a.retryAfterMillis = HOUR / 2;
  const controller = new AbortController();
  const signals = [undefined, undefined, controller.signal];
  void outcomesOf(signals.map((signal) => bucket('carts').add('key', ['item'], { signal })));
  await until(() => session.pausedCalls.size === 1);
  controller.abort();
  await pass(5);
  assert.deepEqual(received(), [2, 0, 0]);
});
