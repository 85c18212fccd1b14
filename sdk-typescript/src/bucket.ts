import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { Call, type Options } from './call.js';
import { type Codec, counter, encoded, type Merged, Versioned } from './codecs.js';
import { ManyKeysError, QuorateError } from './errors.js';
import { DELETE as DELETION, GET, PUT, SCAN } from './node.js';
import { Session, type Settings } from './session.js';
import { EMPTY, Writer } from './wire.js';

const LEVELS = [undefined, 'one', 'quorum', 'all', 'local_quorum'];
const MAX_ROUNDS = 5, MANY_AT_ONCE = 256, MAX_TIMEOUT = 1e9, MAX_TTL = 1e12;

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
    this.session = new Session([seeds].flat().join().split(/[\s,]+/).filter(Boolean), settings);
    this.counters = this.session.counters;
  }

  /** The bucket "default", or one from "kvctl bucket create". @example const carts = client.bucket('carts', set); */
  bucket<T>(name: string, codec: Codec<T> | Merged<T>): Bucket<T> {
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
    return (await this.fetch(this.call(GET, key, options))).value;
  }

  /** The concurrent values of a key, and the context by which a write replaces them. @example (await notes.read('todo')).siblings */
  async read(key: string, options: Options = {}): Promise<Versioned<T>> {
    return this.fetch(this.call(GET, key, options));
  }

  /**
   * Without a context, replaces this client's last write of the key, or at first what the node holds.
   * @example await notes.put('todo', 'shop', { ttl: 3_600_000 });
   */
  async put(key: string, value: T, options: Options = {}): Promise<void> {
    if ('kind' in this.codec) {
      throw new QuorateError('REQUEST_INVALID', 'a put would drop concurrent changes of a set, map or counter; use update', key);
    }
    await this.carry(this.call(PUT, key, options), encoded(this.codec, key, value));
  }

  /** Removes what a put would replace; of a set, map or counter all that it reads first. @example await notes.delete('todo'); */
  async delete(key: string, options: Options = {}): Promise<void> {
    if ('kind' in this.codec && !options.context) await this.update(key, () => DELETE, options);
    else await this.carry(this.call(DELETION, key, options), EMPTY);
  }

  /**
   * Reads, resolves, changes and writes a value. The function gets undefined for an absent key, deletes by returning DELETE, and may run
   * several times. If a node fails meanwhile, the update goes on through another one where that does no harm: for sets, maps and
   * counters, and if the function and the resolver leave the result as it is. Else it fails with `outcomeUnknown`.
   * @example const cart = await carts.update('alice', (cart) => [...(cart ?? []), 'book']);
   */
  update(key: string, change: (value: T | undefined) => T, options?: Options): Promise<T>;
  update(key: string, change: (value: T | undefined) => T | Deletion, options?: Options): Promise<T | undefined>;
  async update(key: string, change: (value: T | undefined) => T | Deletion, options: Options = {}): Promise<T | undefined> {
    const whole = this.call(GET, key, options), deadline = whole.deadline;
    return this.session.inLane(whole, async () => {
      for (let round = 1, unsettled: QuorateError | undefined; ; ) {
        const read = this.call(GET, key, options, deadline), write = this.call(PUT, key, options, deadline);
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
    const value = change(seen.value);
    if (value === undefined || value instanceof Promise) {
      throw new TypeError('the function of an update must return the new value or DELETE, and must not be async');
    }
    if (value instanceof Deletion) {
      [write.kind, write.anywhere, write.redo] = [DELETION, true, () => false];
      if (seen.stored.length) await this.write(write, EMPTY, seen.context);
      return undefined;
    }
    const stored = seen.encode(value, this.session.writer);
    let harmless: boolean | undefined;
    write.redo = () => (harmless ??= seen.survives(change, stored));
    write.anywhere = 'kind' in this.codec;
    await this.write(write, stored, seen.context);
    return write.anywhere ? seen.decode([stored]) : value;
  }

  /** Reads keys at the same time, and leaves out absent ones; rejects with a ManyKeysError. @example await carts.getMany(['alice', 'bob']) */
  async getMany(keys: Iterable<string>, options: Options = {}): Promise<Map<string, T>> {
    if (typeof keys === 'string') throw new TypeError('getMany takes a list of keys, not one key');
    return forMany([...keys], (key) => this.get(key, options));
  }

  /** Writes keys at the same time, not as a transaction; rejects with a ManyKeysError. @example await notes.putMany([['a', 1], ['b', 2]]) */
  async putMany(values: Iterable<readonly [string, T]>, options: Options = {}): Promise<void> {
    const byKey = new Map(values);
    await forMany([...byKey.keys()], (key) => this.put(key, byKey.get(key) as T, options));
  }

  /**
   * Each key with the prefix once, in the order of the hashes; no snapshot.
   * @example for await (const { key, value } of carts.scan('eu/')) console.log(key, value);
   */
  async *scan(prefix = '', options: Options = {}): AsyncGenerator<Versioned<T>> {
    let token: Buffer = EMPTY;
    do {
      const request = new Writer().data(1, this.name).data(3, prefix).data(9, token).data(10, this.quorum(options, 4));
      const page = await this.call(SCAN, prefix, options).run(request);
      yield* page.messages(1).map((entry) => new Versioned(this.codec, entry.text(2), entry.messages(3), entry.data(4), entry.has(5)));
      token = page.data(2);
    } while (token.length);
  }

  private call(kind: number, key: string, options: Options, deadline = performance.now() + (options.timeout ?? this.session.timeout)): Call {
    // Half a character would be stored as U+FFFD, and different keys would become one.
    if (typeof key !== 'string' || /\p{Surrogate}/u.test(key)) throw new TypeError('a key must be a string of whole characters');
    if (!LEVELS.includes(options.consistency)) throw new TypeError(`consistency must be one of${LEVELS.join(' ')}`);
    const sane = Math.abs(options.timeout ?? this.session.timeout) < MAX_TIMEOUT && Math.abs(options.ttl ?? 0) < MAX_TTL;
    if (!sane) throw new RangeError(`timeout must be a number below ${MAX_TIMEOUT} ms, and ttl below ${MAX_TTL} ms`);
    // Each call under way listens, and Node.js would warn from ten on.
    if (options.signal) setMaxListeners(0, options.signal);
    return new Call(this.session, kind, this.name, key, deadline, options);
  }

  /** Begins ReadOptions or WriteOptions. The writer of a counter must see its own last write, so it needs strict quorums. */
  private quorum(options: Options, modeField: number): Writer {
    const level = LEVELS.indexOf(options.consistency);
    return this.codec === (counter as unknown) ? new Writer().number(1, Math.max(level, 2)).number(modeField, 1) : new Writer().number(1, level);
  }

  private async fetch(call: Call): Promise<Versioned<T>> {
    const answer = await call.run(new Writer().data(1, this.name).data(2, call.key).data(3, this.quorum(call.options, 4)));
    return new Versioned(this.codec, call.key, answer.messages(1), answer.data(2), answer.has(5));
  }

  private carry(call: Call, stored: Buffer): Promise<void> {
    const { context, ifAbsent, ifCurrent } = call.options;
    return this.session.inLane(call, async () => {
      const carried = context || ifAbsent || ifCurrent ? EMPTY : this.session.carried(call.lane);
      await this.write(call, stored, context ?? carried).catch((error: unknown) => {
        if (!carried.length || !refused(error, 'CONTEXT_INVALID')) throw error;
        call.number = 1; // the context is of a dropped bucket, say; a later attempt replaces nothing
        return this.write(call, stored, EMPTY);
      });
    });
  }

  private async write(call: Call, stored: Buffer, seen: Uint8Array): Promise<void> {
    const { ifAbsent, ifCurrent, ttl } = call.options;
    const options = this.quorum(call.options, 8).number(5, Number(!!ifAbsent)).data(6, randomUUID()).number(10, Number(!!ifCurrent));
    if (call.kind === PUT && ttl !== undefined) options.duration(9, Math.max(0, ttl));
    const request = new Writer().data(1, this.name).data(2, call.key);
    const answer = await call.run(call.kind === PUT ? request.data(3, stored).data(4, seen) : request.data(3, seen), options);
    this.session.remember(call.lane, answer.data(1));
  }
}

/** Whether a write has certainly not been applied, for one of these reasons. */
function refused(error: unknown, ...reasons: string[]): boolean {
  return error instanceof QuorateError && !error.outcomeUnknown && reasons.includes(error.reason);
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
