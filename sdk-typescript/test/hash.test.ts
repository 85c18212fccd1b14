import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { keyHash, slot } from '../src/hash.js';

/** A vector gives its key in hex, or as the length of a run of ascending bytes. */
function keyOf(description: string): Uint8Array {
  const [kind, text = ''] = description.split(':');
  return kind === 'hex' ? Buffer.from(text, 'hex') : Uint8Array.from({ length: Number(text) }, (_, i) => i % 256);
}

void test('keys are placed as in the vectors that all SDKs share', () => {
  const rows = readFileSync('../docs/hash-vectors.csv', 'utf8').trim().split('\n').slice(1);
  assert.ok(rows.length > 10);
  for (const row of rows) {
    const [seed = '', bucketId, key = '', hash, of1024, of65536, note, separator = ''] = row.split(',');
    const bucket = { id: Number(bucketId), separator: Buffer.from(separator, 'hex') };
    const input = [Buffer.from(seed, 'hex'), bucket, keyOf(key)] as const;
    assert.equal(slot(...input, 10), Number(of1024), note);
    assert.equal(slot(...input, 16), Number(of65536), note);
    assert.equal(keyHash(...input).toString('hex'), hash, note);
  }
});
