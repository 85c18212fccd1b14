import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { MAX_RETIRED } from '../src/transport/node.js';
import { isSettled, manualTicks, openSession, startOwners, topologyOf, until, watched } from './fake-cluster.js';
import { listen, startGateway } from './gateway.js';

/** Connects a client to a load balancer that takes the nodes in turn. The ring's only address drops all connections. */
async function balanced(context: TestContext) {
  const { tick } = manualTicks(context);
  let now = Math.ceil(performance.now());
  context.mock.method(performance, 'now', () => now);
  const { owners, addresses } = await startOwners(context);
  const hidden = await listen(context, (socket) => socket.destroy());
  for (const owner of owners) owner.topology = topologyOf([hidden]);

  const { address, connections } = await startGateway(context, addresses);
  const { session, bucket } = openSession(context, address);
  await bucket('default').get('key');
  const seed = session.ring.nodes[1]!;
  await until(() => isSettled(seed, owners[0]));
  const ticks = (count: number) => Array.from({ length: count }, tick);
  ticks(30);
  return { owners, connections, ring: session.ring, seed, bucket, ticks, passSecond: () => (now += 1000) };
}

void test('a client may connect again only at an address that the ring does not list', async (context) => {
  const { ring } = await balanced(context);
  assert.deepEqual(
    ring.nodes.map((node) => ring.isOnlySeed(node)),
    [false, true],
  );
});

void test('a client leaves a node with the share 0, at most once a second, and its calls finish', async (context) => {
  const { owners, connections, seed, bucket, passSecond } = await balanced(context);
  const [a, b, c] = owners;
  passSecond();
  const answer = a.hold();
  const put = bucket('default').put('key', 'value');
  await until(() => a.writes.length === 1);
  a.announce(0);
  b.announce(0);
  await until(() => seed.share === 0);
  const other = bucket('default').put('other', 'value');
  await until(() => b.pings === 1);
  await bucket('default').get('key');
  assert.deepEqual(connections, { opened: 2, closed: 0 });

  answer();
  await Promise.all([put, other]);
  await until(() => connections.closed === 1);
  passSecond();
  await bucket('default').get('key');
  await until(() => seed.share === 100);
  await bucket('default').put('last', 'value');
  assert.deepEqual([connections.opened, c.writes.length], [3, 1]);
});

void test('a client leaves a frozen node, hedges on the new connection, and holds back its writes', async (context) => {
  const { owners, seed, bucket, ticks, passSecond } = await balanced(context);
  const [a, b] = owners;
  passSecond();
  a.freeze();
  b.freeze();
  const get = bucket('default').get('key');
  await until(() => a.operations.length === 2);
  ticks(8);
  await until(() => b.streams === 1);
  const put = bucket('default').put('key', 'value');
  await until(() => seed['queue'].toArray().some(({ request }) => request.kind === 'put'));

  b.thaw();
  await put;
  await until(() => !seed['active']!.lag.pinging);
  ticks(4);
  await get;
  assert.deepEqual([a.writes.length, b.operations.length], [0, 2]);
});

void test('the connections that a client has left are bounded', async (context) => {
  const { owners, connections, seed, bucket, ticks, passSecond } = await balanced(context);
  for (const owner of owners) {
    owner.hold();
    owner.announce(0);
  }
  await until(() => seed.share === 0);
  for (let left = 0; left <= MAX_RETIRED; left++) {
    const stream = seed['active']!;
    watched(bucket('views').increment('key'));
    await until(() => !stream.idle);
    passSecond();
    ticks(1);
    await until(() => seed['active'] !== stream);
  }
  assert.equal(seed['retired'].size, MAX_RETIRED);
  await until(() => connections.closed === 1);
});
