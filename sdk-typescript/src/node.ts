import type * as grpc from '@grpc/grpc-js';
import { grpcError, QuorateError, statusError } from './errors.js';
import type { Session } from './session.js';
import { PipelineRequest, PipelineResponse, ScanRequest, ScanResponse } from './generated/quorate/kv/v1/kv_service.js';
import { GetTopologyRequest, GetTopologyResponse } from './generated/quorate/kv/v1/topology_service.js';
import { payloadBytes, type Request, type Response, serialize, toDuration } from './protocol.js';

// The kinds of calls. The last three travel in a Pipeline; the others have methods of their own.
export const TOPOLOGY = 1, SCAN = 2, GET = 3, PUT = 4, DELETE = 5;
const MAX_QUEUED = 4096, BATCH_OPERATIONS = 1024, BATCH_BYTES = 1 << 20;
const same = (bytes: Buffer) => bytes;

/** One operation at one node. */
export interface Attempt {
  readonly request: Request;
  readonly deadline: number;
  /** If set, the node must not have restarted since. */
  readonly onlyBoot: string | undefined;
  /** Of the node, once the attempt is sent. */
  boot: string | undefined;
  ended: boolean;
  end(result: Response | QuorateError): void;
}

interface Connection {
  readonly channel: grpc.Client;
  readonly stream: grpc.ClientDuplexStream<Buffer, Buffer>;
  /** Bounded by flow control. */
  readonly sent: Map<number, Attempt>;
  greeting?: { boot: string; clusterId: string };
  writing: boolean;
}

/** The Pipeline to one node. Attempts wait until the node has greeted, so those that never get there wrote nothing. */
export class Node {
  /** From a failure or a silence until its next message. */
  troubled = false;
  heard = 0;
  private connection: Connection | undefined;
  private readonly queue: Attempt[] = [];
  private probeAt = 0;
  private lastId = 0;

  constructor(private readonly session: Session, readonly address: string) {}

  avoid(): void {
    [this.troubled, this.probeAt] = [true, performance.now() + 1000];
  }

  private answered(): void {
    this.heard++;
    this.troubled = false;
  }

  /** Asks a troubled node for a sign of life, at most once a second. */
  probe(): void {
    if (performance.now() < this.probeAt || this.session.closed) return;
    this.avoid();
    const request: Request = { kind: 'topology', message: { knownEpoch: BigInt(this.session.ring.epoch) } };
    this.send({ request, deadline: this.probeAt, onlyBoot: undefined, boot: undefined, ended: false, end() {} });
  }

  /** Starts the stream if there is none. */
  send(attempt: Attempt): void {
    if (this.queue.length === MAX_QUEUED) {
      this.session.counters.queueFull++;
      return attempt.end(new QuorateError('OVERLOADED', `${MAX_QUEUED} calls of this client wait for ${this.address}; make fewer at once`));
    }
    this.queue.push(attempt);
    if (this.connection) this.transmitSoon(this.connection);
    else this.connect();
  }

  /** Each connection has a channel of its own, so gRPC's backoff never delays the next. */
  private connect(): void {
    try {
      const channel = this.session.dial(this.address);
      const stream = channel.makeBidiStreamRequest('/quorate.kv.v1.KvService/Pipeline', same, same, this.session.metadata);
      const connection: Connection = (this.connection = { channel, stream, sent: new Map(), writing: false });
      const ended = (cause: Error) => this.connection === connection && this.disconnect(cause);
      this.session.connected.add(this);
      stream.on('data', (message: Buffer) => this.receive(connection, PipelineResponse.decode(message)));
      stream.on('error', ended).on('end', () => setImmediate(ended, new Error('the node has ended the stream')));
    } catch (cause) {
      this.disconnect(cause as Error);
    }
  }

  disconnect(cause: Error): void {
    const connection = this.connection;
    this.connection = undefined;
    this.avoid();
    this.session.connected.delete(this);
    connection?.stream.cancel();
    connection?.channel.close();
    const lost = `${this.address}: the connection ended before the answer: ${cause.message}`;
    // A node that stops has answered all that it began.
    const reason = grpcError(this.address, cause, '').reason === 'NODE_DRAINING' ? 'NODE_DRAINING' : 'CONNECTION_LOST';
    connection?.sent.forEach((attempt) => attempt.end(new QuorateError(reason, lost)));
    this.queue.splice(0).forEach((attempt) => attempt.end(grpcError(this.address, cause, 'CONNECT_FAILED')));
    this.session.refresh();
  }

  private receive(connection: Connection, response: PipelineResponse): void {
    this.answered();
    const greeting = response.greeting;
    if (greeting) {
      connection.greeting = { boot: greeting.boot.toString(), clusterId: greeting.clusterId };
      this.transmitSoon(connection);
    }
    if (Math.max(Number(response.epoch), Number(greeting?.epoch ?? 0)) > this.session.ring.epoch) this.session.refresh(this);
    for (const outcome of response.outcomes) {
      const attempt = connection.sent.get(Number(outcome.id));
      connection.sent.delete(Number(outcome.id));
      attempt?.end(outcome.error ? statusError(this.address, outcome.error) : (outcome.get ?? outcome.put ?? outcome.delete)!);
    }
  }

  /** Sends in one message what gathers in this pass of the event loop, or while gRPC writes the last message. */
  private transmitSoon(connection: Connection): void {
    const greeting = connection.greeting;
    if (!greeting || connection.writing || !this.queue.length) return;
    connection.writing = true;
    setImmediate(() => {
      if (this.connection !== connection) return;
      const batch: PipelineRequest = { operations: [] }, own = this.session.ring.clusterId, now = performance.now();
      let taken = 0, bytes = 0;
      while (taken < Math.min(this.queue.length, BATCH_OPERATIONS) && bytes < BATCH_BYTES) {
        const attempt = this.queue[taken++]!;
        if (own && own !== greeting.clusterId) {
          attempt.end(new QuorateError('CLUSTER_MISMATCH', `${this.address} belongs to cluster ${greeting.clusterId}, not to ${own}`));
        } else if ((attempt.onlyBoot ?? greeting.boot) !== greeting.boot) {
          attempt.end(new QuorateError('CONNECT_FAILED', `${this.address} has restarted`));
        } else if (!attempt.ended) {
          attempt.boot = greeting.boot;
          bytes += payloadBytes(attempt.request);
          this.add(connection, attempt, batch, Math.max(attempt.deadline - now, 0.001));
        }
      }
      this.queue.splice(0, taken);
      const written = () => {
        connection.writing = false;
        this.transmitSoon(connection);
      };
      if (batch.operations.length) connection.stream.write(serialize(PipelineRequest, batch), written);
      else written();
    });
  }

  private add(connection: Connection, attempt: Attempt, batch: PipelineRequest, timeout: number): void {
    const { kind, message } = attempt.request;
    if (kind !== 'scan' && kind !== 'topology') {
      connection.sent.set(++this.lastId, attempt);
      batch.operations.push({ id: BigInt(this.lastId), timeout: toDuration(timeout), [kind]: message });
      return;
    }
    const method = `/quorate.kv.v1.${kind === 'scan' ? 'KvService/Scan' : 'TopologyService/GetTopology'}`;
    const request = kind === 'scan' ? serialize(ScanRequest, message) : serialize(GetTopologyRequest, message);
    const limits = { deadline: Date.now() + timeout };
    connection.channel.makeUnaryRequest(method, same, same, request, this.session.metadata, limits, (error, answer) => {
      if (answer) this.answered();
      attempt.end(answer ? (kind === 'scan' ? ScanResponse : GetTopologyResponse).decode(answer) : grpcError(this.address, error!, 'CONNECTION_LOST'));
    });
  }
}
