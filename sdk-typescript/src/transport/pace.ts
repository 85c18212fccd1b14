const RAMP_MILLIS = 30_000;
/** A node is slow if it takes twice as long as another, plus this. */
const SLOW_MARGIN_MILLIS = 2;
const TIMING_INTERVAL_MILLIS = 10;
/** A slow node gets one read in this time, which shows whether it has recovered. */
const RECHECK_MILLIS = 250;

/** How fast one node answers reads, and how long ago it restarted. This class reads no clock. */
export class Pace {
  private boot: bigint | undefined;
  private rampEnd = -Infinity;
  private timedAt = -Infinity;
  private latencyMillis = 0;

  greeted(boot: bigint, now: number): void {
    if (this.boot !== undefined && this.boot !== boot) this.beginRamp(now);
    this.boot = boot;
  }

  beginRamp(now: number): void {
    this.rampEnd = now + RAMP_MILLIS;
  }

  /** Returns whether the read that begins now is to be measured. */
  startTiming(now: number): boolean {
    const due = now - this.timedAt >= TIMING_INTERVAL_MILLIS;
    if (due) this.timedAt = now;
    return due;
  }

  /** The latency rises slowly and falls at once, so that one fast answer clears a node. */
  measured(millis: number): void {
    this.latencyMillis = Math.min(millis, this.latencyMillis + (millis - this.latencyMillis) / 4);
  }

  /** Grows from 0 to 1 during the ramp. */
  share(now: number): number {
    return (1 - Math.max(0, this.rampEnd - now) / RAMP_MILLIS) ** 2;
  }

  /**
   * Returns whether a call should go to a later owner instead. The draw is from 0 to 1, and a node on its ramp gets the
   * calls with a low one. Latency never moves a write, so that the writes of a key keep meeting at one node.
   */
  yieldsTo(other: Pace, read: boolean, draw: number, now: number): boolean {
    // Shares are relative, because in a rolling restart all owners may be on their ramps.
    const own = this.share(now);
    const others = other.share(now);
    if (draw * Math.max(own, others) > Math.min(own, others)) return own < others;
    const known = other.latencyMillis > 0 && now - this.timedAt < RECHECK_MILLIS;
    return read && known && this.latencyMillis > 2 * other.latencyMillis + SLOW_MARGIN_MILLIS;
  }
}

/** Returns the draw for the writes of a key. It is the same in all clients. */
export function keyDraw(key: Uint8Array): number {
  const multiplier = 40493;
  const modulus = 65521;
  return key.reduce((sum, byte) => ((sum + byte) * multiplier) % modulus, 0) / modulus;
}
