import assert from 'node:assert/strict';
import { test } from 'node:test';
import { counter, type ManyKeysError, type QuorateError, text } from '../src/index.js';
import { connected } from './fake-node.js';

const INVALID = { reason: 'REQUEST_INVALID' };

void test('a text key shares the carried context of its bytes, and binary keys never collide', async (context) => {
  const { bucket, writes } = await connected(context);
  const keys = [Uint8Array.of(0xff), Uint8Array.of(0xfe), '\ufffd', 'ÿ', Buffer.from('ÿ')];
  for (const key of keys) await bucket.withBinaryKeys().put(key, 1);
  assert.deepEqual(
    writes.map((write) => write.context !== undefined),
    [false, false, false, false, true],
  );
});

void test('a write keeps the key and the context that it began with', async (context) => {
  const { bucket, writes } = await connected(context);
  const reused = Buffer.from('a');
  const put = bucket.withBinaryKeys().put(reused, 1, { context: reused });
  reused.write('b');
  await put;
  assert.deepEqual([writes[0]?.key, writes[0]?.context].map(String), ['a', 'a']);
});

void test('getMany identifies binary keys in its values and its errors', async (context) => {
  const { node, bucket } = await connected(context);
  const key = Buffer.of(0xff);
  node.siblings = [{ value: Buffer.from('1') }];
  assert.equal((await bucket.withBinaryKeys().getMany([key])).get(key), 1);

  node.siblings = [{ value: Buffer.from('{') }];
  await assert.rejects(bucket.withBinaryKeys().getMany([key]), ({ errors }: ManyKeysError) =>
    key.equals((errors[0] as QuorateError).keyBytes!),
  );
});

void test('options that a call cannot honour are refused', async (context) => {
  const { client, bucket, writes } = await connected(context);
  const touch = { touch: 60_000 };
  await assert.rejects(bucket.put('key', 1, touch), INVALID);
  await assert.rejects(
    bucket.update('key', () => 1, touch),
    INVALID,
  );
  await assert.rejects(bucket.scan('', touch).next(), INVALID);
  await assert.rejects(bucket.scan('', { mode: 'sloppy' }).next(), INVALID);
  await assert.rejects(bucket.get('key', { touch: 0 }), INVALID);
  for (const options of [{ r: 1 }, { w: 1 }, { mode: 'sloppy' }] as const) {
    await assert.rejects(
      client.bucket('default', counter).update('key', () => 1, options),
      INVALID,
    );
  }
  for (const w of [0, -1, 1.5, 2 ** 32]) await assert.rejects(bucket.put('key', 1, { w }), RangeError);
  await assert.rejects(bucket.put('key', 1, { W: 3 } as never), TypeError);
  await assert.rejects(bucket.deleteMany('key'), TypeError);
  await assert.rejects(client.bucket('default', text).put('key', '\ud800'), { reason: 'CODEC_FAILED' });
  assert.deepEqual(writes, []);
});

void test('a cursor continues after a break, and its keys-only entries have no value', async (context) => {
  const { node, bucket } = await connected(context);
  node.keys = [Buffer.from('a'), Buffer.from('b')];
  const cursor = bucket.cursor('', { keysOnly: true });
  const keys = [];
  while (!cursor.done) {
    for await (const entry of cursor) {
      keys.push(entry.key);
      assert.throws(() => entry.value, INVALID);
      break;
    }
  }
  assert.deepEqual(keys, ['a', 'b']);
});

void test('a scan refuses a damaged position, and that of another bucket', async (context) => {
  const { node, client, bucket } = await connected(context);
  for (const resumeAfter of ['', 'aw', 'ZWU', 'cA !'])
    assert.throws(() => bucket.cursor('', { resumeAfter }), TypeError);

  node.keys = [Buffer.from('a'), Buffer.from('b')];
  const cursor = client.bucket('other', text).cursor();
  await cursor[Symbol.asyncIterator]().next();
  await assert.rejects(bucket.scan('', { resumeAfter: cursor.position }).next(), INVALID);
});

void test('another loop over a scan continues after a break', async (context) => {
  const { node, bucket } = await connected(context);
  node.keys = [Buffer.from('a'), Buffer.from('b')];
  const scan = bucket.scan('', { keysOnly: true });
  const seen: string[] = [];
  for await (const { key } of scan) if (seen.push(key)) break;
  for await (const { key } of scan) seen.push(key);
  assert.deepEqual([seen, node.scans], [['a', 'b'], 1]);
});

void test('a scan resumes after its last key within a page', async (context) => {
  const { node, bucket } = await connected(context);
  node.keys = [Buffer.from('a'), Buffer.from('b')];
  const cursor = bucket.cursor('', { keysOnly: true });
  await cursor[Symbol.asyncIterator]().next();

  node.keys = [Buffer.from('a')];
  assert.equal((await bucket.scan('', { keysOnly: true, resumeAfter: cursor.position }).next()).done, true);
});
