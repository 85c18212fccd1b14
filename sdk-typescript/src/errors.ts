import type { ServiceError } from '@grpc/grpc-js';
import { ErrorInfo, RetryInfo } from './generated/google/rpc/error_details.js';
import { Status } from './generated/google/rpc/status.js';
import { EMPTY, toMillis } from './protocol.js';

// The table of docs/errors.md. A reason that is in neither list may have written, and is not retried.
const RETRYABLE = `CONNECT_FAILED CONNECTION_LOST DEADLINE NODE_DRAINING NODE_STARTING NOT_ENOUGH_REPLICAS_ALIVE OVERLOADED QUORUM_NOT_MET
  RECORD_CORRUPT`.split(/\s+/);
export const NOTHING_WRITTEN = `BUCKET_NOT_FOUND CLUSTER_MISMATCH CONTEXT_INVALID CONTEXT_REQUIRED KEY_EMPTY KEY_TOO_LARGE NODE_DRAINING
  NODE_NOT_FOUND NODE_STARTING NOT_BUILT NOT_ENOUGH_REPLICAS_ALIVE OVERLOADED PRECONDITION_FAILED QUORUM_INVALID RECORD_CORRUPT
  REQUEST_INVALID RIGHT_MISSING STORAGE_FULL TOKEN_UNKNOWN TOO_MANY_SIBLINGS VALUE_TOO_LARGE`.split(/\s+/);

/**
 * The failure of a call.
 * @example if (error instanceof QuorateError && error.outcomeUnknown) await notes.get(key);
 */
export class QuorateError extends Error {
  override readonly name = 'QuorateError';
  /** The numbers that the node gave. */
  details: Record<string, string> = {};
  /** The same call may succeed later. */
  readonly retryable: boolean;
  /** Milliseconds, if the node has named a delay. */
  retryAfter = 0;
  /** The write may have been applied, or may be applied later. */
  outcomeUnknown = false;

  /** @param reason for example "OVERLOADED"; docs/errors.md has all */
  constructor(readonly reason: string, message: string, public key?: string, cause?: unknown) {
    super(`${message} (${reason})`, cause === undefined ? {} : { cause });
    this.retryable = RETRYABLE.includes(reason);
  }
}

/**
 * The failures of some keys, with what getMany has found of the others.
 * @example const found = await carts.getMany(keys).catch((error: ManyKeysError<string[]>) => error.values);
 */
export class ManyKeysError<T = unknown> extends AggregateError {
  constructor(errors: unknown[], readonly values: Map<string, T>) {
    super(errors, `${errors.length} keys have failed`);
  }
}

/** @internal Whether a write has certainly not been applied, for one of these reasons. */
export function refused(error: unknown, ...reasons: string[]): boolean {
  return error instanceof QuorateError && !error.outcomeUnknown && reasons.includes(error.reason);
}

/** @internal Of a google.rpc.Status. */
export function statusError(address: string, status: Status): QuorateError {
  const detail = (type: string) => status.details.find((packed) => packed.typeUrl.endsWith(type))?.value ?? EMPTY;
  const info = ErrorInfo.decode(detail('.ErrorInfo')), delay = RetryInfo.decode(detail('.RetryInfo')).retryDelay;
  const error = new QuorateError(info.reason || 'UNKNOWN', `${address}: ${status.message}`);
  error.details = info.metadata;
  error.retryAfter = delay ? toMillis(delay) : 0;
  return error;
}

/** @internal */
export function grpcError(address: string, cause: Error & Partial<ServiceError>, fallback: string): QuorateError {
  const status = cause.metadata?.get('grpc-status-details-bin')[0];
  return status instanceof Buffer ? statusError(address, Status.decode(status)) : new QuorateError(fallback, `${address}: ${cause.message}`);
}
