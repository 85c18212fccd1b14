import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ActionOptions, Client } from '../src/index.js';

void test('transactions: no condition gets lost', () => {
  const client = new Client([]);
  const mistakes = [
    { ifVersion: undefined },
    { ifAbsent: null },
    { ifVersion: '7' },
    { ifAbsent: true, ifVersion: 7n },
    { ifCurrent: true },
  ];
  for (const options of mistakes) {
    assert.throws(
      () => client.transaction().put(client.bucket('users'), '17', 'Ann', options as ActionOptions),
      TypeError,
    );
  }
});

void test('transactions: an empty request id is refused', async () => {
  const client = new Client([]);
  await assert.rejects(client.transaction().delete(client.bucket('users'), '17').commit({ requestId: '' }), TypeError);
});
