import type { Counters } from '../counters.js';
import { QuorateError } from '../errors.js';
import type { PipelineResponse_Greeting } from '../generated/quorate/kv/v1/kv_service.js';
import { payloadBytes } from '../protocol.js';
import { warnOnce } from '../warnings.js';
import type { Attempt } from './attempt.js';
import type { Credentials } from './credentials.js';
import { Pace } from './pace.js';
import { Pipeline, type PipelineOwner } from './pipeline.js';
import { grpcError } from './status.js';

const MAX_QUEUED = 4096;
const MAX_BATCH_OPERATIONS = 1024;
const FULL_BATCH_BYTES = 1 << 20;
const PROBE_INTERVAL_MILLIS = 1000;
const RENEWAL_INTERVAL_MILLIS = 1000;
/** Calls wait for the greeting on a stream with a new token, so this is shorter than their default timeout. */
const RENEWAL_TIMEOUT_SECONDS = 3;

/** What a node needs from its client. */
export interface NodeHost {
  readonly ring: { readonly clusterId: string; readonly epoch: bigint };
  readonly closed: boolean;
  readonly credentials: Credentials;
  readonly counters: Counters;
  /** Each node keeps itself in this set while it has a connection. */
  readonly connected: Set<Node>;
  /** Fetches the topology in the background, preferably from the given node. */
  refresh(source?: Node): void;
}

/**
 * The queue, the connection and the health of one node. Attempts stay in the queue until the node has greeted, so a
 * connection that fails before then has certainly written nothing.
 */
export class Node implements PipelineOwner {
  /** Calls avoid a troubled node. It is troubled from a failure or a silence until its next message. */
  troubled = false;
  messagesReceived = 0;
  readonly pace = new Pace();
  private readonly queue: Attempt[] = [];
  private nextProbeAt = 0;
  private active: Pipeline | undefined;
  /** A stream with a new token. It becomes the active one when the node greets on it. */
  private successor: Pipeline | undefined;
  /** Streams with earlier tokens. Each is closed once its attempts have their answers. */
  private readonly retired = new Set<Pipeline>();
  /** If the node has refused the new token, it is offered again from this time on. */
  private nextRenewalAt: number | undefined;

  constructor(
    private readonly host: NodeHost,
    readonly address: string,
  ) {}

  avoid(): void {
    this.troubled = true;
    this.nextProbeAt = performance.now() + PROBE_INTERVAL_MILLIS;
  }

  /** Asks a troubled node for a sign of life, at most once a second. */
  probe(): void {
    if (performance.now() < this.nextProbeAt || this.host.closed) return;
    this.avoid();
    this.send({
      request: { kind: 'topology', message: { knownEpoch: this.host.ring.epoch } },
      deadline: this.nextProbeAt,
      pinnedBoot: undefined,
      boot: undefined,
      ended: false,
      end() {},
    });
  }

  /** Queues an attempt, and connects if necessary. */
  send(attempt: Attempt): void {
    if (this.queue.length === MAX_QUEUED) {
      this.host.counters.queueFull++;
      const message = `${MAX_QUEUED} calls of this client wait for ${this.address}; make fewer at once`;
      attempt.end(new QuorateError('OVERLOADED', message));
      return;
    }
    if (this.nextRenewalAt !== undefined && !this.successor && performance.now() >= this.nextRenewalAt) {
      this.successor = this.open(RENEWAL_TIMEOUT_SECONDS);
    }
    this.queue.push(attempt);
    this.active ??= this.open();
    this.flushSoon();
  }

  /** Replaces the stream of a connected node, because a stream keeps the token that it was opened with. */
  renew(): void {
    this.successor?.close(new Error('the token has changed again'));
    this.nextRenewalAt = undefined;
    this.successor = this.open(RENEWAL_TIMEOUT_SECONDS);
  }

  /** Closes the connection, and fails all attempts that were sent or queued. */
  disconnect(cause: Error): void {
    for (const pipeline of [this.successor, ...this.retired]) pipeline?.close(new Error(cause.message));
    this.retired.clear();
    this.successor = undefined;
    this.nextRenewalAt = undefined;
    this.active?.close(cause);
    this.active?.channel.close();
    this.active = undefined;
    this.avoid();
    this.host.connected.delete(this);
    for (const attempt of this.queue.splice(0)) attempt.end(grpcError(this.address, cause, 'CONNECT_FAILED'));
    this.host.refresh();
  }

  onMessage(pipeline: Pipeline, epoch: bigint): void {
    this.messagesReceived++;
    this.troubled = false;
    if (pipeline === this.successor) this.promoteSuccessor();
    if (this.active?.greeting) this.pace.greeted(this.active.greeting.boot, performance.now());
    for (const old of this.retired) {
      if (old.idle) this.discard(old, new Error('the token has changed'));
    }
    if (epoch > this.host.ring.epoch) this.host.refresh(this);
    this.flushSoon();
  }

  onEnd(pipeline: Pipeline, cause: Error): void {
    if (pipeline === this.active && !this.successor) {
      this.disconnect(cause);
      return;
    }
    if (pipeline === this.active) {
      this.promoteSuccessor();
    } else if (pipeline === this.successor) {
      this.successor = undefined;
      this.nextRenewalAt = performance.now() + RENEWAL_INTERVAL_MILLIS;
      warnOnce(`${this.address} has not accepted the new token yet, so its calls still use the earlier one`);
    }
    this.discard(pipeline, cause);
    this.flushSoon();
  }

  private promoteSuccessor(): void {
    if (this.active) this.retired.add(this.active);
    this.active = this.successor;
    this.successor = undefined;
    this.nextRenewalAt = undefined;
  }

  private discard(pipeline: Pipeline, cause: Error): void {
    pipeline.close(cause);
    this.retired.delete(pipeline);
  }

  /** Opens a stream. Each connection gets a new channel, so that gRPC's backoff never delays a reconnection. */
  private open(greetingTimeoutSeconds?: number): Pipeline | undefined {
    try {
      const metadata = this.host.credentials.metadataFor(this.address);
      const channel = this.active?.channel ?? this.host.credentials.openChannel(this.address);
      this.host.connected.add(this);
      return new Pipeline(this, channel, metadata, greetingTimeoutSeconds);
    } catch (cause) {
      this.disconnect(cause as Error);
      return undefined;
    }
  }

  /** The stream that takes new attempts, if there is one. */
  private get writable(): Pipeline | undefined {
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
    for (const attempt of this.queue) {
      if (batch.length === MAX_BATCH_OPERATIONS || bytes >= FULL_BATCH_BYTES) break;
      taken++;
      const refusal = this.refusal(attempt, greeting);
      if (refusal) {
        attempt.end(refusal);
      } else if (!attempt.ended) {
        attempt.boot = greeting.boot;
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
        `${this.address} belongs to cluster ${clusterId}, not to ${expected}`,
      );
    }
    if (pinnedBoot !== undefined && pinnedBoot !== boot) {
      return new QuorateError('CONNECT_FAILED', `${this.address} has restarted`);
    }
    return undefined;
  }
}
