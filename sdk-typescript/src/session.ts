import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import { Call, interrupted } from './call.js';
import { QuorateError } from './errors.js';
import { Node, TOPOLOGY } from './node.js';
import type { Settings } from './options.js';
import { Ring } from './ring.js';
import { Topology } from './generated/quorate/kv/v1/topology_service.js';
import { EMPTY } from './protocol.js';

const MAX_CONTEXTS = 65536;
const CHANNEL_OPTIONS = {
  'grpc.keepalive_time_ms': 20000, 'grpc.keepalive_timeout_ms': 5000,
  'grpc.enable_http_proxy': 0, 'grpc.enable_retries': 0, 'grpc.use_local_subchannel_pool': 1, 'grpc.service_config_disable_resolution': 1,
};

/** @internal What the calls of a client share: streams, the ring, the budget of retries, and the lanes of keys. */
export class Session {
  readonly counters = { retries: 0, retriesRefused: 0, queueFull: 0, contextsForgotten: 0 };
  readonly metadata = new grpc.Metadata();
  readonly connected = new Set<Node>();
  readonly timeout: number;
  readonly writer: string;
  ring: Ring;
  closed = false;
  /** Retries, less a tenth for each call. */
  spent = 0;
  private readonly authority: Buffer | undefined;
  private readonly lanes = new Map<string, Promise<unknown>>();
  /** When the recent ones are half of all, they become the older ones. */
  private contexts = { recent: new Map<string, Buffer>(), older: new Map<string, Buffer>() };
  private fetching = false;

  constructor(private readonly seeds: readonly string[], private readonly settings: Settings) {
    [this.timeout, this.writer] = [settings.timeout ?? 5000, settings.writer ?? randomBytes(8).toString('base64url')];
    if (settings.token) this.metadata.set('authorization', `Bearer ${settings.token.trim()}`);
    this.authority = settings.ca === undefined ? undefined : readAuthority(settings.ca);
    this.ring = this.ringOf(Topology.decode(EMPTY), []);
  }

  /** Keeps the streams to nodes that stay. A node that has left ends its stream when it stops. */
  private ringOf(topology: Topology, before: Node[]): Ring {
    const nodes = new Map(before.map((node) => [node.address, node]));
    return new Ring(topology, this.seeds, this.settings.datacenter, (address) => {
      if (!nodes.has(address)) nodes.set(address, new Node(this, address));
      return nodes.get(address)!;
    });
  }

  dial(address: string): grpc.Client {
    const host = address.replace(/:\d+$/, '').replace(/[[\]]/g, '');
    if (this.authority) {
      // Node.js sends no IP address as the server's name. The certificate must name the real host all the same.
      const tls = grpc.credentials.createSsl(this.authority, null, null, { checkServerIdentity: (_, shown) => checkServerIdentity(host, shown) });
      return new grpc.Client(`dns:${address}`, tls, { ...CHANNEL_OPTIONS, 'grpc.ssl_target_name_override': isIP(host) ? 'localhost' : host });
    }
    if (this.settings.token && !/^(localhost|::1|127(\.\d+){3})$/.test(host)) throw new Error('the token would travel in plaintext; set ca');
    return new grpc.Client(`dns:${address}`, grpc.credentials.createInsecure(), CHANNEL_OPTIONS);
  }

  close(): void {
    this.closed = true;
    this.connected.forEach((node) => node.disconnect(new Error('the client is closed')));
  }

  /** Fetches the ring in the background, at most four times a second: it changes more often while slots move. */
  refresh(announcing?: Node): void {
    if (!this.ring.epoch || this.fetching || this.closed) return;
    this.fetching = true;
    const rest = () => setTimeout(() => (this.fetching = false), 250).unref();
    // After a failure, the next message of a node or the next failure tries again.
    this.fetch(this.ring, announcing, performance.now() + this.timeout).then(rest, rest);
  }

  /** Replaces the known ring, unless another call has done so. */
  fetch(known: Ring, announcing: Node | undefined, deadline: number, signal?: AbortSignal): Promise<void> {
    const call = new Call(this, TOPOLOGY, '', '', deadline, { signal });
    return this.inLane(call, async () => {
      if (this.ring !== known) return;
      const { topology } = await call.run({ kind: 'topology', message: { knownEpoch: 0n } }, announcing);
      if (topology && topology.epoch >= known.epoch) this.ring = this.ringOf(topology, [...known.far.keys()]);
    });
  }

  /** A client's writes of one key go one after the other, each with the context of the last, so they never conflict. */
  inLane<T>(call: Call, work: () => Promise<T>): Promise<T> {
    const lane = call.lane;
    const earlier = this.lanes.get(lane);
    const result = earlier ? until(earlier, call).then(work) : work();
    const both = Promise.allSettled([earlier, result]).then(() => {
      if (this.lanes.get(lane) === both) this.lanes.delete(lane);
    });
    this.lanes.set(lane, both);
    return result;
  }

  carried(lane: string): Buffer {
    return this.contexts.recent.get(lane) ?? this.contexts.older.get(lane) ?? EMPTY;
  }

  remember(lane: string, context: Uint8Array): void {
    // A copy, or it would keep the whole message in memory.
    this.contexts.recent.set(lane, Buffer.from(new Uint8Array(context).buffer));
    if (this.contexts.recent.size < MAX_CONTEXTS / 2) return;
    this.counters.contextsForgotten += this.contexts.older.size;
    this.contexts = { recent: new Map(), older: this.contexts.recent };
  }
}

/** Waits for the promise, unless the call ends first. */
function until(promise: Promise<unknown>, { key, deadline, options: { signal } }: Call): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error?: QuorateError) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      return error ? reject(error) : resolve();
    };
    const abort = () => end(interrupted(signal, key));
    const expire = () => end(new QuorateError('DEADLINE', 'earlier calls took all the time', key));
    const timer = setTimeout(expire, Math.max(1, deadline - performance.now()));
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort);
    void promise.then(() => end());
  });
}

function readAuthority(file: string): Buffer {
  // Without a byte order mark, the zeros of UTF-16, and blanks around lines.
  const text = readFileSync(file, 'latin1').replace(/[^\r\n -~]/g, '').replace(/ *[\r\n]\s*/g, '\n').trim();
  if (!text.includes('-----BEGIN CERTIFICATE-----')) throw new Error(`${file} has no certificate in PEM; save the output of 'kvctl cert show' there`);
  return Buffer.from(`${text}\n`);
}
