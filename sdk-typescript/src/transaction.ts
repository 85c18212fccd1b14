// Reads and changes several keys at one moment.
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { checkNames, flag, int64, MAX_TIMEOUT_MILLIS, millis } from './arguments.js';
import type { Bucket } from './bucket.js';
import { encodePut } from './coding.js';
import { invalidRequest } from './errors.js';
import { lifetime } from './expiry.js';
import type { TransactWriteRequest_Action } from './generated/quorate/kv/v1/kv_service.js';
import type { Item } from './item.js';
import { encodeKey, type Key, type SortKey } from './key.js';
import { MAX_TTL_MILLIS, type Options } from './options.js';
import type { Partition } from './partition.js';
import { partBytes } from './protocol.js';
import type { Scope } from './scope.js';
import type { Session } from './session.js';
import { Store } from './store.js';
import { Versioned } from './versioned.js';

/** That of a message, less room for the request id and the start time. */
const MAX_BYTES = (4 << 20) - 128;
const CONDITIONS = ['ifAbsent', 'ifPresent', 'ifVersion'] as const;

/** What must hold for the key of an action. An action has at most one condition, and it must not be undefined. */
export interface Condition {
  /** The key has no value. */
  readonly ifAbsent?: boolean;
  /** The key has a value. */
  readonly ifPresent?: boolean;
  /** The key has this version. For a read that may have found the key absent, give `seen.version ?? 0n`. */
  readonly ifVersion?: bigint;
}

export interface ActionOptions extends Condition {
  /** The value of a put, or of an increment that creates its key, expires after so many milliseconds. */
  readonly ttl?: number;
}

export type TransactGetOptions = Pick<Options, 'timeout' | 'signal'>;

export interface CommitOptions extends TransactGetOptions {
  /**
   * Names the transaction, with up to 64 bytes. For five minutes, a commit with the same id and actions then returns
   * the first one's outcome, also in another process. Without an id, each commit is new.
   */
  readonly requestId?: Key;
}

/** What one action of a committed transaction found and left. */
export interface ActionResult {
  /** Whether the key had a value before. */
  readonly existed: boolean;
  /** The version of its value afterwards, or 0n if it has none. */
  readonly version: bigint;
  /** The number after an increment. */
  readonly number?: bigint;
}

/** A bucket, or a partition, whose keys are then sort keys. */
type Keys<T> = Bucket<T, Key> | Bucket<T> | Partition<T>;

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- A bucket both takes and gives its values, so none has the type unknown.
export type ItemPair = readonly [Keys<any>, Key | SortKey];
export type ItemValues<I extends readonly ItemPair[]> = {
  -readonly [N in keyof I]: I[N][0] extends Keys<infer T> ? Versioned<T> : never;
};

type Fields = Omit<TransactWriteRequest_Action, 'bucket' | 'key'>;
type Place = Pick<Item<unknown>, 'bucket' | 'locate'>;

/** Up to 128 actions, each on another key of a linearizable bucket. Nothing is sent before `commit`. */
export class Transaction {
  private readonly session: Session;
  private readonly actions: { place: Place; fields: Fields }[] = [];

  /** @internal */
  constructor(session: Session) {
    this.session = session;
  }

  /** Stores a value. */
  put<T>(bucket: Keys<T>, key: Key | SortKey, value: NoInfer<T>, options: ActionOptions = {}): this {
    const item = itemOf(bucket, key);
    return this.add(item, { put: encodePut(item.codec, item.shown, value), ...withTtl(options, item.shown) });
  }

  /** Removes a value. The result says whether there was one. */
  delete<T>(bucket: Keys<T>, key: Key | SortKey, condition: Condition = {}): this {
    return this.add(itemOf(bucket, key), { delete: true, ...conditionOf(condition) });
  }

  /** Adds to a number. An absent key counts as 0, and `ttl` applies only then. */
  increment<T>(bucket: Keys<T>, key: Key | SortKey, by: number | bigint = 1, options: ActionOptions = {}): this {
    const item = itemOf(bucket, key);
    return this.add(item, { increment: int64('the amount', by), ...withTtl(options, item.shown) });
  }

  /** Adds a condition on a key that the transaction does not change. */
  check<T>(bucket: Keys<T>, key: Key | SortKey, condition: Condition): this {
    return this.add(itemOf(bucket, key), conditionOf(condition));
  }

  /**
   * Applies all actions at one moment, or none, and returns their results in order. If a condition fails, it rejects
   * with PRECONDITION_FAILED, and the action's index in `details.action`.
   */
  async commit(options: CommitOptions = {}): Promise<ActionResult[]> {
    checkOnly(options, 'timeout', 'signal', 'requestId');
    const requestId = encodeKey(options.requestId ?? randomUUID());
    if (requestId.length === 0)
      throw new TypeError('requestId is empty; give one that no other transaction has, or none');
    const [scope, actions] = await locate(this.session, [...this.actions], options);
    const store = new Store(this.session, 'as-requested');
    const { results } = await store.send(scope, { kind: 'transact_write', message: { actions, requestId } });
    return results.map(({ existed, version, number }) =>
      number === undefined ? { existed, version } : { existed, version, number },
    );
  }

  private add(place: Place, fields: Fields): this {
    this.actions.push({ place, fields });
    return this;
  }
}

/** @internal */
export async function transactGet(
  session: Session,
  pairs: readonly ItemPair[],
  options: TransactGetOptions,
): Promise<Versioned<unknown>[]> {
  checkOnly(options, 'timeout', 'signal');
  const places = pairs.map(([bucket, key]) => itemOf<unknown>(bucket, key));
  const [scope, items] = await locate(
    session,
    places.map((place) => ({ place, fields: {} })),
    options,
  );
  const { responses } = await new Store(session, 'as-requested').send(scope, {
    kind: 'transact_get',
    message: { items },
  });
  return responses.map(({ siblings, context, partial, report }, index) => {
    const keyBytes = Buffer.from(items[index]!.key);
    return new Versioned(places[index]!.codec, keyBytes.toString(), siblings, context, partial, { keyBytes, report });
  });
}

/** Completes the actions. Any node coordinates the call, and an owner of its first key saves some messages. */
async function locate(
  session: Session,
  parts: readonly { place: Place; fields: Fields }[],
  given: TransactGetOptions,
): Promise<[Scope, TransactWriteRequest_Action[]]> {
  const options = { timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS), signal: given.signal };
  const deadline = session.deadlineAfter(options.timeout);
  if (options.signal) setMaxListeners(0, options.signal);
  const actions: TransactWriteRequest_Action[] = [];
  let bytes = 0;
  for (const [index, { place, fields }] of parts.entries()) {
    const action = { ...fields, bucket: place.bucket, key: await place.locate(options) };
    bytes += partBytes(action);
    if (bytes > MAX_BYTES) {
      const problem = `the transaction has ${bytes} bytes up to here, and may have ${MAX_BYTES}`;
      const error = invalidRequest(`Action ${index}: ${problem}; nothing was sent`, action.key.toString());
      error.details = { action: String(index) };
      throw error;
    }
    actions.push(action);
  }
  const [first] = actions;
  if (!first) throw invalidRequest('a transaction has 1 to 128 keys, not 0; nothing was sent', '');
  const keyBytes = Buffer.from(first.key);
  return [{ bucket: first.bucket, key: keyBytes.toString(), keyBytes, deadline, options }, actions];
}

function itemOf<T>(keys: Keys<T>, key: Key | SortKey): Item<T> {
  if (typeof (keys as Partial<Keys<T>> | undefined)?.item !== 'function') {
    throw new TypeError('a transaction takes what client.bucket(...) or bucket.partition(...) has returned');
  }
  // Each of the two checks its kind of key.
  return keys.item(key as string);
}

/** Any unknown name is refused, since it may be meant as a condition. */
function checkOnly(given: object, ...names: string[]): void {
  checkNames(given, { noun: 'option', names, isMistake: () => true });
}

function withTtl(options: ActionOptions, key: string): Fields {
  const condition = conditionOf(options, 'ttl');
  return { ...condition, expireAfter: lifetime('ttl', millis('ttl', options.ttl, MAX_TTL_MILLIS), key) };
}

/** Refuses undefined and null, which would silently make the action unconditional. */
function conditionOf(given: Condition, ...otherNames: string[]): Fields {
  checkOnly(given, ...CONDITIONS, ...otherNames);
  const missing = CONDITIONS.find((name) => name in given && (given[name] ?? null) === null);
  if (missing) {
    const advice = missing === 'ifVersion' ? 'an absent key has the version 0n' : 'give it a value, or leave it out';
    throw new TypeError(`${missing} is ${String(given[missing])}; ${advice}`);
  }
  const conditions: Fields[] = [];
  if (flag('ifAbsent', given.ifAbsent)) conditions.push({ ifVersion: 0n });
  if (flag('ifPresent', given.ifPresent)) conditions.push({ ifPresent: true });
  if (given.ifVersion !== undefined) {
    const ifVersion = int64('ifVersion', given.ifVersion);
    if (ifVersion < 0n) throw new RangeError(`ifVersion must be the version of a read or a write, not ${ifVersion}`);
    conditions.push({ ifVersion });
  }
  if (conditions.length > 1) throw new TypeError(`an action may have one condition, not ${conditions.length}`);
  return conditions[0] ?? {};
}
