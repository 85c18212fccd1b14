import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { CallEvent } from '../src/index.js';
import { connected } from './fake-node.js';

async function grouped(context: TestContext) {
  const heard: CallEvent[] = [];
  const { node, bucket, writes } = await connected(context, { listener: (event) => heard.push(event) });
  node.topology = { ...node.topology, buckets: [{ name: 'default', id: 0, separator: Buffer.from('/') }] };
  return { node, bucket, writes, heard };
}

function page(keys: string[], resumeAfter: string) {
  return { entries: keys.map((key) => ({ key: Buffer.from(key) })), resumeAfter: Buffer.from(resumeAfter) };
}

void test('a query reads pages when they are needed, and asks only for what its limit leaves', async (context) => {
  const { node, bucket, heard } = await grouped(context);
  node.pages = [page(['a/1', 'a/2'], 'a/2'), page([], 'a/5'), page(['a/6'], 'a/6')];
  const seen: string[] = [];
  for await (const { key } of bucket.query('a/', { limit: 3, pageSize: 2 })) seen.push(`${key} ${node.queries.length}`);

  assert.deepEqual(seen, ['a/1 1', 'a/2 1', 'a/6 3']);
  assert.deepEqual(
    node.queries.map(({ after, limit }) => `${after?.toString() ?? ''} ${limit}`),
    [' 2', 'a/2 1', 'a/5 1'],
  );
  assert.deepEqual(
    heard.map(({ operation, key }) => `${operation} ${key}`),
    Array(3).fill('query a/'),
  );
});

void test('only a short page travels in a stream that offers it', async (context) => {
  const { node, bucket } = await grouped(context);
  node.offersQueries = true;
  node.pages = [page(['a/1'], ''), page(['a/2'], ''), { count: 7 }];
  const seen: string[] = [];
  for (const limit of [128, 129]) for await (const { key } of bucket.query('a/', { limit })) seen.push(key);

  assert.deepEqual(seen, ['a/1', 'a/2']);
  assert.equal(await bucket.partition('a').count(), 7);
  assert.deepEqual([node.streamedQueries, node.queries.length], [[128], 2]);
});

void test('a query with a wrong or unknown option sends nothing', async (context) => {
  const { node, bucket } = await grouped(context);
  const first = (options: object) => bucket.query('a/', options).next();
  await assert.rejects(first({ limit: 0 }), /limit must be an integer from 1/);
  await assert.rejects(first({ until: 'a/5' }), /unknown option "until"/);
  await assert.rejects(first({ after: 5 }), /a key must be a string/);
  await assert.rejects(first({ end: '' }), /end is empty/);
  await assert.rejects(first({ mode: 'sloppy' }), /queries are always strict/);
  assert.deepEqual(node.queries, []);
});

void test('the context of a key alone serves no write', async (context) => {
  const { node, bucket, writes } = await grouped(context);
  node.pages = [page(['a/1'], '')];
  const job = await bucket.query('a/', { keysOnly: true }).next();
  assert.ok(!job.done);
  const claim = { context: job.value.context };
  await assert.rejects(bucket.delete('a/1', claim), /keysOnly has no contexts/);
  await assert.rejects(bucket.put('a/1', 'mine', claim), /keysOnly has no contexts/);
  assert.deepEqual(writes, []);
});

void test('a node that does not know queries is not asked again', async (context) => {
  const { node, bucket } = await grouped(context);
  await assert.rejects(bucket.query('a/').next(), { reason: 'NOT_BUILT', message: /does not know this call/ });
  assert.equal(node.queries.length, 1);
});

void test('deleteRange uses the contexts of the query, and reads a partial key again', async (context) => {
  const { node, bucket, writes } = await grouped(context);
  node.pages = [{ entries: [{ key: Buffer.from('a/1'), context: Buffer.from('listed'), partial: true }] }];
  node.siblings = [{ value: Buffer.from('{') }, { value: Buffer.from('}') }];
  assert.equal(await bucket.deleteRange('a/'), 1);
  assert.deepEqual(
    writes.map((write) => write.context?.toString()),
    ['listed', 'read'],
  );
});

void test('deleteRange refuses what would widen its range or replace its contexts', async (context) => {
  const { node, bucket } = await grouped(context);
  const deleteRange = (options: object) => bucket.deleteRange('a/', options);
  await assert.rejects(deleteRange({ until: 'a/5' }), /unknown option "until"/);
  await assert.rejects(deleteRange({ end: '' }), /end is empty/);
  await assert.rejects(deleteRange({ ifCurrent: true }), /omit context/);
  assert.deepEqual(node.queries, []);
});

void test('another loop over a query continues after a break or an error', async (context) => {
  const { node, bucket } = await grouped(context);
  node.pages = [page(['a/1', 'a/2'], 'a/2')];
  const query = bucket.query('a/', { limit: 3 });
  const seen: string[] = [];
  const readOn = async () => {
    for await (const { key } of query) seen.push(key);
  };
  for await (const { key } of query) if (seen.push(key)) break;
  await assert.rejects(readOn(), { reason: 'NOT_BUILT' });
  node.pages = [page(['a/3'], 'a/3')];
  await readOn();

  assert.deepEqual(seen, ['a/1', 'a/2', 'a/3']);
  assert.deepEqual(
    node.queries.map(({ after, limit }) => `${after?.toString() ?? ''} ${limit}`),
    [' 3', 'a/2 1', 'a/2 1'],
  );
});

void test('a loop over a query that has ended is empty, and warns', async (context) => {
  const { node, bucket } = await grouped(context);
  const warnings = context.mock.method(process, 'emitWarning', () => {}).mock;
  node.pages = [page(['a/1'], '')];
  const query = bucket.query('a/');
  const seen: string[] = [];
  for await (const { key } of query) seen.push(key);
  assert.equal(warnings.callCount(), 0);
  for await (const { key } of query) seen.push(key);

  assert.deepEqual(seen, ['a/1']);
  assert.match(String(warnings.calls[0]?.arguments[0]), /this query has ended/);
});

void test('return ends a query for all its loops', async (context) => {
  const { node, bucket } = await grouped(context);
  node.pages = [page(['a/1', 'a/2'], '')];
  const query = bucket.query('a/');
  const seen: string[] = [];
  for await (const { key } of query) await query.return(seen.push(key));
  for await (const { key } of query) seen.push(key);
  assert.deepEqual(seen, ['a/1']);
});
