import type { Failure } from './retry.js';

const RESERVE = 100;
const EARNED_PER_CALL = 0.1;

/** Limits retries to a reserve plus a tenth of the calls, so that clients cannot multiply the load of a busy cluster. */
export class RetryBudget {
  private spent = 0;

  get available(): boolean {
    return this.spent + 1 <= RESERVE;
  }

  /** A lost connection may overdraw a second reserve, since hedges may have spent the first just before a node dies. */
  allowsRetryAfter({ reason }: Failure): boolean {
    const reserves = reason === 'CONNECTION_LOST' ? 2 : 1;
    return this.spent + 1 <= reserves * RESERVE;
  }

  earn(): void {
    this.spent = Math.max(0, this.spent - EARNED_PER_CALL);
  }

  spend(): void {
    this.spent++;
  }
}
