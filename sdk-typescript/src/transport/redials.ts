import type { Moment } from '../moment.js';

const FIRST_PAUSE_SECONDS = 1;
const LONGEST_PAUSE_SECONDS = 30;
const LONGEST_GREETING_SECONDS = 4;

/** Spaces out the connections that a client opens to one silent node. */
export class Redials {
  private last: Moment | undefined;
  private pauseSeconds = 0;

  /** The wait for a greeting ends before the next connection is due. */
  get greetingSeconds(): number {
    return Math.min(this.pauseSeconds, LONGEST_GREETING_SECONDS);
  }

  /** Returns whether a connection is due, and then counts it. The pauses begin anew if the node has answered since. */
  claim(now: Moment, proofAgeMillis: number): boolean {
    const waitedMillis = this.last?.ageMillis ?? Infinity;
    if (proofAgeMillis <= waitedMillis) this.pauseSeconds = 0;
    if (waitedMillis < 1000 * Math.max(this.pauseSeconds, FIRST_PAUSE_SECONDS)) return false;
    this.last = now;
    this.pauseSeconds = Math.min(2 * this.pauseSeconds || FIRST_PAUSE_SECONDS, LONGEST_PAUSE_SECONDS);
    return true;
  }
}
