import { FULL_SHARE, TOLERATED_LAG_MILLIS } from '../order.js';
import { TICK_MILLIS } from './ticker.js';

/** A call that has waited for longer than this makes the client look at its node. */
export const USUAL_WAIT_MILLIS = 10;
const PING_INTERVAL_MILLIS = 100;
export const SILENCE_MILLIS = 500;
/** Twice this time is less than a silence, so a call knows how the other owners are when its node becomes silent. */
export const DOUBT_MILLIS = 200;
/** An idle client stops timing an unanswered ping at this age, so that it has no running timer. */
const MAX_IDLE_TIMING_MILLIS = 1000;
/** A greeting that has taken longer tells of a pause of the node rather than of its distance. */
const LONGEST_GREETING_MILLIS = 1000;

/**
 * Measures how late the node of one stream answers, and decides when to ping it. All times are counted in ticks. The
 * first tick may follow an event at once, so a time has passed only when the count exceeds it.
 */
export class Lag {
  /** Whether a ping has had no pong yet. */
  pinging = false;
  /** The percentage of its keys that the node asks for. */
  share = FULL_SHARE;
  /** The time of the quickest ping. */
  roundTripMillis = 0;
  /** The last pong has said this. */
  private backlog = false;
  /** Whether the node has greeted. It gets no ping before that. */
  private answersPings = false;
  /** The time for which calls or a ping have waited since the node's last bytes. */
  private quietMillis = 0;
  private sincePingMillis = Infinity;
  private sinceAnsweredPingMillis = Infinity;
  private sincePongMillis = Infinity;
  private lastPingMillis = 0;
  private measured = false;
  /** Whether a call waits for the next ping. */
  private pingIsWanted = false;

  /** The time of the last or the unanswered ping, whichever is longer, less the lowest time of this stream. */
  get millis(): number {
    return Math.max(this.lastPingMillis - this.roundTripMillis, this.overdueMillis);
  }

  /** Whether the client has waited so long without any byte that the node is late, whatever the other nodes do. */
  get silent(): boolean {
    return (this.answersPings ? this.silenceMillis : this.quietMillis) > SILENCE_MILLIS;
  }

  /** Whether the stream is silent, or is likely to become so. */
  get inDoubt(): boolean {
    return this.silent || (this.stalled && Math.min(this.sincePingMillis, this.quietMillis) > DOUBT_MILLIS);
  }

  /** Whether the node seems to hang at this moment. Lag alone may be the client's own queue on a slow line. */
  get stalled(): boolean {
    return this.silent || this.silenceMillis > TOLERATED_LAG_MILLIS;
  }

  /** Whether a call that waits for this node, or might go there, should cause a ping. */
  get pingIsDue(): boolean {
    if (!this.answersPings || this.pinging || this.sincePingMillis <= PING_INTERVAL_MILLIS) return false;
    return this.pingIsWanted || this.quietMillis > USUAL_WAIT_MILLIS || this.millis > TOLERATED_LAG_MILLIS;
  }

  /** Whether a stream at its limit should ping. While pongs make room, each is followed by the next ping at once. */
  get pingIsDueIfFull(): boolean {
    if (!this.answersPings || this.pinging) return false;
    return !this.backlog || this.sincePingMillis > PING_INTERVAL_MILLIS;
  }

  /** Whether ticks are needed even if no call waits. */
  get timing(): boolean {
    return this.pinging ? this.sincePingMillis <= MAX_IDLE_TIMING_MILLIS : this.sincePongMillis <= PING_INTERVAL_MILLIS;
  }

  private get overdueMillis(): number {
    return this.pinging ? Math.max(0, this.sincePingMillis - this.roundTripMillis) : 0;
  }

  /** For so long beyond the round trip, no byte has come although a ping is open. */
  get silenceMillis(): number {
    return Math.min(this.overdueMillis, this.quietMillis - this.roundTripMillis);
  }

  /**
   * Returns whether a recent pong shows that neither the line nor a queue holds up a call that has been overdue for this
   * time. Otherwise a ping becomes due.
   */
  checkPrompt(overdueForMillis: number): boolean {
    const recent = this.sinceAnsweredPingMillis - overdueForMillis <= PING_INTERVAL_MILLIS;
    const prompt = recent && !this.backlog && this.millis <= TOLERATED_LAG_MILLIS;
    this.pingIsWanted ||= !prompt && !this.pinging;
    return prompt;
  }

  /** Returns whether a recent pong tells how the line is now. Otherwise a ping becomes due. */
  checkKnown(): boolean {
    const known = this.sincePongMillis <= PING_INTERVAL_MILLIS;
    this.pingIsWanted ||= !known && !this.pinging;
    return known;
  }

  tick(callsWait: boolean): void {
    this.sincePongMillis += TICK_MILLIS;
    this.sincePingMillis += TICK_MILLIS;
    this.sinceAnsweredPingMillis += TICK_MILLIS;
    if (callsWait || this.pinging) this.quietMillis += TICK_MILLIS;
  }

  /** Until the first pong, the wait for the greeting stands in for the round trip. So a distant node is not late. */
  greeted(): void {
    this.answersPings = true;
    this.roundTripMillis = Math.min(this.quietMillis, LONGEST_GREETING_MILLIS);
  }

  /** Bytes end a silence but no ping, since they may have left the node long before it. */
  heard(): void {
    this.quietMillis = 0;
  }

  pinged(): void {
    this.pinging = true;
    this.pingIsWanted = false;
    this.sincePingMillis = 0;
  }

  ponged(backlog = false): void {
    if (!this.pinging) return;
    this.pinging = false;
    this.backlog = backlog;
    this.sincePongMillis = 0;
    this.lastPingMillis = this.sinceAnsweredPingMillis = this.sincePingMillis;
    this.roundTripMillis = this.measured ? Math.min(this.roundTripMillis, this.lastPingMillis) : this.lastPingMillis;
    this.measured = true;
  }
}
