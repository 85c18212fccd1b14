import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { Call } from './call.js';
import { type Codec, counter, encoded, type Merged, Versioned } from './codecs.js';
import { Creation } from './creation.js';
import { ManyKeysError, QuorateError, refused } from './errors.js';
import { addExpiry } from './expiry.js';
import { DELETE as DELETION, GET, PUT, SCAN } from './node.js';
import { checkedOptions, checkedSettings, LEVELS, type Options, type Settings, warnOfWriteOptions } from './options.js';
import { Session } from './session.js';
import { isThenable } from './values.js';
import type { PutResponse, ReadOptions, WriteOptions } from './generated/quorate/kv/v1/kv_service.js';
import { Mode, type Sibling } from './generated/quorate/kv/v1/types.js';
import { EMPTY } from './protocol.js';

const MAX_ROUNDS = 5, MANY_AT_ONCE = 256;

/** What a write knows of the values that it replaces. */
interface Basis {
  readonly context: Uint8Array;
  /** The client has remembered the context, and the caller gave none. */
  readonly carried?: boolean;
  readonly expiries?: readonly Sibling['expireTime'][];
}

class Deletion {
  declare private readonly nominal: never;
}

/** The function of an update returns it to delete the key; undefined would be a forgotten return. @example notes.update('a', () => DELETE) */
export const DELETE = new Deletion();

/**
 * Keeps one stream to each node that it uses. Make one for a program; it connects at its first call.
 * @example const client = new Client(['n1:7400', 'n2:7400'], { ca: 'ca.crt', token });
 */
export class Client {
  /** How often each bound was reached. */
  readonly counters: Readonly<Record<'retries' | 'retriesRefused' | 'queueFull' | 'contextsForgotten', number>>;
  private readonly session: Session;

  constructor(seeds: string | readonly string[], settings: Settings = {}) {
    this.session = new Session([seeds].flat().join().split(/[\s,]+/).filter(Boolean), checkedSettings(settings));
    this.counters = this.session.counters;
  }

  /** The bucket "default", or one from "kvctl bucket create". @example const carts = client.bucket('carts', set); */
  bucket<T>(name: string, codec: Codec<T> | Merged<T>): Bucket<T> {
    if (typeof name !== 'string') throw new TypeError(`the name of a bucket must be a string, such as "default", not ${String(name)}`);
    return new Bucket(this.session, name || 'default', codec);
  }

  /** Ends all calls, with the reason CLIENT_CLOSED, and all connections, which keep the process alive. @example client.close(); */
  close(): void {
    this.session.close();
  }
}

/** The keys of one bucket, with values of one type. Calls reject with a {@link QuorateError}. */
export class Bucket<T> {
  /** @internal */
  constructor(private readonly session: Session, readonly name: string, private readonly codec: Codec<T> | Merged<T>) {}

  /** The value of a key, or undefined. @example const cart = await carts.get('alice'); */
  async get(key: string, options: Options = {}): Promise<T | undefined> {
    return (await this.fetch(this.reading(GET, key, options))).value;
  }

  /** The concurrent values of a key, and the context by which a write replaces them. @example (await notes.read('todo')).siblings */
  async read(key: string, options: Options = {}): Promise<Versioned<T>> {
    return this.fetch(this.reading(GET, key, options));
  }

  /**
   * Without a context, replaces every write of the key that was acknowledged before. The key's expiry is replaced too, unless `keepTtl`
   * is set. docs/sdks.md has the terms of both, and of `ifAbsent`.
   * @example await notes.put('todo', 'shop', { ttl: 3_600_000 });
   */
  async put(key: string, value: T, options: Options = {}): Promise<void> {
    if ('kind' in this.codec) {
      throw new QuorateError('REQUEST_INVALID', 'a put would drop concurrent changes of a set, map or counter; use update', key);
    }
    if (value instanceof Deletion) throw new TypeError('only the function of an update can use DELETE; nothing was written; call delete');
    await this.putOrDelete(this.call(PUT, key, options), encoded(this.codec, key, value));
  }

  /** Removes what a put would replace; of a set, map or counter all that it reads first. @example await notes.delete('todo'); */
  async delete(key: string, options: Options = {}): Promise<void> {
    if ('kind' in this.codec && !options.context) await this.update(key, () => DELETE, options);
    else await this.putOrDelete(this.call(DELETION, key, options), EMPTY);
  }

  /**
   * Reads, resolves, changes and writes a value. Not atomic: with the resolver `latest`, concurrent updates by other clients are lost.
   * The codecs `counter`, `set` and `map` merge them. The key's expiry is replaced too, unless `keepTtl` is set.
   *
   * The function gets undefined for an absent key, deletes by returning DELETE, and may run
   * several times. If a node fails meanwhile, the update goes on through another one where that does no harm: for sets, maps and
   * counters, and if the function and the resolver leave the result as it is. Else it fails with `outcomeUnknown`.
   * @example const cart = await carts.update('alice', (cart) => [...(cart ?? []), 'book']);
   */
  update(key: string, change: (value: T | undefined) => T, options?: Options): Promise<T>;
  update(key: string, change: (value: T | undefined) => T | Deletion, options?: Options): Promise<T | undefined>;
  async update(key: string, change: (value: T | undefined) => T | Deletion, options: Options = {}): Promise<T | undefined> {
    const whole = this.call(GET, key, options), deadline = whole.deadline;
    if (whole.options.context?.length) {
      throw new QuorateError('REQUEST_INVALID', 'an update uses the context of its own read; nothing was written; give yours to put', key);
    }
    return this.session.inLane(whole, async () => {
      for (let round = 1, unsettled: QuorateError | undefined; ; ) {
        const read = this.call(GET, key, whole.options, deadline), write = this.call(PUT, key, whole.options, deadline);
        try {
          read.redo = () => true;
          const seen = await this.fetch(read);
          const last = !seen.partial || round === MAX_ROUNDS; // the change must not see a part of the siblings
          const value = await this.replace(seen, last ? change : (same) => same as T, write);
          if (last) return value;
        } catch (error) {
          if (!(error instanceof QuorateError)) throw error;
          if (write.handedBack) {
            unsettled ??= error;
            continue;
          }
          if (round === MAX_ROUNDS || !refused(error, 'TOO_MANY_SIBLINGS', 'CONTEXT_INVALID', 'PRECONDITION_FAILED')) throw unsettled ?? error;
        }
        round++;
      }
    });
  }

  private async replace(seen: Versioned<T>, change: (value: T | undefined) => T | Deletion, write: Call): Promise<T | undefined> {
    const old = seen.value;
    if (isThenable(old)) throw new QuorateError('CODEC_FAILED', 'an update cannot use an async codec or resolver; nothing was written', seen.key);
    const value = change(old);
    if (value === undefined || isThenable(value)) {
      throw new TypeError('the function of an update must return the new value or DELETE, and must not be async');
    }
    if (value instanceof Deletion) {
      [write.kind, write.anywhere, write.redo] = [DELETION, true, () => false];
      if (seen.stored.length) await this.write(write, EMPTY, seen);
      return undefined;
    }
    const stored = seen.encode(value, this.session.writer);
    let harmless: boolean | undefined;
    write.redo = () => (harmless ??= seen.survives(change, stored));
    write.anywhere = 'kind' in this.codec;
    await this.write(write, stored, seen);
    return write.anywhere ? seen.decode([stored]) : value;
  }

  /** Reads keys at the same time, and leaves out absent ones; rejects with a ManyKeysError. @example await carts.getMany(['alice', 'bob']) */
  async getMany(keys: Iterable<string>, options: Options = {}): Promise<Map<string, T>> {
    if (typeof keys === 'string') throw new TypeError('getMany takes a list of keys, not one key');
    const checked = checkedOptions(options);
    return forMany([...keys], (key) => this.get(key, checked));
  }

  /** Writes keys at the same time, not as a transaction; rejects with a ManyKeysError. @example await notes.putMany([['a', 1], ['b', 2]]) */
  async putMany(values: Iterable<readonly [string, T]>, options: Options = {}): Promise<void> {
    const byKey = new Map(values), checked = checkedOptions(options);
    await forMany([...byKey.keys()], (key) => this.put(key, byKey.get(key) as T, checked));
  }

  /**
   * Each key with the prefix once, in the order of the hashes; no snapshot.
   * @example for await (const { key, value } of carts.scan('eu/')) console.log(key, value);
   */
  async *scan(prefix = '', options: Options = {}): AsyncGenerator<Versioned<T>> {
    let token: Uint8Array = EMPTY;
    do {
      const call = this.reading(SCAN, prefix, options);
      const all = { allBuckets: false, keysOnly: false, latestOnly: false, firstHash: EMPTY, lastHash: EMPTY, pageSize: 0 };
      const message = { ...all, bucket: this.name, prefix: Buffer.from(prefix), pageToken: token, options: this.quorum(options) };
      const page = await call.run({ kind: 'scan', message });
      yield* page.entries.map((entry) => new Versioned(this.codec, Buffer.from(entry.key).toString(), entry.siblings, entry.context, entry.partial));
      token = page.nextPageToken;
    } while (token.length);
  }

  private reading(kind: number, key: string, options: Options): Call {
    const call = this.call(kind, key, options);
    warnOfWriteOptions(call.options);
    return call;
  }

  private call(kind: number, key: string, given: Options, deadline?: number): Call {
    // Half a character would be stored as U+FFFD, and different keys would become one.
    if (typeof key !== 'string' || /\p{Surrogate}/u.test(key)) throw new TypeError('a key must be a string of whole characters');
    const options = checkedOptions(given);
    deadline ??= performance.now() + (options.timeout ?? this.session.timeout);
    // Each call under way listens, and Node.js would warn from ten on.
    if (options.signal) setMaxListeners(0, options.signal);
    return new Call(this.session, kind, this.name, key, deadline, options);
  }

  /** Begins ReadOptions or WriteOptions. The writer of a counter must see its own last write, so it needs strict quorums. */
  private quorum(options: Options): ReadOptions {
    const level = LEVELS.indexOf(options.consistency);
    return this.codec === (counter as unknown) ? { consistency: Math.max(level, 2), mode: Mode.STRICT } : { consistency: level, mode: Mode.UNSPECIFIED };
  }

  private async fetch(call: Call): Promise<Versioned<T>> {
    const answer = await call.run({ kind: 'get', message: { bucket: this.name, key: Buffer.from(call.key), options: this.quorum(call.options) } });
    return new Versioned(this.codec, call.key, answer.siblings, answer.context, answer.partial);
  }

  private putOrDelete(call: Call, stored: Buffer): Promise<void> {
    const { context, ifAbsent, ifCurrent, keepTtl } = call.options, part = (kind: number) => this.call(kind, call.key, call.options, call.deadline);
    if (context?.length === 0 && !ifAbsent) {
      const message = 'the context is empty, which that of a read never is; nothing was written; omit it to replace whatever the key holds';
      throw new QuorateError('REQUEST_INVALID', message, call.key);
    }
    return this.session.inLane(call, async () => {
      if (call.kind === PUT && ifAbsent) {
        return new Creation(this.session, call, stored, (write, seen) => this.write(write, stored, { context: seen })).run();
      }
      const expiries = call.kind === PUT && keepTtl ? (await this.fetch(part(GET))).expiries : [];
      const carried = context || ifAbsent || ifCurrent ? EMPTY : this.session.carried(call.lane);
      await this.write(call, stored, { context: context ?? carried, carried: carried.length > 0, expiries }).catch((error: unknown) => {
        if (!carried.length || !refused(error, 'CONTEXT_INVALID')) throw error;
        // The context is of a dropped bucket, say. Nothing was written, so this is a first attempt again.
        return this.write(part(call.kind), stored, { context: EMPTY, expiries });
      });
    });
  }

  private async write(call: Call, stored: Buffer, { context, carried = false, expiries = [] }: Basis): Promise<PutResponse> {
    const { ifAbsent, ifCurrent } = call.options;
    const flags = { ifAbsent: !!ifAbsent, ifCurrent: !!ifCurrent, carried, returnSiblings: false };
    const options: WriteOptions = { ...this.quorum(call.options), ...flags, requestId: Buffer.from(randomUUID()), attempt: 1 };
    if (call.kind === PUT) addExpiry(options, call, expiries);
    const message = { bucket: this.name, key: Buffer.from(call.key), value: stored, context, options };
    const answer = await call.run({ kind: call.kind === PUT ? 'put' : 'delete', message });
    this.session.remember(call.lane, answer.context);
    return answer;
  }
}

async function forMany<T>(keys: string[], work: (key: string) => Promise<T | undefined>): Promise<Map<string, T>> {
  const rest = keys.values(), found = new Map<string, T>(), failures: unknown[] = [];
  const worker = async () => {
    for (const key of rest) {
      const value = await work(key).catch((error: unknown) => void failures.push(error));
      if (value !== undefined) found.set(key, value);
    }
  };
  await Promise.all(keys.slice(0, MANY_AT_ONCE).map(worker));
  if (failures.length) throw new ManyKeysError(failures, found);
  return found;
}
