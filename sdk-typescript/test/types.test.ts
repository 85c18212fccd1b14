import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { Topology, Topology_Bucket, Topology_Node } from '../src/generated/quorate/kv/v1/topology_service.js';
import { BucketType } from '../src/generated/quorate/kv/v1/types.js';
import { Client, LeaseHeldError, LeaseLostError } from '../src/index.js';
import { EMPTY } from '../src/protocol.js';
import { Ring } from '../src/ring.js';
import { Route } from '../src/route.js';
import { Session } from '../src/session.js';
import { Node } from '../src/transport/node.js';
import { until } from './fake-cluster.js';
import { FakeNode, type Operation, refusal } from './fake-node.js';

const HOUR = 3_600_000;
const ANSWER_LOST = 'applied, but answered with OUTCOME_UNKNOWN';

/** Holds one key for all its buckets. */
class TypedNode extends FakeNode {
  /** The next writes fail for these reasons. */
  plan: string[] = [];
  lastPut: Operation['put'];

  protected override perform(operation: Operation, authorization: string): object {
    const { id, put, increment } = operation;
    if (increment) return { id, increment: { value: 2 * increment.amount } };
    if (!put && !operation.delete) return super.perform(operation, authorization);
    this.lastPut = put ?? this.lastPut;
    const reason = this.plan.shift();
    if (reason && reason !== ANSWER_LOST) return refusal(id, reason);
    const outcome = super.perform(operation, authorization);
    const version = this.writes.length;
    this.siblings = put ? [{ value: put.value!, version }] : [];
    if (reason) return refusal(id, 'OUTCOME_UNKNOWN');
    return put ? { id, put: { version } } : outcome;
  }
}

/** The client's ring is older than the cluster's upgrade and its typed buckets. */
async function upgraded(context: TestContext) {
  const node = new TypedNode();
  const client = new Client(await node.listen(context), { timeout: 60_000 });
  context.after(() => client.close());
  node.topology.level = 10;
  await assert.rejects(client.bucket('names').increment('key'), { reason: 'NOT_BUILT' });
  node.topology.level = 11;
  node.topology.buckets.push(
    { name: 'carts', id: 2, type: 'BUCKET_TYPE_SET' },
    { name: 'names', id: 3, type: 'BUCKET_TYPE_LINEARIZABLE' },
  );
  return { node, plain: client.bucket('default'), carts: client.bucket('carts'), names: client.bucket('names') };
}

void test('an increment never rounds', async (context) => {
  const { names } = await upgraded(context);
  assert.equal(await names.increment('key'), 2);
  assert.equal(await names.increment('key', -(2n ** 60n)), -(2n ** 61n));
  await assert.rejects(names.increment('key', 2 ** 52), /was applied.*9007199254740992/);
  for (const amount of [0.5, NaN, 2 ** 53, 2n ** 63n, '1', { ttl: HOUR }]) {
    await assert.rejects(names.increment('key', amount as number), /the amount of an increment/);
  }
});

void test('wrong arguments and types write nothing', async (context) => {
  const { node, plain, carts, names } = await upgraded(context);
  await assert.rejects(carts.add('key', 'book' as never), /an array or a Set/);
  await assert.rejects(carts.add('key', ['book'], { context: EMPTY }), { reason: 'REQUEST_INVALID' });
  await assert.rejects(names.lease('key', 30), { reason: 'REQUEST_INVALID' });
  for (const call of [() => carts.update('key', String), () => plain.members('key'), () => plain.lease('key', HOUR)]) {
    await assert.rejects(call, { reason: 'WRONG_BUCKET_TYPE', outcomeUnknown: false });
  }
  assert.deepEqual(node.writes, []);
});

void test('members are sorted and distinct', async (context) => {
  const { node, carts } = await upgraded(context);
  node.siblings = ['pen', '', 'book', 'pen'].map((item) => ({ value: Buffer.from(item) }));
  assert.deepEqual(await carts.members('key'), ['', 'book', 'pen']);
});

void test('an atomic update outlasts rivals and keeps the expiry', async (context) => {
  const { node, names } = await upgraded(context);
  node.siblings = [{ value: Buffer.from('a'), expireTime: { seconds: 2 ** 32 } }];
  node.plan = Array<string>(6).fill('PRECONDITION_FAILED');
  assert.equal(await names.update('key', (old) => `${old}b`), 'ab');
  assert.equal(node.writes[0]?.options.keptExpiry?.expireTime?.seconds, 2 ** 32);
});

void test('an atomic update is not repeated after an unknown outcome', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = [ANSWER_LOST];
  await assert.rejects(names.update('key', String), { reason: 'OUTCOME_UNKNOWN', outcomeUnknown: true });
  assert.equal(node.writes.length, 1);
});

void test('a refusal settles one open attempt, but not two', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = ['QUORUM_NOT_MET', 'PRECONDITION_FAILED', 'QUORUM_NOT_MET', 'QUORUM_NOT_MET', 'PRECONDITION_FAILED'];
  const create = () => names.put('key', 'a', { context: EMPTY });
  await assert.rejects(create, { reason: 'PRECONDITION_FAILED', outcomeUnknown: false });
  await assert.rejects(create, { outcomeUnknown: true });
});

void test('a lease survives lost answers and keeps its fence', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = [ANSWER_LOST, ANSWER_LOST];
  const lease = await names.lease('key', HOUR);
  await lease.renew();
  assert.deepEqual([lease.held, lease.fence], [true, 1n]);
  await lease.release();
  assert.deepEqual([lease.held, node.siblings], [false, []]);
});

void test('a lease is awaited, and never takes the value of another', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = ['PRECONDITION_FAILED', 'PRECONDITION_FAILED'];
  const lease = await names.lease('key', HOUR, { wait: HOUR });
  node.siblings = [{ value: Buffer.from('rival'), version: 9 }];
  node.plan = ['PRECONDITION_FAILED', 'OUTCOME_UNKNOWN', 'PRECONDITION_FAILED'];
  await assert.rejects(lease.renew(), { reason: 'PRECONDITION_FAILED' });
  assert.equal(lease.signal.aborted, true);
  await lease.release();
  await assert.rejects(names.lease('key', HOUR), { reason: 'PRECONDITION_FAILED' });
  assert.equal(node.writes.length, 1);
});

void test('a lease that was granted late is renewed before its use', async (context) => {
  const { node, names } = await upgraded(context);
  // The first put takes an hour.
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + (node.writes.length > 0 ? HOUR : 0));
  const lease = await names.lease('key', HOUR);
  assert.equal(lease.held, true);
  assert.equal(node.writes.length, 2);
});

void test('a lease ends when it cannot be renewed', { timeout: 120_000 }, async (context) => {
  const { node, names } = await upgraded(context);
  const lease = await names.lease('key', 1000, { wait: HOUR });
  node.plan = Array<string>(1000).fill('STORAGE_FULL');
  await once(lease.signal, 'abort');
  assert.equal(lease.held, false);
});

void test('a lease is renewed in the background', async (context) => {
  const { node, names } = await upgraded(context);
  const { signal } = await names.lease('key', HOUR);
  const now = Date.now.bind(Date);
  context.mock.method(Date, 'now', () => now() + HOUR / 3);
  await once(node, 'batch', { signal });
  assert.equal(node.writes[1]?.options.expireAfter?.seconds, 3601);
});

void test('a call that is aborted as the lease is granted gives it back', async (context) => {
  const { node, names } = await upgraded(context);
  await names.leaseHolder('key');
  const abort = new AbortController();
  node.once('batch', () => abort.abort());
  await assert.rejects(names.lease('key', HOUR, { wait: Infinity, signal: abort.signal }), { reason: 'INTERRUPTED' });
  await until(() => node.writes.length === 2);
  assert.deepEqual(node.siblings, []);
});

void test('a put that lands after the call has failed is taken back', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = Array<string>(3).fill('OUTCOME_UNKNOWN');
  await assert.rejects(names.lease('key', HOUR), { outcomeUnknown: true });
  node.siblings = [{ value: node.lastPut!.value!, version: 1 }];
  await until(() => node.siblings.length === 0);
});

void test('an earlier put that lands after the release is taken back', async (context) => {
  const { node, names } = await upgraded(context);
  node.plan = ['OUTCOME_UNKNOWN'];
  await (await names.lease('key', HOUR)).release();
  node.siblings = [{ value: node.lastPut!.value!, version: 9 }];
  await until(() => node.siblings.length === 0);
});

void test('a failed release hides no error of its block, and is tried again', async (context) => {
  const { node, names } = await upgraded(context);
  const warned = context.mock.method(process, 'emitWarning', () => undefined);
  await assert.rejects(async () => {
    await using lease = await names.lease('key', HOUR);
    node.plan = Array<string>(3).fill('OUTCOME_UNKNOWN');
    throw new RangeError(String(lease.fence));
  }, RangeError);
  assert.match(String(warned.mock.calls[0]?.arguments[0]), /was not released/);
  await until(() => node.siblings.length === 0);
});

void test('time in suspend counts for good', async (context) => {
  const { names } = await upgraded(context);
  const lease = await names.lease('key', HOUR);
  const lost = new Promise((resolve) => lease.onLost(resolve));
  const now = Date.now.bind(Date);
  const suspend = context.mock.method(Date, 'now', () => now() + HOUR);
  assert.ok((await lost) instanceof LeaseLostError);
  suspend.mock.restore();
  assert.equal(lease.held, false);
});

void test('a refusal names the holder', async (context) => {
  const { node, names } = await upgraded(context);
  await names.lease('key', HOUR, { holder: 'web 1' });
  node.plan = ['PRECONDITION_FAILED'];
  await assert.rejects(
    names.lease('key', HOUR),
    (error) => error instanceof LeaseHeldError && error.holder === 'web 1',
  );
  await assert.rejects(names.lease('key', HOUR, { holder: 'é'.repeat(129) }), /258 bytes/);
});

void test('a wider ring adds owners, but a linearizable key stays at its first', () => {
  const nodes = ['a', 'b', 'c'].map((address) => new Node(new Session([], {}), address));
  const scope = { key: 'key', keyBytes: Buffer.from('key'), deadline: 0, options: {} };
  for (const [rowWidth, n] of [
    [1, 1],
    [3, 1],
    [3, 3],
  ] as const) {
    const topology = {
      ...Topology.decode(EMPTY),
      hashSeed: Buffer.alloc(16),
      log2Slots: 4,
      rowWidth,
      owners: Array.from({ length: 16 * rowWidth }, (_, position) => position % rowWidth),
      nodes: nodes.map(({ address }) => ({
        ...Topology_Node.decode(EMPTY),
        clientAddress: address,
        datacenter: address,
      })),
      buckets: [
        { ...Topology_Bucket.decode(EMPTY), name: 'default', n },
        { ...Topology_Bucket.decode(EMPTY), name: 'names', n: 1, type: BucketType.LINEARIZABLE },
      ],
    };
    const ring = new Ring(topology, [], 'c', (wanted) => nodes.find(({ address }) => address === wanted)!);
    assert.deepEqual(ring.owners('default', scope.keyBytes), nodes.slice(0, n));
    const chosen = ['default', 'names'].map((bucket) => new Route({ ...scope, bucket }).choose(ring)?.address);
    assert.deepEqual(chosen, ['c', 'a']);
  }
});
