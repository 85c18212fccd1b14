import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client, text, type WatchOptions } from '../src/index.js';
import { connected } from './fake-node.js';

void test('a watch refuses a wrong cursor, part or option before it sends anything', async (context) => {
  const client = new Client(['127.0.0.1:1']);
  context.after(() => client.close());
  const bucket = client.bucket('default', text);
  for (const cursor of ['', 'é', 'no cursor', 'Zg', 'cwAA', 'cwAAAAB4', 'cwAAAAJ4', 'c_____94', 'cHg']) {
    await assert.rejects(bucket.watch('', { cursor }).next(), /not the cursor/);
  }
  for (const index of [4, -1, 0.5]) assert.throws(() => bucket.watch('', { part: [index, 4] }), /part must be/);
  assert.throws(() => bucket.watch('', { resumeAfter: 'Zng' } as WatchOptions), /unknown option/);
});

void test('a watch of the existing keys scans them before it is complete', async (context) => {
  const { node, bucket } = await connected(context);
  node.keys = [Buffer.from('old')];
  const keys = [];
  for await (const { entries, complete } of bucket.watch('', { existing: true })) {
    keys.push(...entries.map(({ key }) => key));
    if (complete) break;
  }
  assert.deepEqual(keys, ['old']);
});
