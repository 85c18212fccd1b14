// Performs the steps of the conformance suite. integration-tests/sdk-conformance/README.md describes the protocol.
import { createInterface } from 'node:readline';
import { inspect } from 'node:util';
import {
  type Bucket,
  bytes,
  type CallEvent,
  Client,
  type Codec,
  counter,
  DELETE,
  type Index,
  integer,
  json,
  type Key,
  latest,
  type Lease,
  map,
  MapConflictError,
  type Merged,
  type Operand,
  type Options,
  type Partition,
  QuorateError,
  type ScanOptions,
  set,
  type Settings,
  type SortKey,
  text,
  type Transaction,
  type Tx,
  type Versioned,
  type WatchOptions,
  type WatchPage,
  type WriteResult,
} from '../src/index.js';

interface Step extends Omit<Settings, 'listener'>, Omit<ScanOptions, 'context'>, WatchOptions {
  op: string;
  client: string;
  clients: string[];
  seeds: string[];
  listener?: string;
  rotateTo?: string;
  bucket: string;
  codec: string;
  binaryKeys?: boolean;
  key: string;
  keys: string[];
  prefix?: string;
  resume?: string;
  limit?: number;
  start?: string;
  end?: string;
  after?: string;
  reverse?: boolean;
  newLoop?: boolean;
  value: unknown;
  values: Record<string, unknown>;
  context?: string;
  times?: number;
  apart?: boolean;
  parts?: boolean;
  actions: Step[];
  ifPresent?: boolean;
  ifVersion?: string;
  ifValue?: unknown;
  atLeast?: string;
  atMost?: string;
  run?: number;
  requestId?: string;
  add?: string[];
  remove?: string[];
  assign?: Record<string, string | null>;
  merge?: object;
  plus?: number;
  append?: string;
  to?: unknown;
  by?: string;
  withResult?: boolean;
  items: unknown[];
  wait?: number;
  forever?: boolean;
  holder?: string;
  onLost?: boolean;
  partition?: string;
  sortKey: SortKey;
  range?: object;
  keep: number;
  index?: string;
  equal?: GivenOperand[];
  afterFirst?: boolean;
}

type GivenOperand = string | number | boolean | [type: string, text: string];

interface GivenRange {
  start?: GivenOperand;
  end?: GivenOperand;
  after?: [key: string, value: string];
}

const toHex = (data: Uint8Array) => Buffer.from(data).toString('hex');
const hex: Codec<string> = {
  encode: (digits) => bytes.encode(Buffer.from(digits, 'hex')),
  decode: (stored) => toHex(bytes.decode(stored)),
};

interface Order {
  lines: { sku: string }[];
  price: number;
  state: string;
}

/** Takes the members that it knows, as the library of a schema would. */
const order: Codec<Order> = {
  ...json<Order>(),
  decode(stored) {
    const { lines, price, state } = json<Order>().decode(stored);
    return { lines: lines.map(({ sku }) => ({ sku })), price, state };
  },
};
const codecs: Record<string, unknown> = {
  ...{ json: json(), latest: json(latest), text, integer, hex, set, map, counter, order },
  document: json(),
  exactDocument: json(undefined, { bigint: true }),
  droppingOrder: { ...order, dropUnknown: true },
  firstOrder: { ...order, resolve: ([first]: Order[]) => first },
  latestOrder: { ...order, resolve: latest },
};
const watches = new Map<string, AsyncGenerator<WatchPage<unknown>, never>>();
const loops: typeof watches = new Map();
const clients = new Map<string, { client: Client; heard: CallEvent[]; leases: Map<string, Lease> }>();
const losses = new WeakMap<Lease, number>();

// The suite takes any printed warning for a fault, but its situations lose leases on purpose.
process.removeAllListeners('warning').on('warning', (warning) => {
  if (!warning.message.startsWith('the lease ')) console.error(warning);
});

function connect(step: Step): void {
  const { ca, token, certificate, writer, datacenter, timeout } = step;
  const heard: CallEvent[] = [];
  const listener = step.listener ? (event: CallEvent) => heard.push(event) : undefined;
  const client = new Client(step.seeds, { ca, token, certificate, writer, datacenter, timeout, listener });
  clients.set(step.client, { client, heard, leases: new Map() });
}

function bucketOf(step: Step, name = step.client): Bucket<unknown, Key> {
  const codec = codecs[step.codec] as Codec<unknown> | Merged<unknown>;
  return clients.get(name)!.client.bucket(step.bucket, codec).withBinaryKeys();
}

function keyOf(step: Step, key = step.key): Key {
  return step.binaryKeys ? Buffer.from(key, 'hex') : key;
}

function optionsOf(step: Step): Options {
  const { timeout, consistency, r, w, mode, touch, ttl, keepTtl, ensureTtl, ifAbsent, ifCurrent } = step;
  const context = step.context === undefined ? undefined : Buffer.from(step.context, 'hex');
  return { timeout, consistency, r, w, mode, touch, ttl, keepTtl, ensureTtl, ifAbsent, ifCurrent, context };
}

function change({ add, remove, assign, merge, plus, append, to }: Step, old: unknown): unknown {
  if (merge) return { ...(old as object), ...merge };
  if (add ?? remove) return [...((old ?? []) as string[]), ...(add ?? [])].filter((item) => !remove?.includes(item));
  if (assign) {
    return Object.fromEntries(Object.entries({ ...(old as object), ...assign }).filter(([, value]) => value !== null));
  }
  if (plus !== undefined) return ((old ?? 0) as number) + plus;
  return append === undefined ? (to ?? DELETE) : ((old ?? '') as string) + append;
}

async function update(step: Step, client: Client): Promise<object> {
  const once = () => bucketOf(step).update(keyOf(step), (old) => change(step, old), optionsOf(step));
  const updates = Array.from({ length: step.times ?? 1 }, once);
  if (step.rotateTo) {
    await Promise.race(updates);
    client.rotateToken(step.rotateTo);
  }
  const [value = null] = await Promise.all(updates);
  return { value };
}

async function scan(step: Step): Promise<object> {
  const { prefix = '', keysOnly, pageSize, resume: resumeAfter } = step;
  const cursor = bucketOf(step).cursor(keyOf(step, prefix), { ...optionsOf(step), keysOnly, pageSize, resumeAfter });
  return { ...(await list(step, cursor, step.limit)), position: cursor.position };
}

function queryOptionsOf(step: Step) {
  const { reverse, limit, keysOnly, pageSize } = step;
  const [start, end, after] = [step.start, step.end, step.after].map((key) => key && keyOf(step, key));
  return { ...optionsOf(step), start, end, after, reverse, limit, keysOnly, pageSize };
}

function partsOf(step: Step, entries: readonly Versioned<unknown>[]): object | undefined {
  if (!step.parts) return undefined;
  return Object.fromEntries(entries.map(({ key, partitionKey, sortKey }) => [key, [partitionKey, sortKey]]));
}

async function list(step: Step, entries: AsyncIterable<Versioned<unknown>>, stopAfter?: number): Promise<object> {
  const keys: string[] = [];
  const taken: Versioned<unknown>[] = [];
  const values: Record<string, unknown> | undefined = step.keysOnly ? undefined : {};
  for await (const entry of entries) {
    const key = step.binaryKeys ? toHex(entry.keyBytes) : entry.key;
    keys.push(key);
    taken.push(entry);
    if (values) values[key] = entry.value;
    if (keys.length === stopAfter) break;
  }
  return { keys, values, count: keys.length, parts: partsOf(step, taken) };
}

async function watch(step: Step): Promise<object> {
  const { client, prefix, existing, cursor, part, timeout } = step;
  if (step.op === 'watch') watches.set(client, bucketOf(step).watch(prefix, { existing, cursor, part, timeout }));
  if (step.op === 'watch' || step.newLoop) {
    await loops.get(client)?.return(undefined as never);
    loops.set(client, watches.get(client)![Symbol.asyncIterator]());
  }
  const { value: page } = await loops.get(client)!.next();
  const entries = Object.fromEntries(page.entries.map((entry) => [entry.key, entry.found ? entry.siblings : null]));
  const parts = partsOf(step, page.entries);
  return { entries, parts, cursor: page.cursor, complete: page.complete, missing: page.missingNodes.length };
}

const written = ({ context, report, version = 0n }: WriteResult) => ({
  written: toHex(context),
  version: String(version),
  ...report,
});

async function onPartition(partition: Partition<unknown>, step: Step): Promise<object | void> {
  const { sortKey, reverse, limit, keysOnly, pageSize, cursor } = step;
  const options = optionsOf(step);
  const shape = { ...options, ...step.range, reverse, limit, keysOnly, pageSize };
  switch (step.op) {
    case 'get':
      return { value: (await partition.get(sortKey, options)) ?? null };
    case 'put':
      return written(await partition.put(sortKey, step.value, options));
    case 'delete':
      return written(await partition.delete(sortKey, options));
    case 'update':
      return { value: await partition.update(sortKey, (old) => change(step, old), options) };
    case 'increment':
      return { value: String(await partition.increment(sortKey, BigInt(step.by ?? 1), options)) };
    case 'add':
    case 'remove':
      return partition[step.op](sortKey, step.items, options);
    case 'members':
      return { members: await partition.members(sortKey, options) };
    case 'query': {
      const entries = partition.query(shape);
      const result = { sortKeys: [] as SortKey[], again: [] as SortKey[] };
      for (const seen of Object.values(result)) for await (const entry of entries) seen.push(entry.sortKey);
      return result;
    }
    case 'page': {
      const page = await partition.page({ ...shape, cursor });
      const sortKeys = page.entries.map((entry) => entry.sortKey);
      return { sortKeys, json: page, printed: inspect(page.entries), more: Boolean(page.cursor), cursor: page.cursor };
    }
    case 'count':
      return { count: await partition.count({ ...options, ...step.range }) };
    case 'deleteBefore':
      try {
        return { deleted: await partition.deleteBefore(sortKey, options) };
      } catch (error) {
        throw error instanceof TypeError ? new QuorateError('REQUEST_INVALID', error.message) : error;
      }
    case 'trim':
      return { deleted: await partition.trim(step.keep, options) };
    case 'clear':
      return { deleted: await partition.clear(options) };
    default:
      throw new Error(`unknown step ${step.op}`);
  }
}

function operandOf(given: GivenOperand): Operand {
  if (!Array.isArray(given)) return given;
  const [type, digits] = given;
  if (type === 'bytes') return Buffer.from(digits, 'hex');
  if (type === 'integer') return BigInt(digits);
  return type === 'float' ? Number(digits) : digits;
}

async function onIndex(index: Index<unknown>, step: Step): Promise<object> {
  const { reverse, limit, keysOnly, pageSize, cursor, timeout } = step;
  const equal = (step.equal ?? []).map(operandOf);
  const { after: pair, ...given }: GivenRange = step.range ?? {};
  const [start, end] = [given.start, given.end].map((bound) => (bound === undefined ? bound : operandOf(bound)));
  const range = { ...given, start, end, timeout };
  if (step.op === 'count') return { count: await index.count(equal, range) };
  const after = step.afterFirst
    ? (await index.page(equal, { limit: 1, timeout })).entries[0]
    : pair && { key: pair[0], value: pair[1] };
  const shape = { ...range, after, reverse, limit, keysOnly, pageSize };
  if (step.op === 'query') {
    const entries = index.query(equal, shape);
    const result = { keys: [] as string[], again: [] as string[] };
    for (const seen of Object.values(result)) for await (const { key } of entries) seen.push(key);
    return result;
  }
  const page = await index.page(equal, { ...shape, cursor });
  const version = page.entries[0]?.version?.toString();
  return {
    keys: page.entries.map(({ key }) => key),
    json: page,
    more: Boolean(page.cursor),
    cursor: page.cursor,
    version,
  };
}

function placeOf(step: Step, { bucket = step.bucket, key, partition, sortKey }: Step) {
  const keys = bucketOf({ ...step, bucket });
  return partition === undefined ? ([keys, key] as const) : ([keys.partition(partition), sortKey] as const);
}

function addAction(step: Step, action: Step, target: Transaction | Tx): void {
  const { op, ttl, keepTtl, ifAbsent, ifPresent, ifValue } = action;
  const [ifVersion, atLeast, atMost] = [action.ifVersion, action.atLeast, action.atMost].map((digits) =>
    digits === undefined ? undefined : BigInt(digits),
  );
  const all = { ttl, keepTtl, ifAbsent, ifPresent, ifValue, ifVersion, atLeast, atMost };
  const options = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
  const [keys, key] = placeOf(step, action);
  if (op === 'whileHeld') target.whileHeld(clients.get(step.client)!.leases.get(action.key)!);
  else if (op === 'put') target.put(keys, key, action.value, options);
  else if (op === 'increment') target.increment(keys, key, BigInt(action.by!), options);
  else (target as Transaction)[op as 'check' | 'delete'](keys, key, options);
}

async function transact(client: Client, step: Step): Promise<object> {
  const { timeout, requestId } = step;
  if (step.op === 'transactGet') {
    const places = step.actions.map((action) => placeOf(step, action));
    const seen = await client.transactGet(places, { timeout });
    return { values: seen.map(({ value }) => value ?? null), version: seen[0] && String(seen[0].version ?? 0n) };
  }
  const transaction = client.transaction();
  for (const action of step.actions) addAction(step, action, transaction);
  const results = await transaction.commit({ timeout, requestId });
  const numbers = results.flatMap(({ number }) => (number === undefined ? [] : [String(number)]));
  return { existed: results.map(({ existed }) => existed), numbers, version: results[0]?.version.toString() };
}

async function transactFunction(client: Client, step: Step): Promise<object> {
  const raised = new Error('the script has raised');
  let runs = 0;
  const script = async (tx: Tx) => {
    const values: unknown[] = [];
    runs++;
    for (const action of step.actions.filter(({ run = runs }) => run === runs)) {
      const { op, bucket = step.bucket } = action;
      const [keys, key] = placeOf(step, action);
      if (op === 'raise') throw raised;
      if (op === 'get') values.push((await tx.get(keys, key)) ?? null);
      else if (op === 'disturb') await bucketOf({ ...step, bucket }).put(action.key, action.value);
      else addAction(step, action, tx);
    }
    return { values };
  };
  const result = await client
    .transact(script, { timeout: step.timeout })
    .catch((error: unknown) => (error === raised ? { raised: true } : describe(error)));
  return { ...result, runs };
}

async function perform(step: Step): Promise<object | void> {
  if (step.op === 'connect') return connect(step);
  if (step.partition !== undefined && step.op !== 'close')
    return onPartition(bucketOf(step).partition(step.partition), step);
  if (step.index !== undefined && ['query', 'page', 'count'].includes(step.op))
    return onIndex(bucketOf(step).index(step.index), step);
  const { client, heard, leases } = clients.get(step.client)!;
  const options = optionsOf(step);
  switch (step.op) {
    case 'close':
      return client.close();
    case 'transact':
    case 'transactGet':
      return transact(client, step);
    case 'transactFunction':
      return transactFunction(client, step);
    case 'rotateToken':
      return client.rotateToken(step.token!);
    case 'heard': {
      const calls = heard.map((call) => `${call.operation} ${call.bucket} ${call.key} ${call.error?.reason ?? 'OK'}`);
      return { calls, attempts: heard.at(-1)?.attempts };
    }
    case 'get':
      return { value: (await bucketOf(step).get(keyOf(step), options)) ?? null };
    case 'read': {
      const { siblings, context, expiresAt, report, version = 0n } = await bucketOf(step).read(keyOf(step), options);
      const expiresIn = expiresAt ? expiresAt.getTime() - Date.now() : null;
      return { siblings, context: toHex(context), expiresIn, version: String(version), ...report };
    }
    case 'put': {
      const once = () => bucketOf(step).putWithResult(keyOf(step), step.value, options);
      const [result] = await Promise.all(Array.from({ length: step.times ?? 1 }, once));
      return written(result!);
    }
    case 'delete':
      return written(await bucketOf(step).deleteWithResult(keyOf(step), options));
    case 'increment': {
      if (step.withResult) {
        const result = await bucketOf(step).incrementWithResult(keyOf(step), BigInt(step.by ?? 1), options);
        const expiresAt = result.expiresAt ? result.expiresAt.getTime() - Date.now() : null;
        return { value: String(result.value), expiresAt, expiresIn: result.expiresIn ?? null };
      }
      const once = () => bucketOf(step).increment(keyOf(step), BigInt(step.by ?? 1), options);
      const [value] = await Promise.all(Array.from({ length: step.times ?? 1 }, once));
      return { value: String(value) };
    }
    case 'add':
    case 'remove': {
      const { op } = step;
      const calls = step.apart ? step.items.map((item) => [item]) : [step.items];
      await Promise.all(calls.map((items) => bucketOf(step)[op](keyOf(step), items, options)));
      return;
    }
    case 'members':
      return { members: await bucketOf(step).members(keyOf(step), options) };
    case 'lease': {
      const { wait = step.forever ? Infinity : 0, holder, timeout } = step;
      const lease = await bucketOf(step).lease(keyOf(step), step.ttl!, { wait, holder, timeout });
      if (step.onLost) lease.onLost(() => losses.set(lease, (losses.get(lease) ?? 0) + 1));
      leases.set(step.key, lease);
      return { fence: String(lease.fence) };
    }
    case 'held':
      return { held: leases.get(step.key)!.held, losses: losses.get(leases.get(step.key)!) ?? 0 };
    case 'holder':
      return { holder: (await bucketOf(step).leaseHolder(keyOf(step), { timeout: step.timeout })) ?? null };
    case 'renew':
    case 'release':
      return leases.get(step.key)![step.op]();
    case 'race': {
      const puts = await Promise.allSettled(
        step.clients.map((name) => bucketOf(step, name).put(step.key, name, options)),
      );
      return { outcomes: puts.map((put) => (put.status === 'fulfilled' ? 'OK' : (put.reason as QuorateError).reason)) };
    }
    case 'update':
      return update(step, client);
    case 'getMany':
      return { values: Object.fromEntries((await bucketOf(step).getMany(step.keys, options)) as Map<string, unknown>) };
    case 'putMany':
      return bucketOf(step).putMany(Object.entries(step.values), options);
    case 'deleteMany':
      return bucketOf(step).deleteMany(step.keys, options);
    case 'watch':
    case 'page':
      return watch(step);
    case 'query':
      return list(step, bucketOf(step).query(keyOf(step, step.prefix ?? ''), queryOptionsOf(step)));
    case 'deleteRange':
      return { deleted: await bucketOf(step).deleteRange(keyOf(step, step.prefix ?? ''), queryOptionsOf(step)) };
    case 'scan':
      return scan(step);
    default:
      throw new Error(`unknown step ${step.op}`);
  }
}

function describe(error: unknown): object {
  if (error instanceof AggregateError) {
    return {
      errors: Object.fromEntries((error.errors as QuorateError[]).map(({ key = '', reason }) => [key, reason])),
    };
  }
  if (!(error instanceof QuorateError)) throw error;
  const { reason, outcomeUnknown, retryable, details, message, key = null, requestId } = error;
  const failed = error.failed.map(({ index, bucket, key, condition }) => [index, bucket, key, condition]);
  const conflict = error instanceof MapConflictError && { maps: error.siblings, context: toHex(error.context) };
  return { error: reason, unknown: outcomeUnknown, retryable, details, message, failed, key, requestId, ...conflict };
}

for await (const line of createInterface(process.stdin)) {
  const result = (await perform(JSON.parse(line) as Step).catch(describe)) ?? {};
  console.log(JSON.stringify(result, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value)));
}
