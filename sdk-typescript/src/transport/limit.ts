const MIN_CALLS = 64;
export const MIN_BYTES = 64 << 10;
const QUEUE_MILLIS = 250;

/**
 * Keeps the backlog in the client, where it costs nothing and can still move. A stream may leave as many calls, and as
 * many bytes of requests, unanswered as have succeeded in the last 250 ms plus a round trip. By Little's law, that keeps
 * a queue of 250 ms on a full line or at a busy node.
 *
 * A transaction counts as one call for each of its keys, since it costs the node as much. Calls are numbered from 1 in
 * the order of their sending. This class reads no clock.
 */
export class SendLimit {
  private calls = 0;
  private bytes = 0;
  /** These two sums decay only while calls count, so an idle client keeps its limit. */
  private succeededCalls = 0;
  private succeededBytes = 0;
  private decayedAt = 0;
  private lastNumber = 0;
  /** The calls up to this number do not count. */
  private releasedNumber = 0;
  /** These describe the calls that count and were sent before the last ping. */
  private pingedNumber = 0;
  private pingedCalls = 0;
  private pingedBytes = 0;

  /** Must be called before each batch and each answer. */
  advance(nowMillis: number, roundTripMillis: number): void {
    if (this.calls > 0) {
      const kept = Math.exp((this.decayedAt - nowMillis) / (QUEUE_MILLIS + roundTripMillis));
      this.succeededCalls *= kept;
      this.succeededBytes *= kept;
    }
    this.decayedAt = nowMillis;
  }

  /**
   * A request that is larger than the limit leaves alone. Its keys do not matter yet, or lighter calls would starve a
   * transaction.
   */
  fits(bytes: number): boolean {
    if (this.calls === 0) return true;
    const hasRoom = this.calls < Math.max(MIN_CALLS, this.succeededCalls);
    return hasRoom && this.bytes + bytes <= Math.max(MIN_BYTES, this.succeededBytes);
  }

  /** Returns the number of the call. */
  sent(keys: number, bytes: number): number {
    this.calls += keys;
    this.bytes += bytes;
    return ++this.lastNumber;
  }

  /** Notes the node's answer, also if the client has given the attempt up meanwhile. */
  answered(number: number, keys: number, bytes: number, succeeded: boolean): void {
    if (succeeded) {
      this.succeededCalls += keys;
      this.succeededBytes += bytes;
    }
    if (number <= this.releasedNumber) return;
    this.calls -= keys;
    this.bytes -= bytes;
    if (number > this.pingedNumber) return;
    this.pingedCalls -= keys;
    this.pingedBytes -= bytes;
  }

  pinged(): void {
    this.pingedNumber = this.lastNumber;
    this.pingedCalls = this.calls;
    this.pingedBytes = this.bytes;
  }

  /** The pong reports no backlog. So the calls before its ping wait for something else, and hold up no others. */
  release(): void {
    this.calls -= this.pingedCalls;
    this.bytes -= this.pingedBytes;
    this.releasedNumber = this.pingedNumber;
    this.pingedCalls = this.pingedBytes = 0;
  }
}
