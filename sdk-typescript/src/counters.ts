/** Counts how often a client has retried, and how often it has reached each of its bounds. */
export interface Counters {
  /** The retries and hedges that were paid from the retry budget. */
  retries: number;
  /** The retries that were not made because the retry budget was used up. */
  retriesRefused: number;
  /** The attempts that failed because too many were already waiting for their node, or for a bucket's separator. */
  queueFull: number;
  /** The contexts of earlier writes that were dropped to make room. */
  contextsForgotten: number;
}
