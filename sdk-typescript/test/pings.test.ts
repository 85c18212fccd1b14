import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Lag } from '../src/transport/lag.js';
import { TICK_MILLIS } from '../src/transport/ticker.js';
import { cluster, openSession, startOwners, until } from './fake-cluster.js';

function wait(lag: Lag, millis: number): void {
  for (let passed = 0; passed < millis; passed += TICK_MILLIS) lag.tick(true);
}

void test('the lag is the time of the last or the open ping, less the lowest', () => {
  const lag = new Lag();
  const ping = (millis: number) => {
    lag.pinged();
    wait(lag, millis);
    lag.ponged();
    return lag.millis;
  };
  lag.greeted();
  assert.deepEqual([80, 110, 60, 100].map(ping), [0, 30, 0, 40]);
  lag.pinged();
  wait(lag, 70);
  assert.equal(lag.millis, 40);
  wait(lag, 70);
  lag.heard();
  assert.equal(lag.millis, 80, 'only a pong ends a ping');
});

void test('a distant node is not late during its first ping', () => {
  const lag = new Lag();
  wait(lag, 200);
  lag.greeted();
  lag.pinged();
  wait(lag, 100);
  assert.equal(lag.millis, 0);
});

void test('a client announces itself, pings once after the greeting, and has no timer while idle', async (context) => {
  const { a, bucket, pass, running } = await cluster(context);
  assert.equal(a.routing, 'share');
  for (let call = 0; call < 20; call++) {
    await bucket('default').get('key');
    await pass(50);
  }
  await pass(1000);
  assert.equal(a.pings, 1);
  assert.equal(running(), 0);
});

void test('a waiting call causes a ping after 10 ms, and at most one in 100 ms', async (context) => {
  const { a, bucket, pass, received } = await cluster(context);
  const answer = a.hold();
  const get = bucket('default').get('key');
  await pass(10);
  assert.equal(a.pings, 1);
  await pass(5);
  assert.equal(a.pings, 2);
  await pass(100);
  assert.equal(a.pings, 2);
  await pass(5);
  assert.equal(a.pings, 3);
  await pass(300);
  answer();
  await get;
  assert.deepEqual(received(), [1, 0, 0], 'a node that answers pings is not late');
});

void test('a page waits only after 500 ms, and then leaves a frozen node but no healthy one', async (context) => {
  const { a, b, session, bucket, pass } = await cluster(context);
  const realTimeout = setTimeout;
  let endPatience!: () => void;
  context.mock.method(globalThis, 'setTimeout', (task: () => void, millis: number) => {
    if (millis !== 500) return realTimeout(task, millis);
    endPatience = task;
    return realTimeout(() => undefined, 0);
  });
  a.hold();
  a.withholdsPages = true;
  const page = bucket('default').scan().next();
  await until(() => a.scans === 1);
  await pass(495);
  assert.deepEqual([a.pings, session.ticker['timer']], [1, undefined]);

  endPatience();
  await pass(1000);
  assert.ok(a.pings > 1);
  assert.equal(b.scans, 0);
  a.freeze();
  await pass(500);
  await page;
  assert.equal(b.scans, 1);
});

void test('a frozen node gets one ping and no further calls, until it answers in time again', async (context) => {
  const { a, bucket, pass, running, received } = await cluster(context);
  const notes = bucket('default');
  a.freeze();
  const get = notes.get('key');
  await pass(50);
  await get;
  await notes.put('key', 'value');
  await pass(2000);
  assert.deepEqual([a.pings, received()], [2, [1, 2, 0]]);
  assert.equal(running(), 1, 'only the watchdog of the stream that owes an answer is left');

  a.thaw();
  await pass(0);
  await notes.get('key');
  await pass(0);
  assert.deepEqual([a.pings, received()], [3, [1, 3, 0]], 'the slow pong leaves it late, and routing pings it');
  await notes.get('key');
  assert.deepEqual(received(), [2, 3, 0]);
});

void test('a stream whose ping is never answered is given up', async (context) => {
  const { a, session, pass, first } = await cluster(context, { connected: false });
  a.once('ping', () => a.freeze());
  await session.fetchRing(session.deadlineAfter(), undefined, first);
  await pass(24_000);
  assert.equal(first.down, false);
  await pass(1000);
  assert.equal(first.down, true);
});

void test('a blocked event loop makes no node late, and the ticks keep no process alive', async (context) => {
  const { owners, addresses } = await startOwners(context);
  const { session, bucket } = openSession(context, addresses[0]!);
  const [a] = owners;
  await bucket('default').get('key');
  const { lag } = session.ring.nodes[0]!['active']!;

  const answer = a.hold();
  const get = bucket('default').get('key');
  assert.equal(session.ticker['timer']?.hasRef(), false);
  // The fake node shares the client's event loop, so this blocks the client while its ping is open.
  a.once('ping', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100));
  await until(() => a.pings >= 2 && !lag.pinging);
  answer();
  await get;
  await bucket('default').get('key');
  assert.deepEqual(
    owners.map(({ operations }) => operations.length),
    [3, 0, 0],
  );
});
