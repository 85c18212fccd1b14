// The columns "Retry" and "Written" of the table in docs/reference/errors.md. A reason that this release does not know is in
// neither set, so the client does not retry it and assumes that the write may have been applied.

/**
 * The names in docs/reference/errors.md. The compiler refuses a comparison with any other text. A newer node may still send one, so
 * keep a branch for the rest.
 */
export type Reason =
  | 'ALREADY_FOUNDED'
  | 'BUCKET_NOT_FOUND'
  | 'CHANGES_OFF'
  | 'CHANGE_REFUSED'
  | 'CLIENT_CLOSED'
  | 'CLUSTER_MISMATCH'
  | 'CODEC_FAILED'
  | 'CONFLICT'
  | 'CONNECTION_LOST'
  | 'CONNECT_FAILED'
  | 'CONTEXT_INVALID'
  | 'CONTEXT_REQUIRED'
  | 'CURSOR_EXPIRED'
  | 'DEADLINE'
  | 'INDEX_NOT_FOUND'
  | 'INDEX_NOT_READY'
  | 'INTERNAL'
  | 'INTERRUPTED'
  | 'JOIN_REFUSED'
  | 'KEY_EMPTY'
  | 'KEY_TOO_LARGE'
  | 'NODE_DRAINING'
  | 'NODE_NOT_FOUND'
  | 'NODE_REMOVED'
  | 'NODE_STARTING'
  | 'NOT_BUILT'
  | 'NOT_ENOUGH_REPLICAS_ALIVE'
  | 'OUTCOME_UNKNOWN'
  | 'OVERLOADED'
  | 'PLAN_STALE'
  | 'PRECONDITION_FAILED'
  | 'QUORUM_INVALID'
  | 'QUORUM_NOT_MET'
  | 'RECORD_CORRUPT'
  | 'REQUEST_INVALID'
  | 'RIGHT_MISSING'
  | 'STORAGE_FULL'
  | 'TOKEN_UNKNOWN'
  | 'TOO_MANY_SIBLINGS'
  | 'UNKNOWN'
  | 'VALUE_TOO_LARGE'
  | 'VOTERS_UNAVAILABLE'
  | 'WRONG_BUCKET_TYPE';

/** After a failure with one of these reasons, the same request may succeed later. */
export const RETRYABLE: ReadonlySet<string> = new Set([
  'CONNECT_FAILED',
  'CONNECTION_LOST',
  'DEADLINE',
  'NODE_DRAINING',
  'NODE_STARTING',
  'NOT_ENOUGH_REPLICAS_ALIVE',
  'OVERLOADED',
  'QUORUM_NOT_MET',
  'RECORD_CORRUPT',
]);

/** A node gives these reasons only if the attempt has changed nothing. */
export const NOTHING_WRITTEN: ReadonlySet<string> = new Set([
  'BUCKET_NOT_FOUND',
  'CHANGES_OFF',
  'CLUSTER_MISMATCH',
  'CONTEXT_INVALID',
  'CONTEXT_REQUIRED',
  'CURSOR_EXPIRED',
  'INDEX_NOT_FOUND',
  'INDEX_NOT_READY',
  'KEY_EMPTY',
  'KEY_TOO_LARGE',
  'NODE_DRAINING',
  'NODE_NOT_FOUND',
  'NODE_STARTING',
  'NOT_BUILT',
  'NOT_ENOUGH_REPLICAS_ALIVE',
  'OVERLOADED',
  'PRECONDITION_FAILED',
  'QUORUM_INVALID',
  'RECORD_CORRUPT',
  'REQUEST_INVALID',
  'RIGHT_MISSING',
  'STORAGE_FULL',
  'TOKEN_UNKNOWN',
  'TOO_MANY_SIBLINGS',
  'VALUE_TOO_LARGE',
  'WRONG_BUCKET_TYPE',
]);
