import { QuorateError } from './errors.js';
import type { AttemptWindow } from './generated/quorate/kv/v1/kv_service.js';
import type { Response } from './protocol.js';
import { NOTHING_WRITTEN } from './reasons.js';

const FIRST_LENGTH_MILLIS = 500;
const LONGEST_MILLIS = 8000;
/** A node waits at most this long for a window to begin. */
const LONGEST_WAIT_MILLIS = 1000;
/** So many attempts that have missed their windows are repeated at once and for free. */
const FREE_MISSES = 6;

/**
 * Gives each attempt to write a latest value or a set a later window of time than all attempts that may still be
 * applied. If only the success of the last such attempt counts, no slow one can undo the caller's next write. The times
 * are milliseconds of the cluster's time.
 */
export class Windows {
  private after = 0;
  private until = 0;
  private needed = 0;
  private misses = 0;
  private length = FIRST_LENGTH_MILLIS;
  private openedAt = 0;

  /** Returns the next window, for a node that would give a write this time. */
  open(nodeMillis: number): AttemptWindow {
    this.after = this.until;
    this.openedAt = performance.now();
    this.until = Math.max(nodeMillis, this.after, this.needed) + this.length;
    return { afterMillis: BigInt(this.after), untilMillis: BigInt(this.until) };
  }

  /** Returns how long the last attempt may wait at its node for its turn or its window, which is no sign of trouble. */
  extraMillis(nodeMillis: number, backlogMillis: number): number {
    const untilOpen = Math.min(this.after - nodeMillis, LONGEST_WAIT_MILLIS);
    return Math.max(backlogMillis, untilOpen) + this.length - FIRST_LENGTH_MILLIS;
  }

  /** Returns what the result of the attempt with that window counts as. */
  judge(window: AttemptWindow, result: Response | QuorateError): Response | QuorateError {
    const isLast = Number(window.untilMillis) === this.until;
    if (result instanceof QuorateError) {
      if (isLast && NOTHING_WRITTEN.has(result.reason)) this.until = this.after;
      return result;
    }
    return isLast ? result : new QuorateError('DEADLINE', 'a node has answered only after the write was repeated');
  }

  /** Notes the time that a node has asked for, and returns whether the next attempt is immediate and free. */
  missed(error: QuorateError): boolean {
    const needed = Number(error.details['needed_millis']);
    if (!Number.isSafeInteger(needed)) return false;
    this.needed = Math.max(this.needed, needed);
    this.length = Math.min(LONGEST_MILLIS, 2 * Math.max(this.length, Math.floor(performance.now() - this.openedAt)));
    return ++this.misses <= FREE_MISSES;
  }
}
