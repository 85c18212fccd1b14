// What the options and the earlier answers of a key put into its requests.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR } from './fake-cluster.js';
import { connected } from './fake-node.js';

void test('only a context that the client has remembered is marked as carried', async (context) => {
  const { bucket, writes } = await connected(context);
  await bucket.put('key', 1);
  await bucket.put('key', 2);
  await bucket.put('key', 3, { context: Buffer.from('given') });
  await bucket.update('key', () => 4);
  assert.deepEqual(
    writes.map(({ options }) => options.carried ?? false),
    [false, true, false, false],
  );
});

void test('the write quorum reaches the node', async (context) => {
  const { bucket, writes } = await connected(context);
  await bucket.put('key', 1, { w: 3 });
  assert.equal(writes[0]?.options.w, 3);
});

void test('no call is sent below the oldest level', async (context) => {
  const { node, bucket, writes } = await connected(context);
  node.topology.level = 10;
  const refusal = { reason: 'NOT_BUILT', message: /has level 10, and this SDK needs level 11.*kvctl cluster upgrade/ };
  await assert.rejects(bucket.put('key', 1), refusal);
  await assert.rejects(bucket.get('key'), refusal);
  await assert.rejects(bucket.increment('key'), refusal);
  node.topology.level = 11;
  await bucket.put('key', 1);
  assert.equal(writes.length, 1);
});

void test('a ttl beside keepTtl does not apply to a value that never expires', async (context) => {
  const { node, bucket, writes } = await connected(context);
  node.siblings = [{ value: Buffer.from('1') }];
  await bucket.put('key', 2, { keepTtl: true, ttl: HOUR });
  assert.deepEqual([writes[0]?.options.keptExpiry, writes[0]?.options.expireAfter], [{}, undefined]);
});

void test('a contested put is withdrawn, and made five times in all', async (context) => {
  const { node, bucket, writes } = await connected(context);
  node.reports = Array<object>(9).fill({ contested: true });
  const refusal = { reason: 'PRECONDITION_FAILED', outcomeUnknown: false };
  await assert.rejects(bucket.put('key', 1, { ifAbsent: true }), refusal);
  assert.equal(writes.map(({ value }) => (value ? 'put' : 'delete')).join(), Array(5).fill('put,delete').join());
});

void test('if the owners could not tell whether a value is alone, a read decides', async (context) => {
  const { node, bucket } = await connected(context);
  node.reports = Array<object>(9).fill({});
  node.siblings = [{ value: Buffer.from('1') }];
  await bucket.put('own', 1, { ifAbsent: true });
  await assert.rejects(bucket.put('taken', 2, { ifAbsent: true }), { reason: 'PRECONDITION_FAILED' });
});
