import type { Bounds, Keys, PutExpiry, Ttl } from '../action-options.js';
import { type Action, deleteAction, type Fields, incrementAction, itemOf, leaseAction, putAction } from '../actions.js';
import type { Codec } from '../codecs.js';
import { keepUnknown, oldestFirst, resolveValue } from '../coding.js';
import { TRANSACTION } from '../demands.js';
import { invalidRequest, QuorateError } from '../errors.js';
import { latestExpiry } from '../expiry.js';
import type { Sibling } from '../generated/quorate/kv/v1/types.js';
import type { Key, SortKey } from '../key.js';
import type { Lease } from '../lease.js';
import { EMPTY, VALUE_CONDITIONS_LEVEL } from '../protocol.js';
import { keyId, optionsWithin, type Scope, type TimeLimit } from '../scope.js';
import type { Store } from '../store.js';
import type { Tx } from '../tx.js';

/** What one run of a transaction's function has read, and what it will write. It has one entry for each key. */
export class Table implements Tx {
  private readonly entries = new Map<string, Entry>();
  /** A whole key may need the ring. So the calls reach their entries through this chain, in the function's order. */
  private turn: Promise<unknown> = Promise.resolve();
  /** The first change that could not join its entry, or the first call whose whole key was not found. */
  private mistake: Error | undefined;
  private pendingGets = 0;
  private ended = false;

  constructor(
    private readonly store: Store,
    private readonly limit: TimeLimit,
  ) {}

  async get<T>(bucket: Keys<T>, key: Key | SortKey): Promise<T | undefined> {
    const item = itemOf(bucket, key);
    this.pendingGets++;
    try {
      const [shown, stored] = await this.inTurn(item, (entry) => [entry.scope.key, entry.get(this.store)] as const);
      // Each get decodes a copy, so a function that changes a value in place does not change what later gets return.
      const copies = (await stored).map((bytes) => Buffer.from(bytes));
      return resolveValue(item.codec, shown, copies);
    } finally {
      this.pendingGets--;
    }
  }

  put<T>(bucket: Keys<T>, key: Key | SortKey, value: NoInfer<T>, options: PutExpiry = {}): void {
    const item = itemOf(bucket, key);
    // putAction refuses the codec of a set, map or counter.
    this.add(putAction(item, value, options, []), item.codec as Codec<unknown>);
  }

  delete<T>(bucket: Keys<T>, key: Key | SortKey, options: object = {}): void {
    // A program in JavaScript may give a condition, which must not get lost.
    if (Object.keys(options).length > 0)
      throw new TypeError('tx.delete takes no options; get the key, and decide by its value');
    this.add(deleteAction(itemOf(bucket, key), {}));
  }

  increment<T>(bucket: Keys<T>, key: Key | SortKey, by: number | bigint = 1, options: Ttl & Bounds = {}): void {
    this.add(incrementAction(itemOf(bucket, key), by, options, []));
  }

  whileHeld(lease: Lease): void {
    this.add(leaseAction(lease));
  }

  end(): void {
    this.ended = true;
  }

  /** Returns one action for each key, or none if all that is left is a single read, which is of one moment by itself. */
  async actions({ withChanges }: { withChanges: boolean }): Promise<Action[]> {
    if (withChanges && this.pendingGets > 0) {
      const problem = `the function has returned while ${this.pendingGets} of its gets were under way`;
      throw new QuorateError('REQUEST_INVALID', `${problem}; nothing was written; await them`);
    }
    await this.turn;
    if (this.mistake) throw this.mistake;
    const { level } = this.store.session.ring;
    const entries = [...this.entries.values()];
    // A change of such a key would be committed without the version that the function has asked for.
    for (const { failure } of entries) if (failure) throw failure;
    const actions = entries.flatMap((entry) => entry.action(withChanges, level) ?? []);
    return actions.length > 1 || entries.some((entry) => entry.changeOrLease(withChanges)) ? actions : [];
  }

  private add(action: Action, codec?: Codec<unknown>): void {
    this.turn = this.inTurn(action.place, (entry) =>
      entry.add(codec ? entry.keepingUnknown(action, codec) : action),
    ).catch((error: Error) => (this.mistake ??= error));
  }

  private inTurn<R>(place: Action['place'], use: (entry: Entry) => R): Promise<R> {
    if (this.ended) {
      const problem = 'the function of this tx has ended, so the call is no part of its transaction';
      throw new QuorateError('REQUEST_INVALID', `${problem}; let the function await all its work`);
    }
    const result = this.turn.then(async () => {
      const keyBytes = await place.locate(optionsWithin(this.limit)).catch((error: Error) => {
        this.mistake ??= error;
        throw error;
      });
      const scope = { ...this.limit, bucket: place.bucket, key: keyBytes.toString(), keyBytes };
      const entry = this.entries.get(keyId(scope)) ?? new Entry(scope);
      this.entries.set(keyId(scope), entry);
      return use(entry);
    });
    this.turn = Promise.allSettled([result]);
    return result;
  }
}

class Entry {
  /** That of the last read, until a later one succeeds. */
  failure: Error | undefined;
  /** All gets share one read, unless that fails. */
  private reading: Promise<Uint8Array[]> | undefined;
  private read: readonly Sibling[] | undefined;
  /** A put, a delete, the sum of the increments, or the check of a lease. */
  private change: Action | undefined;

  constructor(readonly scope: Scope) {}

  /** Returns the stored values as the function sees them now. */
  get(store: Store): Promise<Uint8Array[]> | Uint8Array[] {
    if (!this.change) return (this.reading ??= this.firstRead(store));
    const { fields, lease } = this.change;
    if (lease) throw this.sharedWithLease();
    if (fields.increment === undefined) return fields.put ? [fields.put] : [];
    throw this.invalid('a get cannot follow an increment of its key', 'get the key first');
  }

  /** The put of a key that was read builds on what the key holds for the function. */
  keepingUnknown(action: Action, codec: Codec<unknown>): Action {
    if (!this.read) return action;
    const replaced = this.change ? [this.change.fields.put ?? EMPTY] : oldestFirst(this.read);
    const put = keepUnknown(codec, this.scope.key, action.fields.put!, replaced);
    return { ...action, fields: { ...action.fields, put } };
  }

  add(later: Action): void {
    const earlier = this.change;
    if ((earlier && earlier.lease !== later.lease) || (later.lease && this.reading)) throw this.sharedWithLease();
    const adds = earlier && later.fields.increment !== undefined;
    this.change = adds ? { ...later, fields: this.sum(earlier.fields, later.fields) } : later;
  }

  changeOrLease(withChange: boolean): Action | undefined {
    return withChange || this.change?.lease ? this.change : undefined;
  }

  action(withChange: boolean, level: number): Action | undefined {
    const { read, scope } = this;
    const change = this.changeOrLease(withChange);
    const place = { bucket: scope.bucket, locate: () => Promise.resolve(scope.keyBytes) };
    if (!read) return change && { ...change, place };

    const fields: Fields = { ...change?.fields, ifVersion: read[0]?.version ?? 0n };
    if (fields.put && !fields.expireAfter) fields.keepTtl ??= true;
    if (fields.keepTtl && level < VALUE_CONDITIONS_LEVEL) {
      // The condition on the version ensures that the expiry of the read belongs to the value that is replaced.
      const kept = read.length > 0 ? { keptExpiry: { expireTime: latestExpiry(read) }, expireAfter: undefined } : {};
      return { place, fields: { ...fields, ...kept, keepTtl: false } };
    }
    return { place, fields };
  }

  private async firstRead(store: Store): Promise<Uint8Array[]> {
    try {
      this.read = (await store.readFor(TRANSACTION, this.scope)).seen.siblings;
      this.failure = undefined;
      return oldestFirst(this.read);
    } catch (error) {
      this.failure = error as Error;
      this.reading = undefined;
      throw error;
    }
  }

  /** All bounds apply to the sum. The first TTL counts, since that increment would have created the key. */
  private sum(first: Fields, second: Fields): Fields {
    if (first.increment === undefined) {
      throw this.invalid('an increment cannot follow a put or a delete of its key', 'put the sum');
    }
    const increment = first.increment + second.increment!;
    if (BigInt.asIntN(64, increment) !== increment) {
      throw this.invalid("the sum of the key's increments does not fit into 64 bits", 'use smaller amounts');
    }
    const ascending = (bounds: (bigint | undefined)[]) =>
      bounds.filter((bound) => bound !== undefined).sort((a, b) => Number(a - b));
    return {
      increment,
      atLeast: ascending([first.atLeast, second.atLeast]).at(-1),
      atMost: ascending([first.atMost, second.atMost]).at(0),
      expireAfter: first.expireAfter ?? second.expireAfter,
    };
  }

  private sharedWithLease(): QuorateError {
    const problem = 'the key of a lease can have no other use in the transaction';
    return this.invalid(problem, 'keep the data under another key');
  }

  private invalid(problem: string, advice: string): QuorateError {
    return invalidRequest(`${problem}; nothing was written; ${advice}`, this.scope.key);
  }
}
