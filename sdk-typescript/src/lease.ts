/** The options of `Bucket.lease`. Times are milliseconds. */
export interface LeaseOptions {
  /** How long to wait while another holder has the key. The default is 0. */
  wait?: number;
  /** The time that each request of the lease may take, including its retries. */
  timeout?: number;
  /** Ends the attempt to take the lease with the reason INTERRUPTED. It has no effect on a lease that was taken. */
  signal?: AbortSignal;
}

/**
 * The exclusive right to a key. The client renews it in the background until it is released. It is lost when its time
 * has passed since the last successful renewal was sent.
 */
export interface Lease {
  /** Is higher for each later holder. Pass it to the resource that the lease protects, which must refuse lower ones. */
  readonly fence: bigint;
  /** Whether the lease has been neither released nor lost. Once this is false, it stays so. */
  readonly held: boolean;
  /** Aborts when the lease is lost or released. */
  readonly signal: AbortSignal;
  /** Starts the lease's time anew now. It rejects with PRECONDITION_FAILED if the lease has ended. */
  renew(): Promise<void>;
  /** Frees the key, unless another holder has it by now. If this fails, the lease expires by itself. */
  release(): Promise<void>;
}
