/** What the coordinator achieved for one read or write. */
export interface Report {
  /** The id of the node that coordinated the operation, such as "n2". */
  readonly coordinator: string;
  /** The number of replicas that had answered the read or stored the write when the coordinator replied. */
  readonly acknowledgements: number;
  /** How many of those replicas own the key. */
  readonly primaries: number;
  /** How many of those replicas stood in for an unreachable owner. */
  readonly fallbacks: number;
  /** The R or W of the operation. */
  readonly required: number;
  /** The ids of the nodes that acknowledged. */
  readonly nodes: readonly string[];
  /** The ids of the unreachable owners for which another node keeps the write as a hint. */
  readonly hinted: readonly string[];
  /** Whether the owners alone made up the quorum. */
  readonly strict: boolean;
  /** Whether a majority of the owners stored a conditional write, and none of them held another value. */
  readonly alone: boolean;
  /** Whether a conditional write met another value, which is now its sibling. */
  readonly contested: boolean;
  /** Whether a plain write replaced every write that a majority of the owners had acknowledged before it began. */
  readonly overwrote: boolean;
  /** Always false from cluster level 12 on. Below that level: whether a plain write was made a second time. */
  readonly rewritten: boolean;
}

/** The new number of a key, with its expiry. Both times are absent if the number does not expire. */
export interface IncrementResult<N extends number | bigint = number> {
  readonly value: N;
  readonly expiresAt?: Date;
  /** The milliseconds that the number had left by the node's clock, for a Retry-After header. They are never negative. */
  readonly expiresIn?: number;
}

/** The result of a put or delete. */
export interface WriteResult {
  /** Covers this write and what it replaced. A later write with this context replaces exactly those. */
  readonly context: Uint8Array;
  readonly report: Report;
  /** The version of the new value, after a put in a linearizable bucket. */
  readonly version?: bigint;
}
