// A node for unit tests. It is built from stubs that proto-loader reads from proto/, so every test also shows that the
// SDK loads beside a program's own stubs, and that an independent protobuf library understands its messages.
import { EventEmitter } from 'node:events';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { ErrorInfo, RetryInfo } from '../src/generated/google/rpc/error_details.js';
import { Status } from '../src/generated/google/rpc/status.js';
import { Client, json, latest, type Settings } from '../src/index.js';
import { serialize, toDuration, toMillis } from '../src/protocol.js';

const stubs = loadSync(['quorate/kv/v1/kv_service.proto', 'quorate/kv/v1/topology_service.proto'], {
  includeDirs: ['../proto/src/main/proto'],
  longs: Number,
});

interface Time {
  seconds: number;
  nanos?: number;
}

export interface Sibling {
  value: Buffer;
  version?: number;
  expireTime?: Time;
}

interface Write {
  key: Buffer;
  value?: Buffer;
  context?: Buffer;
  options: {
    attempt: number;
    callAgeMillis?: number;
    requestId: Buffer;
    w?: number;
    carried?: boolean;
    window?: { afterMillis?: number; untilMillis: number };
    expireAfter?: Time;
    keptExpiry?: { expireTime?: Time };
  };
}

export interface Operation {
  id: number;
  timeout: Time;
  get?: { key: Buffer };
  put?: Write;
  delete?: Write;
  increment?: { amount: number };
  updateSet?: { add?: Buffer[]; remove?: Buffer[]; options: Write['options'] };
  transactWrite?: Commit;
  transactGet?: AtomicRead;
  query?: { limit: number };
  queryIndex?: { limit: number };
}

export interface Commit {
  requestId: Buffer;
  startTime?: Time;
  actions: CommitAction[];
}

export interface CommitAction {
  key: Buffer;
  put?: Buffer;
  delete?: boolean;
  increment?: number;
  ifVersion?: number;
  ifValue?: Buffer;
  atLeast?: number;
  atMost?: number;
  keepTtl?: boolean;
  expireAfter?: Time;
  keptExpiry?: { expireTime?: Time };
}

interface AtomicRead {
  items: { key: Buffer }[];
}

type Stream = grpc.ServerDuplexStream<{ operations?: Operation[] }, object>;

/** Emits "batch" with the stream when operations arrive, "ping" before it answers one, and "closed" when a stream ends. */
export class FakeNode extends EventEmitter {
  /** Every read returns these values. */
  siblings: Sibling[] = [];
  /** The next puts get these reports, and later ones are alone. */
  reports: object[] = [];
  scans = 0;
  withholdsPages = false;
  cancelledPages = 0;
  /** The next pages of changes have these fields, and later ones are empty. */
  changes: object[] = [];
  /** The calls for changes have allowed these waits. */
  readonly waits: number[] = [];
  refusesTopology = false;
  /** Runs when a topology is on its way to the client. */
  afterTopology = () => {};
  /** Every scan returns these keys, on one page. */
  keys: Buffer[] = [];
  /** Queries, also of indexes, get these pages in turn, and then the status of an unknown method. */
  pages: {
    entries?: { key: Buffer; context?: Buffer; partial?: boolean }[];
    resumeAfter?: Buffer;
    nextPageToken?: Buffer;
    count?: number;
  }[] = [];
  readonly queries: {
    after?: Buffer;
    limit: number;
    countOnly?: boolean;
    keysOnly?: boolean;
    equal?: Buffer[];
    start?: Buffer;
    end?: Buffer;
    pageToken?: Buffer;
  }[] = [];
  /** Every query of an index fails for this reason. */
  refusesIndexes: string | undefined;
  /** The limits of the queries that have come in a stream. */
  readonly streamedQueries: number[] = [];
  /** Each greeting says these. */
  offersTransactions = true;
  offersQueries = false;
  readonly commits: Commit[] = [];
  unaryTransactions = 0;
  /** Every transaction fails for this reason. */
  refusesCommits: string | undefined;
  /** Every get fails for this reason. */
  refusesGets: string | undefined;
  /** A stream with this authorization header fails before its greeting. */
  refused: string | undefined;
  /** A stream with this authorization header gets no greeting. */
  ignored: string | undefined;
  /** The number of streams that clients have opened. */
  streams = 0;
  /** The answers to a batch wait for the promise that is here when it arrives. */
  gate: Promise<unknown> = Promise.resolve();
  pings = 0;
  /** Each pong says this. */
  backlog = false;
  /** The header "quorate-routing" of the last stream. */
  routing = '';
  /** Each message tells these. */
  times: { timeMillis?: number; leadMillis?: number } = {};
  private share: number | undefined;
  private readonly open = new Set<Stream>();
  /** The messages that a frozen node has not sent yet. */
  private withheld: (() => void)[] | undefined;
  topology = {
    clusterId: 'fake',
    epoch: 1,
    level: 11,
    hashSeed: Buffer.alloc(16),
    buckets: [
      { name: 'default', id: 0 },
      { name: 'other', id: 1 },
    ] as { name: string; id: number; type?: string | number; n?: number; separator?: Buffer }[],
  };
  readonly writes: (Write & { timeout: Time; authorization: string })[] = [];

  /** Serves on a free port until the test ends, and returns the address. */
  async listen(context: TestContext, credentials = grpc.ServerCredentials.createInsecure()): Promise<string> {
    const server = new grpc.Server();
    context.after(() => server.forceShutdown());
    server.addService(stubs['quorate.kv.v1.TopologyService'] as grpc.ServiceDefinition, {
      getTopology: (_: unknown, answer: grpc.sendUnaryData<object>) => {
        answer(this.refusesTopology ? { code: grpc.status.UNAVAILABLE } : null, { topology: this.topology });
        this.afterTopology();
      },
    });
    server.addService(stubs['quorate.kv.v1.KvService'] as grpc.ServiceDefinition, {
      pipeline: (stream: Stream) => this.serve(stream),
      query: ({ request }: { request: FakeNode['queries'][number] }, answer: grpc.sendUnaryData<object>) => {
        this.queries.push(request);
        const page = this.pages.shift();
        answer(page ? null : { code: grpc.status.UNIMPLEMENTED }, page);
      },
      queryIndex: ({ request }: { request: FakeNode['queries'][number] }, answer: grpc.sendUnaryData<object>) => {
        this.queries.push(request);
        answer(this.refusesIndexes ? unaryRefusal(this.refusesIndexes) : null, this.pages.shift());
      },
      transactWrite: ({ request }: { request: Commit }, answer: grpc.sendUnaryData<object>) => {
        this.unaryTransactions++;
        const failure = this.refusesCommits ? unaryRefusal(this.refusesCommits) : null;
        const response = this.commit(request);
        const send = () => answer(failure, response);
        void this.gate.then(() => (this.withheld ? this.withheld.push(send) : send()));
      },
      transactGet: ({ request }: { request: AtomicRead }, answer: grpc.sendUnaryData<object>) => {
        this.unaryTransactions++;
        answer(null, keysAsValues(request));
      },
      changes: (call: grpc.ServerUnaryCall<{ wait?: Partial<Time> }, object>, answer: grpc.sendUnaryData<object>) => {
        const { seconds = 0, nanos = 0 } = call.request.wait ?? {};
        this.waits.push(toMillis({ seconds, nanos }));
        if (this.withholdsPages) call.on('cancelled', () => this.cancelledPages++);
        else answer(null, { cursor: Buffer.from('feed'), complete: true, caughtUp: true, ...this.changes.shift() });
      },
      scan: (_: unknown, answer: grpc.sendUnaryData<object>) => {
        this.scans++;
        if (!this.withholdsPages) answer(null, { entries: this.keys.map((key) => ({ key })) });
      },
    });
    const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials);
    return `127.0.0.1:${port}`;
  }

  get frozen(): boolean {
    return this.withheld !== undefined;
  }

  /** Makes the node send nothing on its streams until it thaws. */
  freeze(): void {
    this.withheld ??= [];
  }

  thaw(): void {
    const withheld = this.withheld ?? [];
    this.withheld = undefined;
    for (const send of withheld) send();
  }

  announce(share: number | undefined): void {
    this.share = share;
    for (const stream of this.open) this.send(stream, {});
  }

  /** Sends the empty message of a node that receives a long request, even while all other messages are withheld. */
  showLife(): void {
    for (const stream of this.open) stream.write({ ...this.times, share: this.share });
  }

  private send(stream: Stream, message: object): void {
    if (this.withheld) this.withheld.push(() => this.send(stream, message));
    else if (stream.writable) stream.write({ ...message, ...this.times, share: this.share });
  }

  private serve(stream: Stream): void {
    const authorization = stream.metadata.get('authorization').join();
    this.routing = stream.metadata.get('quorate-routing').join();
    this.streams++;
    if (authorization === this.ignored) return;
    if (authorization === this.refused) {
      stream.emit('error', { code: grpc.status.UNAUTHENTICATED, details: 'unknown token' });
      return;
    }
    this.open.add(stream);
    const greeting = {
      clusterId: 'fake',
      epoch: 1,
      boot: '18446744073709551615',
      pings: true,
      transactions: this.offersTransactions,
      queries: this.offersQueries,
    };
    this.send(stream, { greeting });
    stream.on('cancelled', () => {
      this.open.delete(stream);
      this.emit('closed');
    });
    stream.on('data', ({ operations }: { operations?: Operation[] }) => {
      if (!operations) {
        this.pings++;
        this.emit('ping');
        return this.send(stream, { pong: true, backlog: this.backlog });
      }
      const outcomes = operations.map((operation) => this.perform(operation, authorization));
      void this.gate.then(() => this.send(stream, { outcomes }));
      this.emit('batch', stream);
    });
  }

  private commit(request: Commit): object {
    this.commits.push(request);
    return { results: request.actions.map(() => ({ existed: true })) };
  }

  protected perform(operation: Operation, authorization: string): object {
    const { id, timeout } = operation;
    const query = operation.query ?? operation.queryIndex;
    if (query) {
      this.streamedQueries.push(query.limit);
      return { id, [operation.query ? 'query' : 'queryIndex']: this.pages.shift() };
    }
    if (operation.transactGet) return { id, transactGet: keysAsValues(operation.transactGet) };
    if (operation.transactWrite) {
      const transactWrite = this.commit(operation.transactWrite);
      return this.refusesCommits ? refusal(id, this.refusesCommits) : { id, transactWrite };
    }
    if (operation.get && this.refusesGets) return refusal(id, this.refusesGets);
    const write = operation.put ?? operation.delete;
    if (!write) return { id, get: { siblings: this.siblings, context: Buffer.from('read'), report: {} } };
    this.writes.push({ ...write, timeout, authorization });
    const report = (operation.put && this.reports.shift()) ?? { alone: true };
    return { id, [operation.put ? 'put' : 'delete']: { context: Buffer.from('written'), report } };
  }
}

function keysAsValues({ items }: AtomicRead): object {
  return { responses: items.map(({ key }) => ({ siblings: [{ value: key, version: 1 }] })) };
}

function unaryRefusal(reason: string): Partial<grpc.StatusObject> {
  const value = serialize(ErrorInfo, { reason, domain: '', metadata: {} });
  const details = [{ typeUrl: 'type.googleapis.com/google.rpc.ErrorInfo', value }];
  const metadata = new grpc.Metadata();
  metadata.set('grpc-status-details-bin', serialize(Status, { code: grpc.status.UNKNOWN, message: '', details }));
  return { code: grpc.status.UNKNOWN, metadata };
}

/** Returns the outcome of an operation that fails. */
export function refusal(id: number, reason: string, retryAfterMillis = 0): object {
  // A reason such as "OVERLOADED@5000" says that the attempt has missed its window, and needs that time.
  // One such as "REQUEST_INVALID?action=1" has details, written as in a URL.
  const [name = reason, query] = reason.replace('@', '?needed_millis=').split('?');
  const info: { reason: string; metadata: Record<string, string> } =
    reason === UNAPPLIED
      ? { reason: 'OUTCOME_UNKNOWN', metadata: { only_earlier_attempts: 'true' } }
      : { reason: name, metadata: Object.fromEntries(new URLSearchParams(query)) };
  const detail = (type: string, value: Buffer) => ({ type_url: `type.googleapis.com/google.rpc.${type}`, value });
  const details = [
    detail('ErrorInfo', serialize(ErrorInfo, { ...info, domain: '' })),
    detail('RetryInfo', serialize(RetryInfo, { retryDelay: toDuration(retryAfterMillis) })),
  ];
  return { id, error: { details } };
}

/** Makes `refusal` return the unknown outcome of an attempt that has itself written nothing. */
export const UNAPPLIED = 'unapplied repetition';

/** Starts a fake node, and returns it with a client and a bucket of JSON values. */
export async function connected(context: TestContext, settings: Settings = {}) {
  const node = new FakeNode();
  const client = new Client(await node.listen(context), { timeout: 60_000, ...settings });
  context.after(() => client.close());
  return { node, client, writes: node.writes, bucket: client.bucket('default', json<unknown>(latest)) };
}
