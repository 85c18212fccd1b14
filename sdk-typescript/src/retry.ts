// Decides what follows a failed or slow attempt. The functions know neither nodes nor clocks.
//
// A read may go to any node. Once a write may have been applied, it is pinned: it may only go back to the same boot of
// the same coordinator, which remembers its request id. Any other node would apply it a second time, and could bring
// back a value that another client has replaced since.
import { NOTHING_WRITTEN, RETRYABLE } from './reasons.js';

const MAX_FAILURES = 5;
const FIRST_DELAY_MILLIS = 10;
const MAX_DELAY_MILLIS = 500;
/** An attempt without an answer is overdue after this time. No write that could do harm is repeated earlier. */
export const PATIENCE_MILLIS = 500;
/** A healthy node takes longer for a transaction of more keys, and a needless hedge doubles its work. */
export const PATIENCE_MILLIS_PER_KEY = 10;

export interface Failure {
  readonly reason: string;
  /** Whether the request left the client. */
  readonly sent: boolean;
  readonly retryAfterMillis: number;
  /** Whether the attempt has only missed its window, or an untried node is left after a refusal of that node alone. */
  readonly redirect?: boolean;
}

/** The state of a call after a failed attempt. */
export interface Situation {
  readonly pinned: boolean;
  /** Whether the call goes on until its deadline, however often it fails. */
  readonly persistent: boolean;
  /** The failures before this one. Unreachable nodes and redirects do not count. */
  readonly earlierFailures: number;
  readonly millisLeft: number;
  readonly hasBudget: boolean;
}

export type Decision =
  | { readonly next: 'fail'; readonly budgetExhausted: boolean }
  | {
      readonly next: 'any-node' | 'same-boot';
      readonly delayMillis: number;
      readonly costsBudget: boolean;
    };

const FAIL: Decision = { next: 'fail', budgetExhausted: false };

export function mayHaveApplied({ sent, reason }: Failure): boolean {
  return sent && !NOTHING_WRITTEN.has(reason);
}

export function isUnreachable({ sent, reason }: Failure): boolean {
  return !sent && (reason === 'CONNECT_FAILED' || reason === 'CLUSTER_MISMATCH');
}

export function stopsOrStarts(reason: string): boolean {
  return reason === 'NODE_DRAINING' || reason === 'NODE_STARTING';
}

/** Returns whether another node may well serve a call that was refused for this reason. Overload is not among them. */
export function isLocalRefusal(reason: string): boolean {
  return stopsOrStarts(reason) || reason === 'NOT_ENOUGH_REPLICAS_ALIVE';
}

export function decide(situation: Situation, failure: Failure): Decision {
  const next = situation.pinned ? 'same-boot' : 'any-node';
  if (isUnreachable(failure) || failure.redirect) {
    // The attempt put no load on the cluster, so the next one is immediate and free.
    return next === 'same-boot' ? FAIL : { next, delayMillis: 0, costsBudget: false };
  }
  if (!RETRYABLE.has(failure.reason)) return FAIL;
  if (!situation.persistent && situation.earlierFailures + 1 >= MAX_FAILURES) return FAIL;

  const backoffMillis = Math.min(FIRST_DELAY_MILLIS * 2 ** situation.earlierFailures, MAX_DELAY_MILLIS);
  const delayMillis = Math.max(failure.retryAfterMillis, backoffMillis);
  if (delayMillis >= situation.millisLeft) return FAIL;
  if (!situation.hasBudget) return { next: 'fail', budgetExhausted: true };
  return { next, delayMillis, costsBudget: true };
}

/**
 * Returns the pause before a retry. The draw, from 0 to 1, makes it up to twice the delay, so that a refused batch does
 * not return all at once. It also covers the excess of a long window, since an earlier repetition would get a time from
 * the future. Neither takes more than half of the time that the delay leaves.
 */
export function pauseMillis(
  delayMillis: number,
  { draw, excessMillis, millisLeft }: { draw: number; excessMillis: number; millisLeft: number },
): number {
  const spareMillis = Math.max(0, millisLeft - delayMillis) / 2;
  return Math.max(delayMillis + draw * Math.min(delayMillis, spareMillis), Math.min(excessMillis, spareMillis));
}

/** What a second attempt at another node does while the first may still be applied. */
export type Repetition =
  /** Nothing bad. This holds for a read, and for a linearizable write that names a version, which never returns. */
  | 'harmless'
  /** The first attempt may be applied after the second, and undo the caller's next write. */
  | 'may-undo'
  /** The other node would apply it again. */
  | 'applies-twice'
  /** The other node can only confirm the first attempt. This holds for all other linearizable writes. */
  | 'only-confirms';

/** The state of a call whose attempt is overdue, or waits for a node that is late, has stalled or limps. */
export interface Wait {
  readonly sent: boolean;
  readonly waitedMillis: number;
  readonly repetition: Repetition;
  readonly pinned: boolean;
  /** Whether the call has been hedged before. */
  readonly hedged: boolean;
  /** Whether the attempt has a window, so that no earlier one can end the call. */
  readonly hasWindow: boolean;
  /** Whether this is the call's newest attempt, and no other one has failed for good. */
  readonly replaceable: boolean;
  readonly hasBudget: boolean;
}

/**
 * Returns what the call does if it finds a better node. A move withdraws the attempt, and a hedge leaves it open. A
 * hedge is itself given up and replaced, because with five owners it can meet a second ailing node while a majority is
 * fit.
 */
export function remedy(wait: Wait): 'wait' | 'move' | 'hedge' | 'replace' {
  if (wait.pinned) return 'wait';
  if (!wait.sent) return 'move';
  if (!wait.hasBudget) return 'wait';
  const overdue = wait.waitedMillis > PATIENCE_MILLIS;
  const mayFollow = wait.repetition === 'harmless' || (wait.repetition === 'may-undo' && wait.hasWindow);
  if (wait.hedged) return overdue && wait.replaceable && mayFollow ? 'replace' : 'wait';
  switch (wait.repetition) {
    case 'harmless':
      return 'hedge';
    case 'may-undo':
      return overdue ? 'hedge' : 'wait';
    case 'applies-twice':
    case 'only-confirms':
      return 'wait';
  }
}
