import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bucket } from '../src/bucket.js';
import { counter, latest, text } from '../src/index.js';
import { cluster } from './fake-cluster.js';

const LATEST = { ...text, resolve: latest };

void test('the updates of a key take turns', async (context) => {
  const { a, bucket } = await cluster(context);
  await Promise.all(['x', 'y'].map((value) => bucket('default').update('key', () => value)));
  assert.deepEqual(
    a.operations.map(({ put }) => (put ? 'put' : 'get')),
    ['get', 'put', 'get', 'put'],
  );
});

void test('the write of a merged value stays at its node too', async (context) => {
  const { a, session, received } = await cluster(context);
  a.plan = ['', 'QUORUM_NOT_MET'];
  await new Bucket(session, 'default', counter).update('key', (count = 0) => count + 1);
  assert.deepEqual(received(), [3, 0, 0]);
});

void test('an update of siblings stays at the node that may have applied it', async (context) => {
  const { a, bucket, received } = await cluster(context);
  a.plan = ['', 'QUORUM_NOT_MET'];
  await bucket('default', LATEST).update('key', () => 'x');
  assert.deepEqual([received(), a.writes[0]?.options.attempt], [[3, 0, 0], 2]);
});

void test('a bucket of latest values refuses an update', async (context) => {
  const { a, bucket } = await cluster(context);
  await assert.rejects(bucket('profiles').update('key', String), { reason: 'WRONG_BUCKET_TYPE' });
  assert.deepEqual(a.writes, []);
});
