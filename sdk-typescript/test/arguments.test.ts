// Options and values take effect or fail loudly. The casts stand for what a JavaScript program can pass.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Client, counter, DELETE, json, map, set } from '../src/index.js';
import { checkedSettings } from '../src/settings.js';
import { connected, type Sibling } from './fake-node.js';

async function answering(context: TestContext, ...siblings: Sibling[]) {
  const fixture = await connected(context);
  fixture.node.siblings = siblings;
  return fixture;
}

const sibling = (value: string) => ({ value: Buffer.from(value) });

void test('misspelt and misplaced options are refused by every call', async (context) => {
  const { bucket, writes } = await answering(context);
  const wrong = [
    { if_absent: true },
    3600,
    new Map([['ttl', 1]]),
    new AbortController().signal,
    { ifAbsent: 'false' },
    { context: new ArrayBuffer(4) },
  ];
  for (const options of wrong as never[]) {
    const calls = [
      bucket.put('key', 1, options),
      bucket.delete('key', options),
      bucket.update('key', () => 1, options),
      bucket.get('key', options),
      bucket.read('key', options),
      bucket.getMany(['key'], options),
      bucket.putMany([['key', 1]], options),
      bucket.scan('', options).next(),
    ];
    await Promise.all(calls.map((call) => assert.rejects(call, TypeError)));
  }
  await assert.rejects(bucket.put('key', 1, { ttl: true as never }), RangeError);
  assert.deepEqual(writes, []);
});

void test('a larger object works with a warning, unless one of its names may mean an option', async (context) => {
  const { bucket, writes } = await answering(context);
  const warn = context.mock.method(process, 'emitWarning', () => {});
  for (const name of [
    'ifAbsnet',
    'ifNotExists',
    'NX',
    'TTL',
    'tll',
    'tlt',
    'ttlMs',
    'expiresIn',
    'keep_ttl',
    'timeoutMs',
    'consistancy',
    'contxt',
  ]) {
    await assert.rejects(bucket.put('key', 1, { [name]: 1 }), TypeError, name);
  }
  const job = { user: 'alice', times: 2, to: 'bob', timeout: 600_000 };
  await bucket.put('key', 1, job);
  assert.deepEqual([writes.length, warn.mock.callCount()], [1, 3]);
});

void test('options that would be dropped are refused', async (context) => {
  const { bucket, writes } = await answering(context);
  const invalid = { reason: 'REQUEST_INVALID', outcomeUnknown: false };
  for (const options of [{ ttl: 0 }, { ttl: -1 }, { context: new Uint8Array() }])
    await assert.rejects(bucket.put('key', 1, options), invalid);
  await assert.rejects(bucket.delete('key', { context: new Uint8Array() }), invalid);
  await assert.rejects(
    bucket.update('key', () => 1, { context: Buffer.from('read') }),
    invalid,
  );
  assert.deepEqual(writes, []);
});

void test('a ttl on a read, and one that looks like seconds, warn once', async (context) => {
  const { bucket } = await answering(context);
  const warn = context.mock.method(process, 'emitWarning', () => {});
  for (const key of ['a', 'b']) await Promise.all([bucket.get(key, { ttl: 60_000 }), bucket.put(key, 1, { ttl: 60 })]);
  assert.deepEqual(
    warn.mock.calls.map((call) => String(call.arguments[0]).split(':')[0]),
    ['a read ignores ttl', 'ttl is in milliseconds'],
  );
});

void test('a call keeps the options that it began with', async (context) => {
  const { bucket, writes } = await answering(context);
  const options = { ttl: 5000 };
  const calls = [bucket.put('key', 1, options), bucket.put('key', 2, options), bucket.update('key', () => 3, options)];
  options.ttl = 9000;
  await Promise.all(calls);
  assert.deepEqual(
    writes.map((write) => write.options.expireAfter?.seconds),
    [5, 5, 5],
  );
});

void test('times may be strings of digits', async (context) => {
  const { bucket, writes } = await answering(context);
  await bucket.put('key', 1, { timeout: '600000', ttl: '5000' } as never);
  assert.ok(writes[0]!.timeout.seconds > 500);
  assert.equal(writes[0]!.options.expireAfter?.seconds, 5);
});

void test('settings and the name of a bucket are checked', () => {
  assert.throws(() => new Client([], { CA: 'ca.crt' } as never), /unknown setting "CA"/);
  assert.throws(() => new Client('127.0.0.1:1', '127.0.0.1:2' as never), /must be an object/);
  assert.throws(() => new Client([]).bucket(undefined as never, set), /name of a bucket/);
  const { writer, datacenter } = checkedSettings({ writer: '', datacenter: '' });
  assert.deepEqual([writer, datacenter], [undefined, undefined]);
});

void test('JSON refuses only what it would lose', async (context) => {
  const { bucket, writes } = await answering(context);
  for (const value of [
    NaN,
    Infinity,
    new Map([[1, 2]]),
    new Set([1]),
    [undefined],
    new Date(NaN),
    new Uint8Array(1),
    /a/,
    new Error(),
    Promise.resolve(),
  ]) {
    for (const whole of [value, { nested: value }])
      await assert.rejects(bucket.put('key', whole), { reason: 'CODEC_FAILED' });
  }
  await assert.rejects(bucket.put('key', DELETE), TypeError);
  await bucket.put(
    'key',
    new (class {
      none = null;
      optional = undefined;
      at = new Date(0);
      method = () => 1;
      list = [{}];
    })(),
  );
  assert.deepEqual(
    writes.map(({ value }) => String(value)),
    ['{"none":null,"at":"1970-01-01T00:00:00.000Z","list":[{}]}'],
  );
});

void test('a map may be a Map, and a set a Set', async (context) => {
  const { client } = await answering(context);
  assert.deepEqual(await client.bucket('default', map).update('key', () => new Map([['a', 'b']]) as never), { a: 'b' });
  assert.deepEqual(await client.bucket('default', set).update('key', () => new Set(['b', 'a']) as never), ['a', 'b']);
});

void test('sets, maps and counters refuse values of other types', async (context) => {
  const { client, writes } = await answering(context);
  const cases = [
    [set, ['book', 1, [1]]],
    [map, ['Oslo', true, 1, ['a'], new Set(['a']), new Date(), { a: 1 }]],
    [counter, ['51', true, [], 1.5]],
  ] as const;
  for (const [codec, values] of cases) {
    for (const value of values)
      await assert.rejects(
        client.bucket<unknown>('default', codec).update('key', () => value),
        { reason: 'CODEC_FAILED' },
      );
  }
  assert.deepEqual(writes, []);
});

void test('an update needs values from its function and its resolver', async (context) => {
  const { client, bucket, writes } = await answering(context, sibling('1'), sibling('2'));
  for (const value of [undefined, Promise.resolve(1), { then() {} }]) {
    await assert.rejects(
      bucket.update('key', () => value),
      TypeError,
    );
    await assert.rejects(
      client
        .bucket(
          'default',
          json<unknown>(() => value),
        )
        .update('key', () => 1),
      { reason: 'CODEC_FAILED' },
    );
  }
  assert.deepEqual(writes, []);
});

void test('a kept expiry is sent as it was read, and without a ttl', async (context) => {
  const { bucket, writes } = await answering(context, { ...sibling('1'), expireTime: { seconds: 9e9 } });
  await bucket.put('key', 2, { keepTtl: true, ttl: 60_000 });
  assert.deepEqual(
    [writes[0]!.options.expireAfter, writes[0]!.options.keptExpiry?.expireTime?.seconds],
    [undefined, 9e9],
  );
});
