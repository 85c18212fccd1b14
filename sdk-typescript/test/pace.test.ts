import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyDraw, Pace } from '../src/transport/pace.js';
import { connected, type Operation } from './fake-node.js';

const DRAWS = Array.from({ length: 100 }, (_, number) => keyDraw(Buffer.from(`key${number}`)));

function percentKept(first: Pace, other: Pace, now: number, read = false): number {
  return DRAWS.filter((draw) => !first.yieldsTo(other, read, draw, now)).length;
}

void test('a restarted node gets its keys back gradually', () => {
  const [restarted, other] = [new Pace(), new Pace()];
  restarted.greeted(1n, 0);
  restarted.greeted(1n, 0);
  assert.equal(percentKept(restarted, other, 0), 100);
  restarted.greeted(2n, 0);
  assert.equal(percentKept(restarted, other, 0), 0);
  assert.ok(Math.abs(percentKept(restarted, other, 15_000) - 25) <= 5);
  assert.equal(percentKept(restarted, other, 30_000), 100);
  other.beginRamp(1000);
  assert.equal(percentKept(restarted, other, 2000), 100);
  assert.ok(Math.abs(percentKept(other, restarted, 2000) - 25) <= 5);
});

void test('only reads leave a slow node, until it answers fast', () => {
  const [slow, other] = [new Pace(), new Pace()];
  slow.startTiming(0);
  slow.measured(40);
  assert.equal(percentKept(slow, other, 0, true), 100);
  other.measured(1);
  assert.equal(percentKept(slow, other, 0, true), 0);
  assert.equal(percentKept(slow, other, 0), 100);
  assert.equal(percentKept(slow, other, 250, true), 100);
  slow.measured(2);
  assert.equal(percentKept(slow, other, 0, true), 100);
});

void test('a refusal does not make a node seem fast', async (context) => {
  const { node, bucket } = await connected(context);
  Object.assign(node, { perform: ({ id }: Operation) => ({ id, error: { code: 8 } }) });
  const measured = context.mock.method(Pace.prototype, 'measured');
  await assert.rejects(bucket.get('key'));
  assert.ok(measured.mock.calls.some((call) => call.arguments[0] >= 500));
});
