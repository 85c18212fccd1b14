// Decides what follows a failed or slow attempt. The functions know neither nodes nor clocks.
//
// A read may go to any node. Once a write may have been applied, it is pinned: it may only go back to the same boot of
// the same coordinator, which remembers its request id. Any other node would apply it a second time, and could bring
// back a value that another client has replaced since.
import { NOTHING_WRITTEN, RETRYABLE } from './reasons.js';

const MAX_FAILURES = 5;
const FIRST_DELAY_MILLIS = 10;
const MAX_DELAY_MILLIS = 500;

export interface Failure {
  readonly reason: string;
  /** Whether the request left the client. */
  readonly sent: boolean;
  readonly retryAfterMillis: number;
  /** Whether this is the call's first refusal by a node that stops or starts. */
  readonly redirect?: boolean;
}

/** The state of a call after a failed attempt. */
export interface Situation {
  readonly pinned: boolean;
  /** Whether the call is the write of an update that can safely begin again with its read. */
  readonly restartable: boolean;
  /** Whether the call goes on until its deadline, however often it fails. */
  readonly persistent: boolean;
  /** The failures before this one. Unreachable nodes and a redirect do not count. */
  readonly earlierFailures: number;
  readonly millisLeft: number;
  readonly hasBudget: boolean;
}

export type Decision =
  | { readonly next: 'fail'; readonly budgetExhausted: boolean }
  | {
      readonly next: 'any-node' | 'same-boot' | 'restart-update';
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

export function decide(situation: Situation, failure: Failure): Decision {
  const whenPinned = situation.restartable ? 'restart-update' : 'same-boot';
  const next = situation.pinned ? whenPinned : 'any-node';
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

/** The state of a call whose attempt has had no answer for a while. */
export interface Wait {
  readonly pinned: boolean;
  readonly hasBudget: boolean;
  /** Whether a second attempt is harmless even if the slow one is applied too. */
  readonly repeatable: boolean;
  /** Whether the node has stopped answering other calls as well. */
  readonly troubled: boolean;
  /** The node that the next attempt would go to. */
  readonly alternative: { readonly troubled: boolean; readonly tried: boolean } | undefined;
}

/** Returns whether to give up a slow attempt in favour of another node. */
export function shouldLeave({ pinned, hasBudget, repeatable, troubled, alternative }: Wait): boolean {
  if (pinned || !hasBudget || !repeatable || !alternative || alternative.troubled) return false;
  return troubled || !alternative.tried;
}
