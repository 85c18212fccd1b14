import type { LeaseLostError } from './errors.js';

// A program that does not use `await using` may compile without the library that declares this symbol.
declare global {
  interface SymbolConstructor {
    readonly asyncDispose: unique symbol;
  }
}

/** The options of `Bucket.lease`. Times are milliseconds. */
export interface LeaseOptions {
  /** How long to wait while another holder has the key. The default is 0, and `Infinity` sets no limit. */
  wait?: number;
  /** A name of at most 256 bytes, which others read with `leaseHolder`. Equal names do not share a lease. */
  holder?: string;
  /** The time that each request of the lease may take, including its retries. */
  timeout?: number;
  /** Ends the attempt to take the lease with the reason INTERRUPTED. It has no effect on a lease that was taken. */
  signal?: AbortSignal;
}

/**
 * The exclusive right to a key. The client renews it in the background until it is released. It is lost when its time
 * has passed since the last successful renewal was sent, and time in which the machine is suspended counts.
 */
export interface Lease {
  /** Is higher for each later holder. Pass it to the resource that the lease protects, which must refuse lower ones. */
  readonly fence: bigint;
  /** Whether the lease has been neither released nor lost. Once this is false, it stays so. */
  readonly held: boolean;
  /** Aborts when the lease is lost or released. */
  readonly signal: AbortSignal;
  /** Calls the function once if the lease is lost, also if that has happened already. A release is no loss. */
  onLost(callback: (error: LeaseLostError) => void): void;
  /** Starts the lease's time anew now. It rejects with PRECONDITION_FAILED, as a `LeaseLostError` unless released. */
  renew(): Promise<void>;
  /** Frees the key, unless another holder has it by now. If this fails, the client keeps trying. */
  release(): Promise<void>;
  /** Releases the lease at the end of `await using`. A failure causes only a warning. */
  [Symbol.asyncDispose](): Promise<void>;
}
