import { QuorateError } from './errors.js';
import type { AttemptWindow } from './generated/quorate/kv/v1/kv_service.js';
import type { Response } from './protocol.js';
import { NOTHING_WRITTEN } from './reasons.js';
import { MIN_BYTES } from './transport/limit.js';

const FIRST_LENGTH_MILLIS = 500;
const LONGEST_MILLIS = 8000;
/** A node waits at most this long for a window to begin. */
const LONGEST_WAIT_MILLIS = 1000;
/** So many attempts that have missed their windows are repeated at once and for free. */
const FREE_MISSES = 6;
export const BYTES_PER_MILLI = 1000;
const MAX_TRANSFER_MILLIS = 4000;

/**
 * Returns how long a message may take on a line of 8 Mbit/s. A large one shares the line with the messages for the
 * other nodes, until all requests of the client are sent.
 */
export function transferMillis(messageBytes: number, clientBytes: number, nodes: number): number {
  const sharedBytes = messageBytes > MIN_BYTES ? Math.min(clientBytes, messageBytes * nodes) : 0;
  return Math.min(Math.floor(Math.max(messageBytes, sharedBytes) / BYTES_PER_MILLI), MAX_TRANSFER_MILLIS);
}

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
  /** When the last window was taken, on the clock of `performance.now()` and in the cluster's time. */
  private openedAt = 0;
  private openedAtNodeMillis = 0;

  /** Returns the next window. The node would give a write this time, and may begin the attempt only after the delay. */
  open(nodeMillis: number, delayMillis: number): AttemptWindow {
    this.after = this.until;
    this.openedAt = performance.now();
    this.openedAtNodeMillis = nodeMillis;
    this.until = Math.max(nodeMillis + delayMillis, this.after, this.needed) + this.length;
    return { afterMillis: BigInt(this.after), untilMillis: BigInt(this.until) };
  }

  /** Returns how long the last attempt may be on its way, or wait at its node for its window, without being in trouble. */
  extraMillis(delayMillis: number): number {
    const untilOpen = Math.min(this.after - this.openedAtNodeMillis, LONGEST_WAIT_MILLIS);
    return Math.max(delayMillis, untilOpen) + this.length - FIRST_LENGTH_MILLIS;
  }

  /** By how much the next window would begin later than a node waits for it. A wrong clock is not waited out. */
  get excessMillis(): number {
    const millis = this.until - this.openedAtNodeMillis - (performance.now() - this.openedAt) - LONGEST_WAIT_MILLIS;
    return millis > 0 && millis <= MAX_TRANSFER_MILLIS + LONGEST_MILLIS ? millis : 0;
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
