import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { CallEvent } from '../src/index.js';
import { connected } from './fake-node.js';

async function indexed(context: TestContext, level = 12) {
  const heard: CallEvent[] = [];
  const { node, bucket } = await connected(context, { listener: (event) => heard.push(event) });
  node.topology = { ...node.topology, level };
  return { node, index: bucket.index('by-city'), heard };
}

function page(keys: string[], token = '') {
  const entries = keys.map((key) => ({ key: Buffer.from(key), siblings: [{ value: Buffer.from(key), version: 7 }] }));
  return { entries, nextPageToken: Buffer.from(token) };
}

void test('operands are sent with all their digits', async (context) => {
  const { node, index } = await indexed(context);
  node.pages = [page([])];
  await index.page(['Tromsø', Buffer.from('raw'), false, 2n ** 70n, 0.1], { start: 0, end: '' });

  const { equal, start, end } = node.queries[0]!;
  const expected = ['Tromsø', 'raw', 'false', '1180591620717411303424', '0.1', '0', ''];
  assert.deepEqual([...equal!, start, end].map(String), expected);
});

void test('a token replaces the position in an index, and each loop begins anew', async (context) => {
  const { node, index, heard } = await indexed(context);
  node.pages = [page(['0']), page(['1', '2'], 't2'), page([], 't5'), page(['6'], 't6'), page(['1'])];
  const [after] = (await index.page('Oslo')).entries;
  const query = index.query('Oslo', { after, limit: 3, pageSize: 2 });
  const seen: string[] = [];
  for (let loop = 0; loop < 2; loop++) for await (const { key, version } of query) seen.push(`${key}@${version}`);

  assert.deepEqual(seen, ['1@7', '2@7', '6@7', '1@7']);
  const position = { key: Buffer.from('0'), value: Buffer.from('0') };
  assert.deepEqual(
    node.queries.slice(1).map(({ after, pageToken, limit }) => [after ?? pageToken?.toString(), limit]),
    [
      [position, 2],
      ['t2', 1],
      ['t5', 1],
      [position, 2],
    ],
  );
  assert.deepEqual(new Set(heard.map(({ operation, key }) => `${operation} ${key}`)), new Set(['query by-city Oslo']));
});

void test('the cursor of an index leads to the next page, and the last page has none', async (context) => {
  const { node, index } = await indexed(context);
  node.pages = [page(['1'], 't1'), page(['2'], 't2'), page(['3'])];
  const first = await index.page('Oslo', { limit: 2 });
  const last = await index.page('Oslo', { limit: 2, cursor: first.cursor });

  assert.equal(first.entries.length, 2);
  assert.deepEqual(Object.keys(last.entries[0]!.toJSON()), ['key', 'value', 'version']);
  assert.equal(last.cursor, undefined);
  assert.equal(String(node.queries[2]?.pageToken), 't2');
});

void test('only a short page of an index travels in the stream, and a count adds up its pages', async (context) => {
  const { node, index } = await indexed(context);
  node.offersQueries = true;
  node.pages = [page(['1']), page(['2']), { count: 7, nextPageToken: Buffer.from('t') }, { count: 2 }];
  for (const limit of [128, 129]) assert.equal((await index.page('Oslo', { limit })).entries.length, 1);

  assert.equal(await index.count('Oslo'), 9);
  assert.deepEqual([node.streamedQueries, node.queries.length], [[128], 3]);
});

void test('an index that cannot answer is not asked again', async (context) => {
  const { node, index } = await indexed(context);
  for (const reason of ['INDEX_NOT_FOUND', 'INDEX_NOT_READY']) {
    node.refusesIndexes = reason;
    await assert.rejects(index.count('Oslo'), { reason, retryable: false });
  }
  assert.equal(node.queries.length, 2);
});

void test('a wrong query of an index is not sent', async (context) => {
  const { node, index } = await indexed(context, 11);
  const first = (options: object) => index.page('Oslo', options);
  await assert.rejects(first({}), /indexes need level 12/);
  await assert.rejects(first({ start: NaN }), /start must be a finite number/);
  await assert.rejects(first({ end: Infinity }), /end must be a finite number/);
  await assert.rejects(first({ end: new Date() }), /not of type Date/);
  await assert.rejects(first({ prefix: 0 }), /prefix must be a string/);
  await assert.rejects(first({ after: '17' }), /after must be an entry/);
  await assert.rejects(first({ until: 5 }), /unknown option "until"/);
  await assert.rejects(first({ cursor: '!' }), /cursor is damaged/);
  await assert.rejects(first({ limit: 1001 }), /1 to 1000/);
  assert.deepEqual(node.queries, []);
});
