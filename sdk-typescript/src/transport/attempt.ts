import type { QuorateError } from '../errors.js';
import type { AttemptWindow } from '../generated/quorate/kv/v1/kv_service.js';
import type { Request, Response } from '../protocol.js';
import type { Windows } from '../windows.js';
import type { Lag } from './lag.js';
import type { Queued } from './queue.js';

/** Why a call should look for another node. */
export interface Trouble {
  /** The attempt is unsent at an ailing node, or was sent on a stream that has stalled or has the share 0. */
  readonly mayLeave: boolean;
  /** The attempt has taken too long, although its node answers pings at once and has no backlog. */
  readonly overdue: boolean;
}

/** One request on its way to one node. */
export interface Attempt extends Queued<Attempt> {
  readonly request: Request;
  /** The payload of the request. */
  readonly bytes: number;
  /** Only a transaction has more than one. */
  readonly keys: number;
  /** Pages and the calls of a lease neither count towards the limit of a stream nor wait for it. */
  readonly bypassesLimit: boolean;
  /** Its number in the limit of its stream, or 0 if it does not count. */
  limitNumber: number;
  /** When its call began. This and the deadline are times on the clock of `performance.now()`. */
  readonly began: number;
  readonly deadline: number;
  /** If this is set, the request is not sent to a node that has restarted since that boot. */
  readonly pinnedBoot: bigint | undefined;
  /** The node's boot is recorded here when the request is sent. Until then, nothing can have been written. */
  boot: bigint | undefined;
  /** When it was sent, and when the first earlier attempt that may have been applied was. Both are Infinity without one. */
  sentAt: number;
  readonly doubtSince: number;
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
  /** This is finite once a get, a query or a write with a window is sent. */
  overdueAfterMillis: number;
  /** An attempt that ends while it waits in the queue is never sent. */
  ended: boolean;
  /** When the attempt was queued or, later, sent. This and the next time are counted in its node's ticks. */
  waitingSince: number;
  nextReviewAt: number;
  /** Whether it was sent on a connection that the client has since left, because of the node behind it. */
  stranded: boolean;
  /** This is set while the attempt has a unary call that waits for a change. */
  cancelCall?: (() => void) | undefined;
  /** Delivers the result. Only the first one counts. */
  end(result: Response | QuorateError): void;
  /** Is called now and then while the attempt is in trouble, so that its call can try another node. */
  review(waitedMillis: number, trouble: Trouble): void;
}
