import type * as grpc from '@grpc/grpc-js';
import { QuorateError } from '../errors.js';
import {
  PipelineRequest,
  type PipelineRequest_Operation,
  PipelineResponse,
  type PipelineResponse_Greeting,
  type PipelineResponse_Outcome,
  ChangesRequest,
  ChangesResponse,
  QueryIndexRequest,
  QueryIndexResponse,
  QueryRequest,
  QueryResponse,
  ScanRequest,
  ScanResponse,
  TransactGetRequest,
  TransactGetResponse,
  TransactWriteRequest,
  TransactWriteResponse,
} from '../generated/quorate/kv/v1/kv_service.js';
import { GetTopologyRequest, GetTopologyResponse } from '../generated/quorate/kv/v1/topology_service.js';
import type { Moment } from '../moment.js';
import { FULL_SHARE } from '../order.js';
import {
  aged,
  isTransaction,
  type ReportedRequest,
  type Response,
  serialize,
  toDuration,
  within,
} from '../protocol.js';
import { PATIENCE_MILLIS, PATIENCE_MILLIS_PER_KEY } from '../retry.js';
import type { Attempt } from './attempt.js';
import type { Channel } from './channel.js';
import { Lag, SILENCE_MILLIS } from './lag.js';
import { SendLimit } from './limit.js';
import { grpcError, statusError, unaryError } from './status.js';
import type { Ticker } from './ticker.js';

const PIPELINE = '/quorate.kv.v1.KvService/Pipeline';
const CHANGES = '/quorate.kv.v1.KvService/Changes';
const QUERY = '/quorate.kv.v1.KvService/Query';
const QUERY_INDEX = '/quorate.kv.v1.KvService/QueryIndex';
const SCAN = '/quorate.kv.v1.KvService/Scan';
const TRANSACT_GET = '/quorate.kv.v1.KvService/TransactGet';
const TRANSACT_WRITE = '/quorate.kv.v1.KvService/TransactWrite';
const GET_TOPOLOGY = '/quorate.kv.v1.TopologyService/GetTopology';
const MAX_SILENT_SECONDS = 25;
/** A greeting or pong that has taken longer proves nothing, unless a call has waited all that time. */
const SLOWEST_PROOF_MILLIS = 3000;
/** A load balancer sends small frames of its own, so up to this many bytes between two looks are no sign of life. */
const PROXY_BYTES = 512;
/** On a slow line, an answer of this size keeps the client's other connections waiting. */
const MIN_DOWNLOAD_BYTES = 8 << 10;
/** A larger transaction is a unary call. It would gain nothing from the stream, and delay the other operations there. */
const MAX_STREAMED_TRANSACTION_KEYS = 16;
const MAX_STREAMED_TRANSACTION_BYTES = 64 << 10;
/** A node takes no longer page of a query in the stream. */
const MAX_STREAMED_QUERY_KEYS = 128;

export interface PipelineOwner {
  readonly address: string;
  /** Is called after each message from the node, with the epoch that it announces, or 0. */
  onMessage(pipeline: Pipeline, epoch: bigint): void;
  /** Is called when a unary call has made room in the limit. */
  flushSoon(): void;
  /** Is called when the stream ends, unless the owner has closed it. */
  onEnd(pipeline: Pipeline, cause: Error): void;
}

/**
 * One Pipeline stream, with the attempts that wait for an answer on it. The requests that it does not carry, such as
 * those for a scan or the topology, are unary calls that share its channel and its token.
 */
export class Pipeline {
  /** The node's first message, which names its cluster and its boot. */
  greeting: PipelineResponse_Greeting | undefined;
  /** The owner sets this while it prepares a batch or gRPC writes one. */
  writing = false;
  readonly lag = new Lag();
  readonly limit = new SendLimit();
  private readonly stream: grpc.ClientDuplexStream<PipelineRequest, PipelineResponse>;
  /** The attempts by their operation ids. The limit and the node's flow control bound their number. */
  private readonly inFlight = new Map<number, Attempt>();
  private readonly unaryCalls = new Set<grpc.ClientUnaryCall>();
  /** This timer runs only while the node owes a message. */
  private watchdog: NodeJS.Timeout | undefined;
  private silentSeconds = 0;
  private lastId = 0;
  /** The last message has told these times. */
  private timeMillis = 0;
  private leadMillis = 0;
  private toldAt = 0;
  /** The time of the last ping, or else of the opening of the stream. */
  private askedAt: Moment;
  private pingedFor: readonly Attempt[] = [];
  private provenAt: Moment | undefined;
  /** What the channel had read at the last look. */
  private seenBytes = 0;
  /** What it had read at the last whole message. */
  private deliveredBytes = 0;
  private closed = false;

  constructor(
    private readonly owner: PipelineOwner,
    private readonly ticker: Ticker,
    readonly channel: Channel,
    private readonly metadata: grpc.Metadata,
    private readonly greetingTimeoutSeconds = MAX_SILENT_SECONDS,
  ) {
    this.askedAt = ticker.now();
    // Without this header, a limping node would refuse calls in order to send the client away.
    const headers = metadata.clone();
    headers.set('quorate-routing', 'share');
    this.stream = channel.makeBidiStreamRequest(
      PIPELINE,
      (batch: PipelineRequest) => serialize(PipelineRequest, batch),
      (bytes) => PipelineResponse.decode(bytes),
      headers,
    );
    const ended = (cause: Error) => {
      if (!this.closed) owner.onEnd(this, cause);
    };
    this.stream.on('data', (response: PipelineResponse) => this.receive(response));
    this.stream.on('error', ended);
    // A failed stream emits "end" too. The delay lets its error, which has the reason, arrive first.
    this.stream.on('end', () => setImmediate(ended, new Error('the node has ended the stream')));
    this.expectMessage();
  }

  get idle(): boolean {
    return this.inFlight.size === 0 && this.unaryCalls.size === 0;
  }

  /**
   * The time since the last timely greeting or pong, or outcome of a waiting call. Other messages do not prove that the
   * stream works, since they may have lain in the socket while this process was frozen.
   */
  get proofAgeMillis(): number {
    return this.provenAt?.ageMillis ?? Infinity;
  }

  /** While a ping is open, the parts of a long answer show that the node is alive. */
  tick(callsWait: boolean): void {
    this.noteDownload();
    if (this.lag.pinging) {
      const { bytesRead } = this.channel;
      if (bytesRead - this.seenBytes > PROXY_BYTES) this.lag.heard();
      this.seenBytes = bytesRead;
    }
    this.lag.tick(callsWait);
  }

  private noteDownload(): void {
    if (this.channel.bytesRead - this.deliveredBytes < MIN_DOWNLOAD_BYTES) return;
    this.ticker.downloadsUntil = performance.now() + SILENCE_MILLIS;
  }

  private heardMessage(): void {
    this.noteDownload();
    this.deliveredBytes = this.channel.bytesRead;
    this.lag.heard();
  }

  /** Sends the attempts in a message that may take this time, and calls `written` when gRPC is ready for more. */
  send(attempts: readonly Attempt[], transferMillis: number, written: () => void): void {
    const operations: PipelineRequest_Operation[] = [];
    const now = performance.now();
    const nodeMillis = this.timeMillis + Math.max(this.leadMillis, Math.floor(now - this.toldAt));
    const { roundTripMillis } = this.lag;
    const delayMillis = roundTripMillis + transferMillis;
    for (const attempt of attempts) {
      let { request } = attempt;
      attempt.sentAt = now;
      if (request.kind === 'transact_write') {
        // The start time keeps a node that resumes after a long pause from running the request again.
        const startTime = toDuration(nodeMillis - (now - attempt.began));
        request = { ...request, message: { ...request.message, startTime } };
      }
      // A page of a scan or a watch takes long at a healthy node too.
      if (request.kind === 'get' || request.kind === 'query' || request.kind === 'query_index') {
        attempt.overdueAfterMillis = PATIENCE_MILLIS + roundTripMillis;
      } else if (isTransaction(request)) {
        attempt.overdueAfterMillis = PATIENCE_MILLIS + delayMillis + attempt.keys * PATIENCE_MILLIS_PER_KEY;
      }
      if (request.kind === 'scan') {
        this.callUnary(attempt, SCAN, serialize(ScanRequest, request.message), ScanResponse);
      } else if (request.kind === 'query' && !this.carriesQuery(request.message)) {
        this.callUnary(attempt, QUERY, serialize(QueryRequest, request.message), QueryResponse);
      } else if (request.kind === 'query_index' && !this.carriesQuery(request.message)) {
        this.callUnary(attempt, QUERY_INDEX, serialize(QueryIndexRequest, request.message), QueryIndexResponse);
      } else if (request.kind === 'transact_write' && !this.carriesTransaction(attempt)) {
        this.callUnary(
          attempt,
          TRANSACT_WRITE,
          serialize(TransactWriteRequest, request.message),
          TransactWriteResponse,
        );
      } else if (request.kind === 'transact_get' && !this.carriesTransaction(attempt)) {
        this.callUnary(attempt, TRANSACT_GET, serialize(TransactGetRequest, request.message), TransactGetResponse);
      } else if (request.kind === 'changes') {
        this.callUnary(attempt, CHANGES, serialize(ChangesRequest, request.message), ChangesResponse);
      } else if (request.kind === 'topology') {
        this.callUnary(attempt, GET_TOPOLOGY, serialize(GetTopologyRequest, request.message), GetTopologyResponse);
      } else {
        this.inFlight.set(++this.lastId, attempt);
        const { windows } = attempt;
        if (windows) {
          attempt.window = windows.open(nodeMillis, delayMillis);
          const extraMillis = windows.extraMillis(delayMillis);
          attempt.overdueAfterMillis = PATIENCE_MILLIS + extraMillis;
          attempt.extraPatienceMillis = Math.min(extraMillis, (attempt.deadline - now) / 3);
        }
        const leaving = aged(within(request, attempt.window), now - attempt.doubtSince);
        operations.push(operation(this.lastId, leaving, attempt.deadline - now));
      }
    }
    if (operations.length === 0) return written();
    this.expectMessage();
    this.stream.write({ operations }, written);
  }

  private carriesQuery({ countOnly, limit }: QueryRequest | QueryIndexRequest): boolean {
    return !countOnly && limit <= MAX_STREAMED_QUERY_KEYS && this.greeting?.queries === true;
  }

  private carriesTransaction({ keys, bytes }: Attempt): boolean {
    const small = keys <= MAX_STREAMED_TRANSACTION_KEYS && bytes <= MAX_STREAMED_TRANSACTION_BYTES;
    return small && this.greeting?.transactions === true;
  }

  /** Sends a message without operations, which the node answers at once. */
  ping(waiting: Iterable<Attempt> = []): void {
    this.pingedFor = [...waiting];
    this.askedAt = this.ticker.now();
    this.seenBytes = this.channel.bytesRead;
    this.lag.pinged();
    this.limit.pinged();
    this.expectMessage();
    this.stream.write({ operations: [] });
  }

  /** Cancels the stream, and fails the attempts that have no answer yet. With `lastOfChannel`, the channel closes too. */
  close(cause: Error, lastOfChannel: boolean): void {
    const { address } = this.owner;
    this.closed = true;
    clearInterval(this.watchdog);
    // This may run inside a callback of Node's HTTP/2 code, where resetting a stream can make that loop for ever.
    setImmediate(() => {
      this.stream.cancel();
      for (const call of this.unaryCalls) call.cancel();
      if (lastOfChannel) this.channel.close();
    });

    // A node that shuts down answers every operation that it has begun, so the others have written nothing.
    const draining = grpcError(address, cause, 'CONNECTION_LOST').reason === 'NODE_DRAINING';
    const message = `${address}: the connection ended before the answer: ${cause.message}`;
    for (const attempt of this.inFlight.values()) {
      attempt.end(new QuorateError(draining ? 'NODE_DRAINING' : 'CONNECTION_LOST', message));
    }
    this.inFlight.clear();
  }

  private expectMessage(): void {
    this.watchdog ??= setInterval(() => this.checkSilence(), 1000).unref();
  }

  /** Gives up a stream that owes a message. Keepalive cannot detect this behind a proxy, which answers it itself. */
  private checkSilence(): void {
    if (this.closed || (this.greeting && this.inFlight.size === 0 && !this.lag.pinging)) {
      clearInterval(this.watchdog);
      this.watchdog = undefined;
      return;
    }
    this.silentSeconds++;
    if (this.silentSeconds < (this.greeting ? MAX_SILENT_SECONDS : this.greetingTimeoutSeconds)) return;
    const now = performance.now();
    if (this.inFlight.size === 0 || [...this.inFlight.values()].some(({ deadline }) => deadline <= now)) {
      this.owner.onEnd(this, new Error(`the node has sent nothing for ${this.silentSeconds} s`));
    }
  }

  private receive({
    greeting,
    outcomes,
    epoch,
    share = FULL_SHARE,
    pong,
    backlog,
    timeMillis,
    leadMillis,
  }: PipelineResponse): void {
    if (this.closed) return;
    this.silentSeconds = 0;
    this.lag.share = share;
    this.timeMillis = Number(timeMillis);
    this.leadMillis = Number(leadMillis);
    this.toldAt = performance.now();
    const timely = (greeting || pong) && this.askedAt.ageMillis <= SLOWEST_PROOF_MILLIS;
    const awaited = outcomes.some(({ id }) => this.inFlight.get(Number(id))?.ended === false);
    const waitedFor = pong && this.pingedFor.some(({ ended }) => !ended);
    if (pong) this.pingedFor = [];
    if (timely || awaited || waitedFor) this.provenAt = this.ticker.now();
    if (pong) this.lag.ponged(backlog);
    this.limit.advance(this.toldAt, this.lag.roundTripMillis);
    if (pong && !backlog) this.limit.release();
    if (greeting && !this.greeting) {
      this.greeting = greeting;
      this.lag.greeted();
      // The first ping shows how long the way takes, which is no fault of the node.
      this.ping();
    }
    this.heardMessage();
    for (const outcome of outcomes) {
      const id = Number(outcome.id);
      const attempt = this.inFlight.get(id);
      if (!attempt) continue;
      const result = resultOf(outcome, this.owner.address);
      const succeeded = !(result instanceof QuorateError);
      if (attempt.limitNumber) this.limit.answered(attempt.limitNumber, attempt.keys, attempt.bytes, succeeded);
      attempt.end(result);
      this.inFlight.delete(id);
    }
    this.owner.onMessage(this, greeting && greeting.epoch > epoch ? greeting.epoch : epoch);
  }

  private callUnary(
    attempt: Attempt,
    method: string,
    request: Buffer,
    type: { decode(bytes: Buffer): Response },
  ): void {
    const deadline = Date.now() + attempt.deadline - performance.now();
    const call = this.channel.makeUnaryRequest(
      method,
      (bytes: Buffer) => bytes,
      (bytes) => type.decode(bytes),
      request,
      this.metadata,
      { deadline },
      (error, response) => {
        this.unaryCalls.delete(call);
        attempt.cancelCall = undefined;
        if (attempt.limitNumber) {
          this.limit.advance(performance.now(), this.lag.roundTripMillis);
          this.limit.answered(attempt.limitNumber, attempt.keys, attempt.bytes, !error);
          this.owner.flushSoon();
        }
        attempt.end(response ?? unaryError(this.owner.address, error!));
        if (!response || this.closed) return;
        this.heardMessage();
        this.owner.onMessage(this, 0n);
      },
    );
    this.unaryCalls.add(call);
    // The delay has the same reason as in close().
    if (method === CHANGES) attempt.cancelCall = () => setImmediate(() => call.cancel());
  }
}

function operation(id: number, { kind, message }: ReportedRequest, millisLeft: number): PipelineRequest_Operation {
  return {
    id: BigInt(id),
    timeout: toDuration(Math.max(millisLeft, 0.001)),
    get: kind === 'get' ? message : undefined,
    put: kind === 'put' ? message : undefined,
    delete: kind === 'delete' ? message : undefined,
    increment: kind === 'increment' ? message : undefined,
    updateSet: kind === 'update_set' ? message : undefined,
    transactWrite: kind === 'transact_write' ? message : undefined,
    transactGet: kind === 'transact_get' ? message : undefined,
    query: kind === 'query' ? message : undefined,
    queryIndex: kind === 'query_index' ? message : undefined,
  };
}

function resultOf(outcome: PipelineResponse_Outcome, address: string): Response | QuorateError {
  if (outcome.error) return statusError(address, outcome.error);
  const response =
    outcome.get ??
    outcome.put ??
    outcome.delete ??
    outcome.increment ??
    outcome.updateSet ??
    outcome.transactWrite ??
    outcome.transactGet ??
    outcome.query ??
    outcome.queryIndex;
  return response ?? new QuorateError('UNKNOWN', `${address} sent an empty answer`);
}
