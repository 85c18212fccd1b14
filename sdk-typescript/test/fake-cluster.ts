// Three fake nodes that own every key in the same order, and a client whose ticks the test makes.
import { setImmediate as turn } from 'node:timers/promises';
import type { TestContext } from 'node:test';
import { Bucket } from '../src/bucket.js';
import { Call } from '../src/call.js';
import { type Codec, type Settings, text } from '../src/index.js';
import { Session } from '../src/session.js';
import type { Attempt } from '../src/transport/attempt.js';
import type { Node } from '../src/transport/node.js';
import { TICK_MILLIS, Ticker } from '../src/transport/ticker.js';
import { FakeNode, type Operation, refusal } from './fake-node.js';

export const HOUR = 3_600_000;
const PATIENCE_MILLIS = 180_000;

export class Owner extends FakeNode {
  readonly operations: Operation[] = [];
  /** The next operations fail for these reasons. An empty one stands for a success. */
  plan: string[] = [];
  retryAfterMillis = 0;
  private holding = false;

  /** Whether the node answers operations as they come. */
  get prompt(): boolean {
    return !this.holding && !this.frozen;
  }

  /** Withholds the answers to operations, but not to pings, until the returned function is called. */
  hold(): () => void {
    let open!: () => void;
    this.gate = new Promise<void>((resolve) => (open = resolve));
    this.holding = true;
    return () => {
      this.holding = false;
      open();
    };
  }

  protected override perform(operation: Operation, authorization: string): object {
    const { id, put, increment, updateSet } = operation;
    this.operations.push(operation);
    const reason = this.plan.shift();
    if (reason) return refusal(id, reason, this.retryAfterMillis);
    if (increment) return { id, increment: { value: increment.amount } };
    if (updateSet) return { id, updateSet: {} };
    const outcome = super.perform(operation, authorization);
    return put ? { id, put: { context: Buffer.from(`after ${String(put.value)}`), version: 1 } } : outcome;
  }
}

/** Lets the event loop turn until the condition holds. */
export async function until(condition: () => unknown): Promise<void> {
  const giveUpAt = Date.now() + PATIENCE_MILLIS;
  while (!condition()) {
    if (Date.now() > giveUpAt) throw new Error(`this never held: ${condition.toString()}`);
    await turn();
  }
}

export function topologyOf(addresses: readonly string[]) {
  const types = { default: undefined, profiles: 'LATEST', names: 'LINEARIZABLE', views: 'COUNTER', carts: 'SET' };
  return {
    clusterId: 'fake',
    epoch: 1,
    level: 11,
    hashSeed: Buffer.alloc(16),
    log2Slots: 4,
    rowWidth: addresses.length,
    nodes: addresses.map((clientAddress) => ({ clientAddress })),
    owners: Array.from({ length: 16 * addresses.length }, (_, position) => position % addresses.length),
    buckets: [
      ...Object.entries(types).map(([name, type], id) => ({
        name,
        id,
        n: addresses.length,
        type: type && `BUCKET_TYPE_${type}`,
      })),
      { name: 'single', id: 9, n: 1 },
      { name: 'future', id: 10, n: addresses.length, type: 99 },
    ],
  };
}

export async function startOwners(context: TestContext) {
  const owners = [new Owner(), new Owner(), new Owner()] as const;
  const addresses = await Promise.all(owners.map((owner) => owner.listen(context)));
  for (const owner of owners) Object.assign(owner, { topology: topologyOf(addresses) });
  return { owners, addresses };
}

/** Replaces `setInterval`, so that the client's ticks come only from the returned function. Its ages go by them too. */
export function manualTicks(context: TestContext): { tick: () => void; running: () => number } {
  const intervals = new Map<object, { task: () => void; millis: number; leftMillis: number }>();
  const clear = globalThis.clearInterval;
  context.mock.method(globalThis, 'setInterval', (task: () => void, millis: number) => {
    const timer: object = { unref: () => timer };
    intervals.set(timer, { task, millis, leftMillis: millis });
    return timer;
  });
  context.mock.method(globalThis, 'clearInterval', (timer: NodeJS.Timeout) => intervals.delete(timer) || clear(timer));
  let passedMillis = 0;
  context.mock.method(Ticker.prototype, 'now', () => {
    const then = passedMillis;
    return {
      get ageMillis() {
        return passedMillis - then;
      },
    };
  });
  const tick = () => {
    passedMillis += TICK_MILLIS;
    for (const interval of [...intervals.values()]) {
      interval.leftMillis -= TICK_MILLIS;
      if (interval.leftMillis > 0) continue;
      interval.leftMillis = interval.millis;
      interval.task();
    }
  };
  // gRPC has intervals too, which are much longer than the client's.
  return { tick, running: () => [...intervals.values()].filter(({ millis }) => millis <= 1000).length };
}

/** Stops `performance.now()`, and returns a function that advances it. */
export function stoppedClock(context: TestContext): (millis: number) => void {
  let now = Math.ceil(performance.now());
  // A mock would record each of the many calls.
  Object.defineProperty(performance, 'now', { value: () => now, configurable: true, writable: true });
  context.after(() => Reflect.deleteProperty(performance, 'now'));
  return (millis) => (now += millis);
}

/** Ends each pause before a retry at once, and returns a list that collects their lengths. */
export function skipPauses(context: TestContext): number[] {
  const pauses: number[] = [];
  const calls = Call.prototype as unknown as { pause(millis: number, then: () => void): void };
  context.mock.method(calls, 'pause', (millis: number, then: () => void) => {
    pauses.push(millis);
    then();
  });
  return pauses;
}

export function openSession(context: TestContext, seed: string, settings: Settings = {}) {
  const session = new Session([seed], { timeout: HOUR, ...settings });
  context.after(() => session.close());
  return { session, bucket: (name: string, codec: Codec<string> = text) => new Bucket(session, name, codec) };
}

/** Returns whether the client has got all that this node is going to send. */
export function isSettled(node: Node, owner: Owner): boolean {
  const stream = node['active'];
  if (!stream) return true;
  if (!stream.greeting) return owner.frozen || owner.ignored !== undefined;
  if (node['successor']) return owner.frozen;
  if (stream.writing && node['unsentCount'] > 0) return false;
  return owner.frozen || (!stream.lag.pinging && (!owner.prompt || !node['callsWait']));
}

/** Starts the cluster, and a client that has a settled stream to the first owner, or to none but the last. */
export async function cluster(
  context: TestContext,
  {
    connected = true,
    offersTransactions = true,
    ...settings
  }: Settings & { connected?: boolean; offersTransactions?: boolean } = {},
) {
  const { tick, running } = manualTicks(context);
  const { owners, addresses } = await startOwners(context);
  for (const owner of owners) owner.offersTransactions = offersTransactions;
  const { session, bucket } = openSession(context, addresses[connected ? 0 : 2]!, settings);
  await session.fetchRing(session.deadlineAfter(), undefined);
  const { nodes } = session.ring;

  const settle = async () => {
    await turn();
    await until(() => owners.every((owner, place) => isSettled(nodes[place]!, owner)));
  };
  /** Lets this time pass in ticks. Messages take no time, unless their node withholds them. */
  const pass = async (millis: number) => {
    await settle();
    for (let passed = 0; passed < millis; passed += TICK_MILLIS) {
      tick();
      await settle();
    }
  };
  await pass(200);

  const [a, b, c] = owners;
  return {
    a,
    b,
    c,
    session,
    bucket,
    pass,
    running,
    /** The client's view of the first owner. */
    first: nodes[0]!,
    /** The number of operations that each owner has received. */
    received: () => owners.map(({ operations }) => operations.length),
  };
}

/** Returns attempts that can only wait in a queue. So many whole calls would take seconds. */
export function bareAttempts(count: number, { needsProof }: { needsProof: boolean }): Attempt[] {
  const end = () => {};
  return Array.from({ length: count }, () => ({ needsProof, end }) as Partial<Attempt> as Attempt);
}

/** Returns an object whose `ended` says whether the call has ended. */
export function watched<T>(call: Promise<T>): { call: Promise<T>; ended: boolean } {
  const state = { call, ended: false };
  const end = () => (state.ended = true);
  call.then(end, end);
  return state;
}
