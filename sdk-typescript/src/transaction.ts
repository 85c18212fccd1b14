// Reads and changes several keys at one moment.
import type { ActionOptions, Bounds, Condition, Keys, PutExpiry } from './action-options.js';
import {
  type Action,
  checkAction,
  checkOnly,
  CONDITIONS,
  deleteAction,
  incrementAction,
  itemOf,
  leaseAction,
  putAction,
} from './actions.js';
import { MAX_TIMEOUT_MILLIS, millis } from './arguments.js';
import type { Key, SortKey } from './key.js';
import type { Lease } from './lease.js';
import { commit, readAtomically } from './operations/commit.js';
import { runRounds } from './operations/transact.js';
import type { Options } from './options.js';
import type { TimeLimit } from './scope.js';
import type { Session } from './session.js';
import type { Tx } from './tx.js';
import { Versioned } from './versioned.js';

export type TransactGetOptions = Pick<Options, 'timeout' | 'signal'>;

/** The timeout and the signal apply to all runs of the function together. */
export type TransactOptions = TransactGetOptions;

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

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- A bucket both takes and gives its values, so none has the type unknown.
export type ItemPair = readonly [Keys<any>, Key | SortKey];
export type ItemValues<I extends readonly ItemPair[]> = {
  -readonly [N in keyof I]: I[N][0] extends Keys<infer T> ? Versioned<T> : never;
};

/** Up to 1,024 actions, each on another key of a linearizable bucket. Nothing is sent before `commit`. */
export class Transaction {
  private readonly session: Session;
  private readonly actions: Action[] = [];

  /** @internal */
  constructor(session: Session) {
    this.session = session;
  }

  /** Stores a value. */
  put<T>(
    bucket: Keys<T>,
    key: Key | SortKey,
    value: NoInfer<T>,
    options: ActionOptions<NoInfer<T>> & PutExpiry = {},
  ): this {
    return this.add(putAction(itemOf(bucket, key), value, options, CONDITIONS));
  }

  /** Removes a value. The result says whether there was one. */
  delete<T>(bucket: Keys<T>, key: Key | SortKey, condition: Condition<NoInfer<T>> = {}): this {
    return this.add(deleteAction(itemOf(bucket, key), condition));
  }

  /** Adds to a number. An absent key counts as 0, and `ttl` applies only then. It may have a condition and bounds. */
  increment<T>(
    bucket: Keys<T>,
    key: Key | SortKey,
    by: number | bigint = 1,
    options: ActionOptions<NoInfer<T>> & Bounds = {},
  ): this {
    return this.add(incrementAction(itemOf(bucket, key), by, options, CONDITIONS));
  }

  /** Adds a condition on a key that the transaction does not change. */
  check<T>(bucket: Keys<T>, key: Key | SortKey, condition: Condition<NoInfer<T>>): this {
    return this.add(checkAction(itemOf(bucket, key), condition));
  }

  /** Adds the check that the lease's key still has this holder. If it has not, `commit` rejects with a `LeaseLostError`. */
  whileHeld(lease: Lease): this {
    return this.add(leaseAction(lease));
  }

  /**
   * Applies all actions at one moment, or none, and returns their results in order. If conditions fail, it rejects
   * with PRECONDITION_FAILED, and lists their actions in `failed`. Without actions, it succeeds and sends nothing.
   */
  async commit(options: CommitOptions = {}): Promise<ActionResult[]> {
    const limit = timeLimit(this.session, options, 'requestId');
    const results = await commit(this.session, [...this.actions], limit, options.requestId ?? undefined);
    return results.map(({ existed, version, number }) =>
      number === undefined ? { existed, version } : { existed, version, number },
    );
  }

  private add(action: Action): this {
    this.actions.push(action);
    return this;
  }
}

/** @internal */
export async function transact<R>(
  session: Session,
  work: (tx: Tx) => R | PromiseLike<R>,
  options: TransactOptions,
): Promise<R> {
  if (typeof work !== 'function')
    throw new TypeError('transact takes a function; for a list of actions, use transaction()');
  return runRounds(session, work, timeLimit(session, options));
}

/** @internal */
export async function transactGet(
  session: Session,
  pairs: readonly ItemPair[],
  options: TransactGetOptions,
): Promise<Versioned<unknown>[]> {
  const limit = timeLimit(session, options);
  const items = pairs.map(([bucket, key]) => itemOf<unknown>(bucket, key));
  const found = await readAtomically(session, items, limit);
  return found.map(
    ([keyBytes, { siblings, context, partial, report }], index) =>
      new Versioned(items[index]!.codec, keyBytes.toString(), siblings, context, partial, { keyBytes, report }),
  );
}

function timeLimit(session: Session, given: TransactGetOptions, ...otherNames: string[]): TimeLimit {
  checkOnly(given, 'timeout', 'signal', ...otherNames);
  const options = { timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS), signal: given.signal };
  return { deadline: session.deadlineAfter(options.timeout), options };
}
