import { randomBytes } from 'node:crypto';
import { RetryBudget } from './budget.js';
import { Call, type CallHost, type RetryRules } from './call.js';
import { ContextCache } from './contexts.js';
import type { Counters } from './counters.js';
import { interrupted, QuorateError } from './errors.js';
import { Topology } from './generated/quorate/kv/v1/topology_service.js';
import { Lanes } from './lanes.js';
import { EMPTY } from './protocol.js';
import { Ring } from './ring.js';
import type { Scope } from './scope.js';
import type { Settings } from './settings.js';
import { Credentials } from './transport/credentials.js';
import { Node, type NodeHost } from './transport/node.js';
import { Ticker } from './transport/ticker.js';

const DEFAULT_TIMEOUT_MILLIS = 5000;
const REFRESH_INTERVAL_MILLIS = 250;
const MAX_SEARCHING = 4096;

/** Holds the state that all calls of one client share, and keeps its ring current. */
export class Session implements CallHost, NodeHost {
  readonly counters: Counters = {
    retries: 0,
    freeMoves: 0,
    writesHeld: 0,
    redials: 0,
    retriesRefused: 0,
    queueFull: 0,
    contextsForgotten: 0,
    transactRepeats: 0,
    transactTimeouts: 0,
  };
  readonly budget = new RetryBudget();
  readonly lanes = new Lanes();
  readonly contexts = new ContextCache(this.counters);
  readonly connected = new Set<Node>();
  readonly ticker = new Ticker();
  readonly pausedCalls = new Set<() => void>();
  readonly credentials: Credentials;
  readonly writer: string;
  ring: Ring;
  closed = false;
  requestBytes = 0;
  private readonly searches = new Lanes();
  /** The calls that wait for a separator, in all buckets. */
  private searching = 0;
  private refreshing = false;
  private fetchesBegun = 0;
  /** The number of the last fetch that brought a ring. */
  private lastFetched = 0;

  constructor(
    private readonly seeds: readonly string[],
    readonly settings: Settings,
  ) {
    this.credentials = new Credentials(settings);
    this.writer = settings.writer ?? randomBytes(8).toString('base64url');
    this.ring = this.ringOf(Topology.decode(EMPTY), []);
  }

  deadlineAfter(timeoutMillis = this.settings.timeout ?? DEFAULT_TIMEOUT_MILLIS): number {
    return performance.now() + timeoutMillis;
  }

  rotateToken(token: string): void {
    const changed = this.credentials.rotateToken(token, this.seeds);
    if (!changed) return;
    for (const node of [...this.connected]) node.renew();
    // A topology lists only the buckets in which its user has a right.
    this.refresh();
  }

  close(): void {
    this.closed = true;
    for (const node of this.connected) node.disconnect(new Error('the client is closed'));
    for (const resume of this.pausedCalls) resume();
  }

  /** Waits for this time. It rejects as soon as the signal aborts or the client closes. */
  async pause(millis: number, signal: AbortSignal | undefined): Promise<void> {
    await new Promise<void>((resolve) => {
      const resume = () => {
        clearTimeout(timer);
        this.pausedCalls.delete(resume);
        signal?.removeEventListener('abort', resume);
        resolve();
      };
      const timer = setTimeout(resume, this.closed || signal?.aborted ? 0 : millis);
      this.pausedCalls.add(resume);
      signal?.addEventListener('abort', resume);
    });
    if (this.closed) throw new QuorateError('CLIENT_CLOSED', 'the client is closed');
    if (signal?.aborted) throw interrupted(signal);
  }

  /** Tells later whether a ring was fetched meanwhile. A fetch that is under way may lack a new bucket, so it counts only for the first ring. */
  private watchFetches(): () => boolean {
    const { ring, fetchesBegun } = this;
    return () => (ring.epoch ? this.lastFetched > fetchesBegun : this.ring !== ring);
  }

  /** Fetches the topology. Calls take turns, so that one fetches it and each keeps its own deadline. */
  discover({ deadline, options: { signal } }: Scope): Promise<void> {
    const hasFreshRing = this.watchFetches();
    return this.lanes.run(topologyScope(deadline, signal), async () => {
      if (!hasFreshRing()) await this.fetchRing(deadline, signal);
    });
  }

  /**
   * Fetches the topology if it lacks the bucket's separator: the client may have no ring yet, or the bucket was created
   * since. The calls for one bucket end in order, so that a write does not overtake one that has waited for the ring.
   */
  async findSeparator(scope: Scope): Promise<void> {
    const hasFreshRing = this.watchFetches();
    const isMissing = !this.ring.hasSeparator(scope.bucket);
    const lane = { ...scope, keyBytes: EMPTY };
    if (!isMissing && !this.searches.isBusy(lane)) return;
    if (this.searching === MAX_SEARCHING) {
      this.counters.queueFull++;
      const message = `${MAX_SEARCHING} calls of this client wait for the list of buckets; make fewer at once`;
      throw new QuorateError('OVERLOADED', message, scope.key);
    }
    this.searching++;
    try {
      await this.searches.run(lane, async () => {
        if (isMissing && !hasFreshRing()) await this.discover(scope);
      });
    } finally {
      this.searching--;
    }
  }

  /** Fetches the topology in the background. The rate is limited, because it changes constantly while slots move. */
  refresh(source?: Node): void {
    if (!this.ring.epoch || this.refreshing || this.closed) return;
    this.refreshing = true;
    const rest = () => setTimeout(() => (this.refreshing = false), REFRESH_INTERVAL_MILLIS).unref();
    // A failure needs no handling: the next message with a newer epoch, or the next lost connection, tries again.
    this.fetchRing(this.deadlineAfter(), undefined, source).then(rest, rest);
  }

  /** Asks a node that has served the bucket how it lists that. If this fails, an earlier listing will do. */
  async learnBucket({ bucket, options: { timeout, signal } }: Scope, source: Node | undefined): Promise<void> {
    try {
      await this.fetchRing(this.deadlineAfter(timeout), signal, source, { persistent: !this.ring.bucket(bucket) });
    } catch (error) {
      if (!this.ring.bucket(bucket)) throw error;
    }
  }

  async fetchRing(deadline: number, signal: AbortSignal | undefined, source?: Node, rules?: RetryRules): Promise<void> {
    const scope = topologyScope(deadline, signal);
    const call = new Call(this, scope, { kind: 'topology', message: { knownEpoch: 0n } }, rules);
    const number = ++this.fetchesBegun;
    const { topology } = await call.run(source);
    if (topology && topology.epoch >= this.ring.epoch) {
      this.ring = this.ringOf(topology, this.ring.nodes);
      this.lastFetched = Math.max(this.lastFetched, number);
    }
  }

  /** Builds a ring that keeps the connections to known nodes. A node that has left closes its own when it stops. */
  private ringOf(topology: Topology, known: readonly Node[]): Ring {
    const nodes = new Map(known.map((node) => [node.address, node]));
    return new Ring(topology, this.seeds, this.settings.datacenter, (address) => {
      const node = nodes.get(address) ?? new Node(this, address);
      nodes.set(address, node);
      return node;
    });
  }
}

function topologyScope(deadline: number, signal: AbortSignal | undefined): Scope {
  return { bucket: '', key: '', keyBytes: EMPTY, deadline, options: { signal } };
}
