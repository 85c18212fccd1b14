// Checks what a program asks of one key of a transaction, and translates it into the fields of a request.
import type { Bounds, Condition, Keys, PutExpiry, Ttl } from './action-options.js';
import { checkNames, flag, int64, millis } from './arguments.js';
import { encodePut } from './coding.js';
import { lifetime } from './expiry.js';
import type { TransactWriteRequest_Action } from './generated/quorate/kv/v1/kv_service.js';
import type { Item } from './item.js';
import type { Key, SortKey } from './key.js';
import type { Lease } from './lease.js';
import { HeldLease } from './operations/lease.js';
import { MAX_TTL_MILLIS } from './options.js';

export const CONDITIONS = ['ifAbsent', 'ifPresent', 'ifVersion', 'ifValue'] as const;
const BOUNDS = ['atLeast', 'atMost'] as const;

export type Place = Pick<Item<unknown>, 'bucket' | 'locate'>;
/** Here, `keepTtl` is undefined unless the program has named it. */
export type Fields = Partial<Omit<TransactWriteRequest_Action, 'bucket' | 'key'>>;

export interface Action {
  readonly place: Place;
  readonly fields: Fields;
  /** The lease whose value the action checks. */
  readonly lease?: HeldLease;
}

/** The conditions that the caller accepts. */
type Allowed = readonly (typeof CONDITIONS)[number][];

export function putAction<T>(item: Item<T>, value: T, options: Condition<T> & PutExpiry, allowed: Allowed): Action {
  checkOnly(options, ...allowed, 'ttl', 'keepTtl');
  const keepTtl = (options.keepTtl ?? null) === null ? undefined : flag('keepTtl', options.keepTtl);
  const put = encodePut(item.codec, item.shown, value);
  return { place: item, fields: { put, keepTtl, ...conditionOf(item, options), ...expiryOf(item, options) } };
}

export function deleteAction<T>(item: Item<T>, condition: Condition<T>): Action {
  checkOnly(condition, ...CONDITIONS);
  return { place: item, fields: { delete: true, ...conditionOf(item, condition) } };
}

export function incrementAction<T>(
  item: Item<T>,
  by: number | bigint,
  options: Condition<T> & Ttl & Bounds,
  allowed: Allowed,
): Action {
  checkOnly(options, ...allowed, ...BOUNDS, 'ttl');
  refuseMissing(options, BOUNDS);
  const [atLeast, atMost] = BOUNDS.map((name) => (name in options ? int64(name, options[name]) : undefined));
  const increment = int64('the amount', by);
  return {
    place: item,
    fields: { increment, atLeast, atMost, ...conditionOf(item, options), ...expiryOf(item, options) },
  };
}

export function checkAction<T>(item: Item<T>, condition: Condition<T>): Action {
  checkOnly(condition, ...CONDITIONS);
  return { place: item, fields: conditionOf(item, condition) };
}

export function leaseAction(lease: Lease): Action {
  if (!(lease instanceof HeldLease)) throw new TypeError('whileHeld takes what bucket.lease(...) has resolved to');
  const { bucket, keyBytes, value } = lease.stored;
  return { place: { bucket, locate: () => Promise.resolve(keyBytes) }, fields: { ifValue: value }, lease };
}

export function itemOf<T>(keys: Keys<T>, key: Key | SortKey): Item<T> {
  if (typeof (keys as Partial<Keys<T>> | undefined)?.item !== 'function') {
    throw new TypeError('a transaction takes what client.bucket(...) or bucket.partition(...) has returned');
  }
  // Each of the two checks its kind of key.
  return keys.item(key as string);
}

/** Any unknown name is refused, since it may be meant as a condition. */
export function checkOnly(given: object, ...names: string[]): void {
  checkNames(given, { noun: 'option', names, isMistake: () => true });
}

function expiryOf({ shown }: Pick<Item<unknown>, 'shown'>, { ttl }: Ttl): Fields {
  return { expireAfter: lifetime('ttl', millis('ttl', ttl, MAX_TTL_MILLIS), shown) };
}

/** Refuses undefined and null, which would silently make the action unconditional. A codec may store null, though. */
function refuseMissing<O extends object>(given: O, names: readonly (keyof O & string)[]): void {
  const isMissing = (name: keyof O) => given[name] === undefined || (given[name] === null && name !== 'ifValue');
  const missing = names.find((name) => name in given && isMissing(name));
  if (!missing) return;
  const advice = missing === 'ifVersion' ? 'an absent key has the version 0n' : 'give it a value, or leave it out';
  throw new TypeError(`${missing} is ${String(given[missing])}; ${advice}`);
}

function conditionOf<T>(item: Item<T>, given: Condition<T>): Fields {
  refuseMissing(given, CONDITIONS);
  const conditions: Fields[] = [];
  if (flag('ifAbsent', given.ifAbsent)) conditions.push({ ifVersion: 0n });
  if (flag('ifPresent', given.ifPresent)) conditions.push({ ifPresent: true });
  if (given.ifValue !== undefined) conditions.push({ ifValue: encodePut(item.codec, item.shown, given.ifValue) });
  if (given.ifVersion !== undefined) {
    const ifVersion = int64('ifVersion', given.ifVersion);
    if (ifVersion < 0n) throw new RangeError(`ifVersion must be the version of a read or a write, not ${ifVersion}`);
    conditions.push({ ifVersion });
  }
  if (conditions.length > 1) throw new TypeError(`an action may have one condition, not ${conditions.length}`);
  return conditions[0] ?? {};
}
