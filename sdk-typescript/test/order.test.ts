import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyDraw, order } from '../src/order.js';
import { rowsOf } from './vectors.js';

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
