import { TOLERATED_LAG_MILLIS } from '../order.js';
import { TICK_MILLIS } from './ticker.js';

/** A call that has waited for longer than this makes the client look at its node. */
export const USUAL_WAIT_MILLIS = 10;
const PING_INTERVAL_MILLIS = 100;
export const SILENCE_MILLIS = 500;
/** Twice this time is less than a silence, so a call knows how the other owners are when its node becomes silent. */
export const DOUBT_MILLIS = 200;
/** An idle client stops timing an unanswered ping at this age, so that it has no running timer. */
const MAX_IDLE_TIMING_MILLIS = 1000;

/**
 * Measures how late the node of one stream answers, and decides when to ping it. All times are counted in ticks. The
 * first tick may follow an event at once, so a time has passed only when the count exceeds it.
 */
export class Lag {
  /** Whether the node has greeted, and has offered pings. */
  answersPings = false;
  /** Whether a ping has had no pong yet. */
  pinging = false;
  /** The time for which calls or a ping have waited since the node's last message. */
  private quietMillis = 0;
  private sincePingMillis = Infinity;
  private lastPingMillis = 0;
  private lowestMillis = 0;
  private measured = false;

  /** The time of the last or the unanswered ping, whichever is longer, less the lowest time of this stream. */
  get millis(): number {
    return Math.max(this.lastPingMillis - this.lowestMillis, this.overdueMillis);
  }

  /** Whether the client has waited so long without any message that the node is late, whatever the other nodes do. */
  get silent(): boolean {
    return this.quietMillis > SILENCE_MILLIS;
  }

  /** Whether the stream is silent, or is likely to become so. */
  get inDoubt(): boolean {
    return this.silent || (this.stalled && Math.min(this.sincePingMillis, this.quietMillis) > DOUBT_MILLIS);
  }

  /** Whether the node seems to hang at this moment, rather than to be slow. */
  get stalled(): boolean {
    return this.silent || this.overdueMillis > TOLERATED_LAG_MILLIS;
  }

  /** Whether a call that waits for this node, or might go there, should cause a ping. */
  get pingIsDue(): boolean {
    if (!this.answersPings || this.pinging || this.sincePingMillis <= PING_INTERVAL_MILLIS) return false;
    return this.quietMillis > USUAL_WAIT_MILLIS || this.millis > TOLERATED_LAG_MILLIS;
  }

  /** Whether ticks are needed even if no call waits. */
  get timing(): boolean {
    return this.sincePingMillis <= (this.pinging ? MAX_IDLE_TIMING_MILLIS : PING_INTERVAL_MILLIS);
  }

  private get overdueMillis(): number {
    return this.pinging ? Math.max(0, this.sincePingMillis - this.lowestMillis) : 0;
  }

  tick(callsWait: boolean): void {
    this.sincePingMillis += TICK_MILLIS;
    if (callsWait || this.pinging) this.quietMillis += TICK_MILLIS;
  }

  /** Until the first pong, the wait for the greeting stands in for the lowest time. So a distant node is not late. */
  greeted(answersPings: boolean): void {
    this.answersPings = answersPings;
    this.lowestMillis = Math.min(this.quietMillis, SILENCE_MILLIS);
  }

  heard(): void {
    this.quietMillis = 0;
  }

  pinged(): void {
    this.pinging = true;
    this.sincePingMillis = 0;
  }

  ponged(): void {
    if (!this.pinging) return;
    this.pinging = false;
    this.lastPingMillis = this.sincePingMillis;
    this.lowestMillis = this.measured ? Math.min(this.lowestMillis, this.lastPingMillis) : this.lastPingMillis;
    this.measured = true;
  }
}
