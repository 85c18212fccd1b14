// Does what the conformance suite asks for; integration-tests/sdk-conformance/README.md has the protocol.
import { createInterface } from 'node:readline';
import {
  bytes,
  Client,
  type Codec,
  counter,
  DELETE,
  json,
  latest,
  map,
  type Merged,
  type Options,
  QuorateError,
  set,
  type Settings,
} from '../src/index.js';

interface Step extends Settings, Omit<Options, 'context'> {
  op: string;
  client: string;
  clients: string[];
  seeds: string[];
  bucket: string;
  codec: string;
  key: string;
  keys: string[];
  prefix: string;
  value: unknown;
  values: Record<string, unknown>;
  context?: string;
  times?: number;
  add?: string[];
  remove?: string[];
  assign?: Record<string, string | null>;
  plus?: number;
  append?: string;
  to?: unknown;
}

const hex: Codec<string> = {
  encode: (text) => bytes.encode(Buffer.from(text, 'hex')),
  decode: (stored) => Buffer.from(bytes.decode(stored)).toString('hex'),
};
const codecs: Record<string, unknown> = { json: json(), latest: json(latest), hex, set, map, counter };
const clients = new Map<string, Client>();

function change({ add, remove, assign, plus, append, to }: Step, old: unknown): unknown {
  if (add ?? remove) return [...((old ?? []) as string[]), ...(add ?? [])].filter((item) => !remove?.includes(item));
  if (assign)
    return Object.fromEntries(Object.entries({ ...(old as object), ...assign }).filter(([, value]) => value !== null));
  if (plus !== undefined) return ((old ?? 0) as number) + plus;
  return append === undefined ? (to ?? DELETE) : ((old ?? '') as string) + append;
}

async function perform(step: Step): Promise<object | void> {
  const { ca, token, writer, datacenter, timeout, consistency, ttl, keepTtl, ifAbsent, ifCurrent } = step;
  if (step.op === 'connect')
    return void clients.set(step.client, new Client(step.seeds, { ca, token, writer, datacenter, timeout }));
  const client = clients.get(step.client)!;
  const bucket = client.bucket(step.bucket, codecs[step.codec] as Codec<unknown> | Merged<unknown>);
  const context = step.context === undefined ? undefined : Buffer.from(step.context, 'hex');
  const options = { timeout, consistency, ttl, keepTtl, ifAbsent, ifCurrent, context };
  switch (step.op) {
    case 'close':
      return client.close();
    case 'get':
      return { value: (await bucket.get(step.key, options)) ?? null };
    case 'read': {
      const seen = await bucket.read(step.key, options);
      return { siblings: seen.siblings, context: Buffer.from(seen.context).toString('hex') };
    }
    case 'put':
      return bucket.put(step.key, step.value, options);
    case 'race': {
      const puts = step.clients.map((name) =>
        clients.get(name)!.bucket(step.bucket, json()).put(step.key, name, options),
      );
      return {
        outcomes: await Promise.all(
          puts.map((put) =>
            put.then(
              () => 'OK',
              (error: QuorateError) => error.reason,
            ),
          ),
        ),
      };
    }
    case 'delete':
      return bucket.delete(step.key, options);
    case 'update': {
      const values = await Promise.all(
        Array.from({ length: step.times ?? 1 }, () => bucket.update(step.key, (old) => change(step, old), options)),
      );
      return { value: values[0] ?? null };
    }
    case 'getMany':
      return { values: Object.fromEntries(await bucket.getMany(step.keys, options)) };
    case 'putMany':
      return bucket.putMany(Object.entries(step.values), options);
    case 'scan': {
      const entries = [];
      for await (const { key, value } of bucket.scan(step.prefix, options)) entries.push([key, value] as const);
      return { values: Object.fromEntries(entries), count: entries.length };
    }
  }
}

function describe(error: unknown): object {
  if (error instanceof AggregateError)
    return {
      errors: Object.fromEntries((error.errors as QuorateError[]).map(({ key = '', reason }) => [key, reason])),
    };
  if (!(error instanceof QuorateError)) throw error;
  return { error: error.reason, unknown: error.outcomeUnknown, retryable: error.retryable, details: error.details };
}

for await (const line of createInterface(process.stdin)) {
  console.log(JSON.stringify((await perform(JSON.parse(line) as Step).catch(describe)) ?? {}));
}
