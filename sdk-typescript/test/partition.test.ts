import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { bytes, type SortKey, type Versioned } from '../src/index.js';
import { encodeName, encodeSortKey, PartitionKeys, splitKey } from '../src/partition-keys.js';
import { connected } from './fake-node.js';

async function partitioned(context: TestContext) {
  const { node, client, bucket, writes } = await connected(context);
  node.topology = { ...node.topology, buckets: [{ name: 'default', id: 0, separator: Buffer.from('/') }] };
  return { node, client, bucket, writes, room: bucket.partition('a') };
}

const keyOf = (sortKey: SortKey) => Buffer.concat([Buffer.from('a/'), encodeSortKey(sortKey)]);
const page = (...sortKeys: SortKey[]) => ({
  entries: sortKeys.map((sortKey) => ({ key: keyOf(sortKey), context: Buffer.from(`of ${sortKey}`) })),
});

void test('keys and cursors are those of the vectors that all SDKs share', () => {
  const file = '../integration-tests/sdk-conformance/partition-vectors.csv';
  const rows = readFileSync(file, 'utf8').trim().split('\n').slice(1);
  assert.ok(rows.length > 40);
  const textOf = (hex: string) => Buffer.from(hex, 'hex').toString();
  const numberOf = (digits: string) => (Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits));
  for (const row of rows) {
    const [separator = '', name = '', kind, given = '', hex = '', forward = '', backward = '', note] = row.split(',');
    const keys = new PartitionKeys('default', encodeName(textOf(name)), parseInt(separator, 16));
    const sortKey = kind === 'number' ? numberOf(given) : textOf(given);
    const key = Buffer.from(hex, 'hex');
    assert.deepEqual([keys.key(encodeSortKey(sortKey)), keys.sortKey(key)], [key, sortKey], note);
    assert.deepEqual(splitKey(key, parseInt(separator, 16)), { partitionKey: textOf(name), sortKey }, note);
    assert.deepEqual([keys.cursor(key, false), keys.cursor(key, true)], [forward, backward], note);
    assert.deepEqual([keys.keyIn(forward, false), keys.keyIn(backward, true)], [key, key], note);
  }
});

void test('what would widen a delete is refused', async (context) => {
  const { node, room } = await partitioned(context);
  const newest: number[] = [];
  await assert.rejects(room.deleteBefore(newest[99]!), /not of type Undefined/);
  await assert.rejects(room.deleteBefore(''), /is empty/);
  for (const bound of [NaN, Infinity, 1.5, 2 ** 53, -1, 2n ** 63n]) {
    await assert.rejects(room.deleteBefore(bound), { reason: 'REQUEST_INVALID' });
  }
  await assert.rejects(room.trim(newest[0]!), /keep must be at least 1/);
  await assert.rejects(room.trim(-1), /keep must be an integer from 1/);
  await assert.rejects(room.trim({ keep: 100 } as never), /keep must be an integer from 1.*not of type Object/);
  await assert.rejects(room.clear({ end: 5 } as object), /unknown option "end"/);
  await assert.rejects(room.count({ limit: 5 } as object), /unknown option "limit"/);
  assert.deepEqual(node.queries, []);
});

void test('a count adds up what nodes count and what they list', async (context) => {
  const { node, room } = await partitioned(context);
  node.pages = [{ count: 5000, resumeAfter: keyOf(5) }, { resumeAfter: keyOf(6) }, page(7, 8)];
  assert.equal(await room.count(), 5002);
  assert.deepEqual(
    node.queries.map(({ countOnly, keysOnly }) => [countOnly, keysOnly]),
    Array(3).fill([true, true]),
  );
  assert.deepEqual(node.queries.at(-1)?.after, keyOf(6));
});

void test('a name must be whole text', async (context) => {
  const { bucket } = await partitioned(context);
  assert.throws(() => bucket.partition('\ud83d'), /whole characters/);
  assert.throws(() => bucket.partition(undefined as never), TypeError);
});

void test('a string as the bound deletes no number', async (context) => {
  const { node, room, writes } = await partitioned(context);
  node.pages = [page(3, 17, '4')];
  assert.equal(await room.deleteBefore('5'), 1);
  assert.deepEqual(
    writes.map((write) => write.context?.toString()),
    ['of 4'],
  );
});

void test('trim deletes nothing from a short partition', async (context) => {
  const { node, room } = await partitioned(context);
  node.pages = [page(9)];
  assert.deepEqual([await room.trim(2), node.queries.length], [0, 1]);
});

void test('a loop after one that was left begins anew', async (context) => {
  const { node, room } = await partitioned(context);
  node.pages = [page(1, 2), page(1, 2)];
  const query = room.query();
  const seen: SortKey[] = [];
  for await (const { sortKey } of query) if (seen.push(sortKey)) break;
  for await (const { sortKey } of query) seen.push(sortKey);
  assert.deepEqual(seen, [1, 1, 2]);
});

void test('a value that changes while the client looks for the separator is stored as it was', async (context) => {
  const { client, writes } = await partitioned(context);
  const value = Buffer.from('first');
  const put = client.bucket('default', bytes).partition('a').put(1, value);
  value.fill(0);
  await put;
  assert.equal(writes[0]?.value?.toString(), 'first');
});

void test('a ring that was on its way hides no new bucket', async (context) => {
  const { node, client, room } = await partitioned(context);
  await room.key(1);
  const inNewBucket = client.bucket('new', bytes).partition('a');
  let later: Promise<unknown> | undefined;
  node.afterTopology = () => {
    node.topology = { ...node.topology, buckets: [{ name: 'new', id: 5, separator: Buffer.from('/') }] };
    later ??= inNewBucket.key(1);
  };
  await assert.rejects(inNewBucket.key(1), { reason: 'BUCKET_NOT_FOUND' });
  assert.deepEqual(await later, keyOf(1));
});

void test('a put does not overtake those that have waited for the ring', async (context) => {
  const { bucket, writes } = await partitioned(context);
  const last = bucket
    .partition('a')
    .key(1)
    .then(() => bucket.partition('a').put(1, 'last'));
  await Promise.all([last, ...Array.from({ length: 20 }, (_, value) => bucket.partition('a').put(1, value))]);
  assert.equal(writes.at(-1)?.value?.toString(), '"last"');
});

void test('a sort key that is not UTF-8 cannot address another key', async (context) => {
  const { node, room, writes } = await partitioned(context);
  const keys = [Buffer.from('a/x\ufffd'), Buffer.from('a/x\xff', 'latin1')];
  node.pages = [{ entries: keys.map((key) => ({ key, context: Buffer.from('listed') })) }];
  const sortKeys = (await room.page()).entries.map((entry) => entry.sortKey);
  assert.deepEqual(sortKeys, ['x\ufffd', 'x\udcff']);
  await assert.rejects(room.delete(sortKeys[1]!), /whole characters/);
  await assert.rejects(room.deleteBefore(sortKeys[1]!), /whole characters/);
  assert.deepEqual(writes, []);
});

void test('only so many calls wait for the separator, and their places become free again', async (context) => {
  const { client, bucket } = await partitioned(context);
  const waiting = Promise.all(Array.from({ length: 4096 }, () => bucket.partition('a').key(1)));
  const elsewhere = client.bucket('other', bytes).partition('b');
  await assert.rejects(elsewhere.key(1), {
    reason: 'OVERLOADED',
    retryable: true,
    message: /4096 calls of this client/,
  });
  await waiting;

  await assert.rejects(elsewhere.key(1), { reason: 'BUCKET_NOT_FOUND' });
  assert.equal(client.counters.queueFull, 1);
});

for (const call of ['scan', 'watch']) {
  void test(`the entries of a ${call} have the parts of their keys`, async (context) => {
    const { node, bucket } = await connected(context);
    node.keys = ['a%2Fb%252F/09223372036854775807', '100%/x/y', '/', 'whole'].map((key) => Buffer.from(key));
    const list = async () => {
      const entries: Versioned<unknown>[] = [];
      if (call === 'scan') for await (const entry of bucket.scan()) entries.push(entry);
      const watch = bucket.watch('', { existing: true });
      while (call === 'watch' && entries.length === 0) entries.push(...(await watch.next()).value.entries);
      return entries;
    };
    const partsOf = ({ partitionKey, sortKey }: Versioned<unknown>) => [partitionKey, sortKey];
    assert.deepEqual((await list()).flatMap(partsOf), Array(8).fill(undefined));

    node.topology.buckets = [{ name: 'default', id: 5, separator: Buffer.from('/') }];
    const entries = await list();
    assert.deepEqual(entries.flatMap(partsOf), ['a/b%2F', 2n ** 63n - 1n, '100%', 'x/y', '', '', undefined, undefined]);
    assert.match(JSON.stringify(entries[0]), /"context":.*"partitionKey":"a\/b%2F","sortKey":"9223372036854775807"/);

    node.refusesTopology = true;
    assert.deepEqual((await list()).map(partsOf), entries.map(partsOf));
  });
}
