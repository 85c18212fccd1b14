import type { Counters } from '../counters.js';
import { QuorateError } from '../errors.js';
import type { PipelineResponse_Greeting } from '../generated/quorate/kv/v1/kv_service.js';
import type { Moment } from '../moment.js';
import { FULL_SHARE, TOLERATED_LAG_MILLIS } from '../order.js';
import { payloadBytes } from '../protocol.js';
import { PATIENCE_MILLIS } from '../retry.js';
import { warnOnce } from '../warnings.js';
import type { Attempt } from './attempt.js';
import type { Credentials } from './credentials.js';
import { DOUBT_MILLIS, SILENCE_MILLIS, USUAL_WAIT_MILLIS } from './lag.js';
import { Pipeline, type PipelineOwner } from './pipeline.js';
import { Redials } from './redials.js';
import { grpcError } from './status.js';
import { TICK_MILLIS, type Ticker, type Ticking } from './ticker.js';

export const MAX_QUEUED = 4096;
const MAX_BATCH_OPERATIONS = 1024;
const FULL_BATCH_BYTES = 1 << 20;
/** A connection that no call has asked for is opened at most once in this time. */
const RECONNECT_INTERVAL_MILLIS = 1000;
/** A load balancer may choose the node that hangs again, so such a connection has little time for its greeting. */
const REPLACEMENT_TIMEOUT_SECONDS = 1;
const RENEWAL_INTERVAL_MILLIS = 1000;
/** Calls wait for the greeting on a stream with a new token, so this is shorter than their default timeout. */
const RENEWAL_TIMEOUT_SECONDS = 3;
/** An answer shows for this long that a stream works. */
const PROOF_LIFETIME_MILLIS = 1000;
/** For this time after it has answered OVERLOADED, a node gets no retry or hedge without budget. */
const OVERLOAD_MEMORY_MILLIS = 1000;
/** So many earlier streams may still wait for answers. */
export const MAX_RETIRED = 32;

/** What a node needs from its client. */
export interface NodeHost {
  readonly ring: { readonly clusterId: string; readonly epoch: bigint; isOnlySeed(node: Node): boolean };
  readonly closed: boolean;
  readonly credentials: Credentials;
  readonly counters: Counters;
  readonly ticker: Ticker;
  /** Each node keeps itself in this set while it has a connection. */
  readonly connected: Set<Node>;
  /** Fetches the topology in the background, preferably from the given node. */
  refresh(source?: Node): void;
}

/**
 * The queue, the connection and the health of one node. Attempts stay in the queue until the node has greeted, so a
 * connection that fails before then has certainly written nothing.
 */
export class Node implements PipelineOwner, Ticking {
  /** A node is down from the failure of its connection until it greets on another. */
  down = false;
  private readonly queue: Attempt[] = [];
  /** Up to MAX_QUEUED writes that wait for a pong, oldest first. */
  private readonly held = new Set<Attempt>();
  /** The attempts, sent or not, for which calls still wait. */
  private readonly waiting = new Set<Attempt>();
  /** Pages that were sent and do not count as waiting yet, each with the timer that ends this. */
  private readonly recentPages = new Map<Attempt, NodeJS.Timeout>();
  /** The sum of this node's ticks. */
  private tickedMillis = 0;
  private nextReconnectAt = 0;
  private readonly redials = new Redials();
  private overloadedAt: Moment | undefined;
  private active: Pipeline | undefined;
  /** A stream with a new token, or on a new connection. It becomes the active one when the node greets on it. */
  private successor: Pipeline | undefined;
  /** Earlier streams. Each is closed once its attempts have their answers. */
  private readonly retired = new Set<Pipeline>();
  /** If the node has refused the new token, it is offered again from this time on. */
  private nextRenewalAt: number | undefined;

  constructor(
    private readonly host: NodeHost,
    readonly address: string,
  ) {}

  get share(): number {
    return this.active?.share ?? FULL_SHARE;
  }

  get lagMillis(): number {
    return this.active?.lag.millis ?? 0;
  }

  /** Whether the node is neither down nor silent. A node that the client has not needed yet counts as responsive. */
  get responsive(): boolean {
    return !this.down && !this.active?.lag.silent;
  }

  /** Whether calls would do better at a healthy node. */
  get ailing(): boolean {
    return !this.responsive || this.share === 0 || this.lagMillis > TOLERATED_LAG_MILLIS;
  }

  get inDoubt(): boolean {
    return this.active?.lag.inDoubt ?? false;
  }

  /** Whether the node is down, or has been asked and has not answered for as long as a silence takes. */
  get unheard(): boolean {
    return this.down || (this.inDoubt && this.active!.proofAgeMillis >= SILENCE_MILLIS);
  }

  /** This may hold without a connection, since an attempt is then sent only after a greeting. */
  get takesFreeMoves(): boolean {
    if (this.active?.greeting && this.active.lag.silent) return false;
    return !this.overloadedAt || this.overloadedAt.ageMillis > OVERLOAD_MEMORY_MILLIS;
  }

  noteOverload(): void {
    this.overloadedAt = this.host.ticker.now();
  }

  /** Pings the node unless it has just answered. */
  probe(): void {
    this.demandProof(DOUBT_MILLIS);
  }

  /** Opens a connection beside one that a gateway on the way may have forgotten. The node may also just be paused. */
  redial(): void {
    const { active, host, redials } = this;
    // A load balancer gets its new connections sooner.
    if (!active?.greeting || this.successor || host.ring.isOnlySeed(this)) return;
    if (redials.claim(host.ticker.now(), active.proofAgeMillis)) this.openSecondConnection(redials.greetingSeconds);
  }

  /** Lets a node that is down or late show that it has recovered. */
  check(): void {
    const { active, host } = this;
    if (host.closed) return;
    if (!active) {
      if (this.down && performance.now() >= this.nextReconnectAt) this.connect();
    } else if (active.lag.pingIsDue) {
      active.ping();
      host.ticker.add(this);
    } else if (active.lag.silent && !active.lag.answersPings && active.idle) {
      // This node owes no answer and takes no pings, so it would never send anything on this connection.
      this.replaceConnection();
    }
  }

  /** Queues an attempt, and connects if necessary. */
  send(attempt: Attempt): void {
    if (this.queue.length >= MAX_QUEUED) return this.refuseSurplus(attempt);
    if (this.nextRenewalAt !== undefined && !this.successor && performance.now() >= this.nextRenewalAt) {
      this.successor = this.open(this.active?.channel, RENEWAL_TIMEOUT_SECONDS);
    }
    this.beginWait(attempt);
    this.waiting.add(attempt);
    this.queue.push(attempt);
    this.host.ticker.add(this);
    if (this.active) this.leaveIfAiling();
    else this.connect();
    this.flushSoon();
  }

  /** Notes that no call waits for the attempt any more. */
  release(attempt: Attempt): void {
    if (attempt.boot === undefined) this.held.delete(attempt);
    if (this.waiting.delete(attempt)) return;
    clearTimeout(this.recentPages.get(attempt));
    this.recentPages.delete(attempt);
  }

  tick(): boolean {
    const callsWait = this.waiting.size > 0;
    this.tickedMillis += TICK_MILLIS;
    if (this.active) this.tickLag(this.active, callsWait);
    for (const old of this.retired) this.tickLag(old, !old.idle);
    if (callsWait) {
      this.check();
      this.leaveIfAiling();
      this.reviewWaiting();
    }
    return this.waiting.size > 0 || (this.active?.lag.timing ?? false);
  }

  /** Replaces the stream of a connected node, because a stream keeps the token that it was opened with. */
  renew(): void {
    if (this.successor) this.discard(this.successor, new Error('the token has changed again'));
    this.nextRenewalAt = undefined;
    this.successor = this.open(this.active?.channel, RENEWAL_TIMEOUT_SECONDS);
  }

  /** Closes the connection, and fails all attempts that were sent or queued. */
  disconnect(cause: Error): void {
    if (!this.active?.greeting) this.nextReconnectAt = performance.now() + RECONNECT_INTERVAL_MILLIS;
    for (const pipeline of [this.successor, ...this.retired]) {
      if (pipeline) this.discard(pipeline, new Error(cause.message));
    }
    if (this.active) this.discard(this.active, cause);
    this.nextRenewalAt = undefined;
    this.down = true;
    this.host.connected.delete(this);
    for (const attempt of this.takeUnsent()) attempt.end(grpcError(this.address, cause, 'CONNECT_FAILED'));
    this.host.refresh();
  }

  onMessage(pipeline: Pipeline, epoch: bigint): void {
    if (pipeline === this.successor) this.promoteSuccessor();
    if (pipeline === this.active) {
      this.down = false;
      if (this.held.size > 0 && this.demandProof(PROOF_LIFETIME_MILLIS)) this.queue.push(...this.takeUnsent());
      if (pipeline.lag.timing) this.host.ticker.add(this);
    }
    for (const old of this.retired) {
      if (old.idle || this.retired.size > MAX_RETIRED) this.discard(old, new Error('the stream has been replaced'));
    }
    if (epoch > this.host.ring.epoch) this.host.refresh(this);
    this.flushSoon();
  }

  onEnd(pipeline: Pipeline, cause: Error): void {
    if (pipeline === this.active && !this.successor) {
      if (pipeline.greeting && grpcError(this.address, cause, 'CONNECTION_LOST').reason === 'CONNECTION_LOST')
        this.reconnect(cause);
      else this.disconnect(cause);
      return;
    }
    if (pipeline === this.active) {
      this.promoteSuccessor();
    } else if (pipeline === this.successor && !this.replacingConnection) {
      this.nextRenewalAt = performance.now() + RENEWAL_INTERVAL_MILLIS;
      warnOnce(`${this.address} has not accepted the new token yet, so its calls still use the earlier one`);
    }
    this.discard(pipeline, cause);
    this.flushSoon();
  }

  /** A gateway may have reset an idle connection, which says nothing about the node. So unsent attempts get one more. */
  private reconnect(cause: Error): void {
    const unsent = this.takeUnsent().filter(({ ended }) => !ended);
    this.queue.push(...unsent.filter(({ outlived }) => outlived));
    this.disconnect(cause);
    for (const attempt of unsent) {
      attempt.outlived = true;
      if (!attempt.ended) this.send(attempt);
    }
  }

  /** Removes the held and the queued attempts, and returns them oldest first. */
  private takeUnsent(): Attempt[] {
    const unsent = [...this.held, ...this.queue.splice(0)];
    this.held.clear();
    return unsent;
  }

  /** Returns whether the node has answered within this time, or offers no pings. Otherwise a ping is open afterwards. */
  private demandProof(withinMillis: number): boolean {
    const { active } = this;
    if (!active?.lag.answersPings || active.proofAgeMillis <= withinMillis) return true;
    if (!active.lag.pinging) active.ping(this.waiting);
    this.host.ticker.add(this);
    return false;
  }

  private hold(write: Attempt): void {
    if (this.held.size === MAX_QUEUED) return this.refuseSurplus(write);
    this.held.add(write);
    this.host.counters.writesHeld++;
  }

  private refuseSurplus(attempt: Attempt): void {
    this.host.counters.queueFull++;
    const message = `${MAX_QUEUED} calls of this client wait for ${this.address}; make fewer at once`;
    attempt.end(new QuorateError('OVERLOADED', message));
  }

  /** Calls that had no budget may leave a stream as soon as it is silent. */
  private tickLag({ lag }: Pipeline, callsWait: boolean): void {
    const wasSilent = lag.silent;
    lag.tick(callsWait);
    if (lag.silent && !wasSilent) for (const attempt of this.waiting) attempt.nextReviewAt = 0;
  }

  private beginWait(attempt: Attempt): void {
    attempt.waitingSince = this.tickedMillis;
    attempt.nextReviewAt = this.tickedMillis + USUAL_WAIT_MILLIS;
  }

  /** A page takes long at a healthy node too, and a watch of a quiet bucket would ping for ever. */
  private deferWait(page: Attempt): void {
    const resume = () => {
      this.recentPages.delete(page);
      this.beginWait(page);
      this.waiting.add(page);
      this.host.ticker.add(this);
    };
    const millis = Math.min(PATIENCE_MILLIS, Math.max(0, page.deadline - performance.now()) / 2);
    this.waiting.delete(page);
    this.recentPages.set(page, setTimeout(resume, millis).unref());
  }

  /** The pauses between the reviews of an attempt grow, so that thousands of waiting calls cost little. */
  private reviewWaiting(): void {
    const { ailing } = this;
    for (const attempt of this.waiting) {
      const waitedMillis = this.tickedMillis - attempt.waitingSince;
      // The oldest attempts come first, so a healthy node costs one look.
      if (!ailing && !attempt.stranded && waitedMillis <= PATIENCE_MILLIS) return;
      if (this.tickedMillis <= attempt.nextReviewAt) continue;
      attempt.nextReviewAt = this.tickedMillis + waitedMillis / 4;
      attempt.review(waitedMillis);
    }
  }

  private connect(): void {
    this.nextReconnectAt = performance.now() + RECONNECT_INTERVAL_MILLIS;
    this.active = this.open();
  }

  /** Behind a load balancer, only a new connection leads to another node. */
  private leaveIfAiling(): void {
    if (this.ailing && this.host.ring.isOnlySeed(this)) this.replaceConnection();
  }

  /** Opens a second connection, which takes over when a node greets on it. Calls under way finish on the first. */
  private replaceConnection(): void {
    if (!this.active?.greeting || this.successor || performance.now() < this.nextReconnectAt) return;
    this.nextReconnectAt = performance.now() + RECONNECT_INTERVAL_MILLIS;
    this.openSecondConnection(REPLACEMENT_TIMEOUT_SECONDS);
  }

  private openSecondConnection(greetingTimeoutSeconds: number): void {
    this.host.counters.redials++;
    this.successor = this.open(undefined, greetingTimeoutSeconds);
  }

  private get replacingConnection(): boolean {
    return this.successor !== undefined && this.successor.channel !== this.active?.channel;
  }

  private promoteSuccessor(): void {
    if (this.replacingConnection) {
      for (const attempt of this.waiting) attempt.stranded = attempt.boot !== undefined;
      for (const page of this.recentPages.keys()) page.stranded = true;
    }
    if (this.active) this.retired.add(this.active);
    this.active = this.successor;
    this.successor = undefined;
    this.nextRenewalAt = undefined;
  }

  /** Closes a stream, and its connection unless another stream shares that. */
  private discard(pipeline: Pipeline, cause: Error): void {
    if (pipeline === this.active) this.active = undefined;
    if (pipeline === this.successor) this.successor = undefined;
    this.retired.delete(pipeline);
    const others = [this.active, this.successor, ...this.retired];
    pipeline.close(cause, !others.some((other) => other?.channel === pipeline.channel));
  }

  /** Opens a stream. Each connection gets a new channel, so that gRPC's backoff never delays a reconnection. */
  private open(sharedChannel?: Pipeline['channel'], greetingTimeoutSeconds?: number): Pipeline | undefined {
    try {
      const metadata = this.host.credentials.metadataFor(this.address);
      const channel = sharedChannel ?? this.host.credentials.openChannel(this.address);
      this.host.connected.add(this);
      return new Pipeline(this, this.host.ticker, channel, metadata, greetingTimeoutSeconds);
    } catch (cause) {
      this.disconnect(cause as Error);
      return undefined;
    }
  }

  /** The stream that takes new attempts, if there is one. */
  private get writable(): Pipeline | undefined {
    // A write to a node that hangs would have an unknown outcome, so it waits for the new connection.
    if (this.replacingConnection) return this.active?.lag.stalled ? undefined : this.active;
    // Attempts wait for the node's first verdict on a new token, so that calls made after a rotation use that token.
    if (this.successor && this.nextRenewalAt === undefined) return undefined;
    return this.active;
  }

  /** Sends one message with all that gathers in this turn of the event loop, or while gRPC writes the last message. */
  private flushSoon(): void {
    const pipeline = this.writable;
    const greeting = pipeline?.greeting;
    if (!greeting || pipeline.writing || this.queue.length === 0) return;
    pipeline.writing = true;
    setImmediate(() => {
      pipeline.send(pipeline === this.writable ? this.takeBatch(greeting) : [], () => {
        pipeline.writing = false;
        this.flushSoon();
      });
    });
  }

  private takeBatch(greeting: PipelineResponse_Greeting): Attempt[] {
    const batch: Attempt[] = [];
    let taken = 0;
    let bytes = 0;
    let proven: boolean | undefined;
    for (const attempt of this.queue) {
      if (batch.length === MAX_BATCH_OPERATIONS || bytes >= FULL_BATCH_BYTES) break;
      taken++;
      if (attempt.ended) continue;
      const refusal = this.refusal(attempt, greeting);
      if (refusal) {
        attempt.end(refusal);
      } else if (attempt.needsProof && !(proven ??= this.demandProof(PROOF_LIFETIME_MILLIS))) {
        this.hold(attempt);
      } else {
        attempt.lag = this.active?.lag;
        attempt.boot = greeting.boot;
        this.beginWait(attempt);
        if (attempt.request.kind === 'scan' || attempt.request.kind === 'changes') this.deferWait(attempt);
        bytes += payloadBytes(attempt.request);
        batch.push(attempt);
      }
    }
    this.queue.splice(0, taken);
    return batch;
  }

  /** Returns an error if the process at this address is not the one that the attempt is meant for. */
  private refusal({ pinnedBoot }: Attempt, { clusterId, boot }: PipelineResponse_Greeting): QuorateError | undefined {
    const expected = this.host.ring.clusterId;
    if (expected && expected !== clusterId) {
      return new QuorateError(
        'CLUSTER_MISMATCH',
        `${this.address} belongs to cluster ${clusterId}, not to ${expected}; ` +
          'check the address, or make a new client if the cluster was replaced',
      );
    }
    if (pinnedBoot !== undefined && pinnedBoot !== boot) {
      return new QuorateError('CONNECT_FAILED', `${this.address} has restarted`);
    }
    return undefined;
  }
}
