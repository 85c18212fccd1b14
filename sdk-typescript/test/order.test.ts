import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { keyDraw, order } from '../src/order.js';

function rowsOf(file: string): string[][] {
  const rows = readFileSync(`../integration-tests/sdk-conformance/${file}`, 'utf8').trim().split('\n').slice(1);
  assert.ok(rows.length >= 10);
  return rows.map((row) => row.split(','));
}

void test('owners are ordered as in the vectors that nodes and all SDKs share', () => {
  for (const row of rowsOf('order-vectors.csv')) {
    const [lags, shares, tries, far, draw, linearizable, expected] = row.map((cell) => cell.split(' ').map(Number));
    const owners = lags!.map((lagMillis, place) => ({
      lagMillis,
      share: shares![place]!,
      tries: tries![place]!,
      far: far![place] === 1,
    }));
    assert.deepEqual(order(owners, draw![0]!, linearizable![0] === 1), expected, row.join());
  }
});

void test('keys have the draws of the shared vectors', () => {
  for (const [hex, draw] of rowsOf('draw-vectors.csv')) assert.equal(keyDraw(Buffer.from(hex!, 'hex')), Number(draw));
});
