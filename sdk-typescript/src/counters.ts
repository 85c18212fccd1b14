/** Counts how often a client has retried, and how often it has reached each of its bounds. */
export interface Counters {
  /** The retries and hedges that were paid from the retry budget, and the `freeMoves`. */
  retries: number;
  /** The retries and hedges that have left a silent or lost connection without budget. */
  freeMoves: number;
  /** How often a write or a free move has waited for the answer to a ping. */
  writesHeld: number;
  /** The connections that were opened beside one that was silent or led to an ailing node. */
  redials: number;
  /** The retries that were not made because the retry budget was used up. */
  retriesRefused: number;
  /** The attempts that failed because too many were already waiting for their node, or for a bucket's separator. */
  queueFull: number;
  /** The contexts of earlier writes that were dropped to make room. */
  contextsForgotten: number;
  /** How often the function of `transact` has run again after a conflict. */
  transactRepeats: number;
  /** The calls of `transact` to which conflicts have left no time for another run. */
  transactTimeouts: number;
}
