import type { QuorateError } from '../errors.js';
import type { AttemptWindow } from '../generated/quorate/kv/v1/kv_service.js';
import type { Request, Response } from '../protocol.js';
import type { Windows } from '../windows.js';
import type { Lag } from './lag.js';

/** One request on its way to one node. */
export interface Attempt {
  readonly request: Request;
  /** A time on the clock of `performance.now()`. */
  readonly deadline: number;
  /** If this is set, the request is not sent to a node that has restarted since that boot. */
  readonly pinnedBoot: bigint | undefined;
  /** The node's boot is recorded here when the request is sent. Until then, nothing can have been written. */
  boot: bigint | undefined;
  /** The lag of the stream on which it was sent. */
  lag: Lag | undefined;
  /** Whether the call could not leave a node that hangs, or not free. It is held until the node has just answered. */
  readonly needsProof: boolean;
  /** Whether it has stayed unsent beyond the end of a connection. */
  outlived: boolean;
  /** If the attempt may write a latest value or a set, its window is taken from these when it is sent, and recorded. */
  readonly windows: Windows | undefined;
  window: AttemptWindow | undefined;
  /** A repetition could not be applied before the end of a longer window, so it waits this much longer too. */
  extraPatienceMillis: number;
  /** An attempt that ends while it waits in the queue is never sent. */
  ended: boolean;
  /** When the attempt was queued or, later, sent. This and the next time are counted in its node's ticks. */
  waitingSince: number;
  nextReviewAt: number;
  /** Whether it was sent on a connection that the client has since left, because of the node behind it. */
  stranded: boolean;
  /** Delivers the result. Only the first one counts. */
  end(result: Response | QuorateError): void;
  /** Is called now and then while the attempt is overdue or its node ails, so that its call can try another. */
  review(waitedMillis: number): void;
}
