import { setTimeout as sleep } from 'node:timers/promises';
import { LeaseLostError, QuorateError } from '../errors.js';
import type { Lease } from '../lease.js';
import { warn } from '../warnings.js';
import { type Claim, SKEW_MARGIN_MILLIS } from './claim.js';

export const MAX_POLL_MILLIS = 250;
const RENEWALS_PER_TTL = 3;
/** Timers stand still while the machine is suspended, so none runs for longer without a look at the clocks. */
const MAX_TIMER_MILLIS = 1000;

/** A lease that the program has got: its time, its renewals and its end. */
export class HeldLease implements Lease {
  readonly fence: bigint;
  private readonly ending = new AbortController();
  readonly signal = this.ending.signal;
  private renewalFailure = '';

  constructor(private readonly claim: Claim) {
    this.fence = claim.fence;
    this.watchTheTime();
    void this.keep();
  }

  get held(): boolean {
    const { claim } = this;
    if (!this.signal.aborted && claim.renewedAt.ageMillis >= claim.ttl) {
      this.lose(`it was not renewed within its ${claim.ttl} ms${this.renewalFailure}`);
      // An unanswered renewal may have extended the value. Deleting it sooner than it would otherwise have expired would
      // shorten the time in which the program stops its work.
      const millis = claim.renewedAt.monotonic + claim.ttl + SKEW_MARGIN_MILLIS - performance.now();
      const withdraw = () => claim.clientClosed || void Promise.allSettled([claim.withdraw()]);
      setTimeout(withdraw, Math.max(millis, 1)).unref();
    }
    return !this.signal.aborted;
  }

  /** What a transaction checks. Renewals do not change it. */
  get stored(): { bucket: string; keyBytes: Buffer; value: Buffer } {
    const { origin, value } = this.claim;
    return { bucket: origin.bucket, keyBytes: origin.keyBytes, value };
  }

  onLost(callback: (error: LeaseLostError) => void): void {
    if (typeof callback !== 'function') throw new TypeError('the callback must be a function');
    const report = () => {
      const reason: unknown = this.signal.reason;
      if (reason instanceof LeaseLostError) queueMicrotask(() => callback(reason));
    };
    if (this.held) this.signal.addEventListener('abort', report);
    else report();
  }

  async renew(): Promise<void> {
    try {
      if (this.held && !(await this.claim.extend(() => this.held))) this.loseKey();
      this.renewalFailure = '';
    } catch (error) {
      this.renewalFailure = ` (${(error as Error).message})`;
      throw error;
    }
    this.signal.throwIfAborted();
  }

  async release(): Promise<void> {
    const { claim, held } = this;
    this.ending.abort(
      new QuorateError('PRECONDITION_FAILED', `${claim.name} was released; take a new lease`, claim.key),
    );
    if (!(await claim.withdraw()) && held) {
      warn(`${claim.name} was lost before its release: its key was deleted or has another holder`);
    }
  }

  /** An error from here would hide the block's own one. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release().catch((error: Error) => {
      warn(`${this.claim.name} was not released, and ends with its TTL at the latest: ${error.message}`);
    });
  }

  /** Ends the lease, because its key no longer holds its value. */
  loseKey(): void {
    if (this.held) this.lose('its key was deleted or has another holder');
  }

  private lose(cause: string): void {
    const message = `${this.claim.name} was lost: ${cause}; stop the work that it protects, and take a new lease`;
    warn(message);
    this.ending.abort(new LeaseLostError(message, this.claim.key));
  }

  private watchTheTime(): void {
    if (!this.held) return;
    const millis = this.claim.ttl - this.claim.renewedAt.ageMillis;
    setTimeout(() => this.watchTheTime(), timerMillis(millis)).unref();
  }

  private async keep(): Promise<void> {
    const { claim } = this;
    while (this.held && !claim.clientClosed) {
      const dueInMillis = claim.ttl / RENEWALS_PER_TTL - claim.renewedAt.ageMillis;
      if (dueInMillis > 0) await pause(dueInMillis);
      // A failed renewal is tried again for as long as the lease lasts.
      else await this.renew().catch(() => pause(MAX_POLL_MILLIS));
    }
  }
}

function timerMillis(millis: number): number {
  return Math.max(1, Math.min(Math.ceil(millis), MAX_TIMER_MILLIS));
}

function pause(millis: number): Promise<void> {
  return sleep(timerMillis(millis), undefined, { ref: false });
}
