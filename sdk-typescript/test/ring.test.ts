import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { slot } from '../src/ring.js';

void test('slots agree with the vectors', () => {
  const rows = readFileSync('../docs/hash-vectors.csv', 'utf8').trim().split('\n').slice(1);
  assert.ok(rows.length > 10);
  for (const [seed = '', bucketId, described = '', , of1024, of65536, note] of rows.map((row) => row.split(','))) {
    const [kind, text = ''] = described.split(':');
    const key = kind === 'hex' ? Buffer.from(text, 'hex') : Buffer.from(Array.from({ length: Number(text) }, (_, i) => i % 256));
    const slots = [10, 16].map((log2) => slot(Buffer.from(seed, 'hex'), Number(bucketId), key, log2));
    assert.deepEqual(slots, [Number(of1024), Number(of65536)], note);
  }
});
