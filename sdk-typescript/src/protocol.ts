// The requests that the client sends, and the conversions that their generated messages need.
import type { Duration } from './generated/google/protobuf/duration.js';
import type * as kv from './generated/quorate/kv/v1/kv_service.js';
import type { GetTopologyRequest, GetTopologyResponse } from './generated/quorate/kv/v1/topology_service.js';

export const EMPTY: Buffer = Buffer.alloc(0);

/** Stands for the context that a listing with `keysOnly` has not fetched. An empty one would mean an absent key. */
export const KEYS_ONLY_CONTEXT: Buffer = Buffer.from('keys-only');
const ITEM_HEADER_BYTES = 4;
/** For the tags and lengths of an action, its numbers and its expiry. */
const ACTION_FIELD_BYTES = 56;
const BOUND_BYTES = 11;
/** Nodes of a lower level may ignore the fields that they do not know. */
export const OLDEST_LEVEL = 11;
/** Nodes of a lower level may ignore the conditions on values and `keepTtl` in a transaction, and write. */
export const VALUE_CONDITIONS_LEVEL = 12;
const INDEXES_LEVEL = 12;

export type WriteRequest =
  | { readonly kind: 'put'; readonly message: Required<kv.PutRequest> }
  | { readonly kind: 'delete'; readonly message: Required<kv.DeleteRequest> };

/** These writes are computed by the node, and neither take nor give a context. */
export type MutationRequest =
  | { readonly kind: 'increment'; readonly message: Required<kv.IncrementRequest> }
  | { readonly kind: 'update_set'; readonly message: Required<kv.UpdateSetRequest> };

/** These requests travel in batches on a node's Pipeline stream. */
export type KeyRequest = { readonly kind: 'get'; readonly message: kv.GetRequest } | WriteRequest | MutationRequest;

/** These are hedged and repeated like reads, since all attempts of a transaction share one record in the cluster. */
export type TransactionRequest =
  | { readonly kind: 'transact_write'; readonly message: kv.TransactWriteRequest }
  | { readonly kind: 'transact_get'; readonly message: kv.TransactGetRequest };

/** A listener hears of these requests. */
export type ReportedRequest =
  | KeyRequest
  | TransactionRequest
  | { readonly kind: 'query'; readonly message: kv.QueryRequest }
  | { readonly kind: 'query_index'; readonly message: kv.QueryIndexRequest };

export type Request =
  | ReportedRequest
  | { readonly kind: 'scan'; readonly message: kv.ScanRequest }
  | { readonly kind: 'changes'; readonly message: kv.ChangesRequest }
  | { readonly kind: 'topology'; readonly message: GetTopologyRequest };

export type ResponseTo<R extends Request> = {
  get: kv.GetResponse;
  put: kv.PutResponse;
  delete: kv.DeleteResponse;
  increment: kv.IncrementResponse;
  update_set: kv.UpdateSetResponse;
  transact_write: kv.TransactWriteResponse;
  transact_get: kv.TransactGetResponse;
  query: kv.QueryResponse;
  query_index: kv.QueryIndexResponse;
  scan: kv.ScanResponse;
  changes: kv.ChangesResponse;
  topology: GetTopologyResponse;
}[R['kind']];

export type Response = ResponseTo<Request>;

export function isWrite(request: Request): request is WriteRequest | MutationRequest {
  return request.kind === 'put' || request.kind === 'delete' || isMutation(request);
}

/** Returns whether the request is for a page or the ring. It may wait at its node for long, so no limit counts it. */
export function isUnlimited(request: Request): boolean {
  return request.kind !== 'get' && !isWrite(request) && !isTransaction(request);
}

/** Returns how long the node may wait for a change before it answers the request. */
export function waitMillis({ kind, message }: Request): number {
  return kind === 'changes' && message.wait ? toMillis(message.wait) : 0;
}

export function isTransaction(request: Request): request is TransactionRequest {
  return request.kind === 'transact_write' || request.kind === 'transact_get';
}

/** Returns the number of keys of a transaction, and 1 for any other request. */
export function keyCount({ kind, message }: Request): number {
  if (kind === 'transact_write') return message.actions.length;
  return kind === 'transact_get' ? message.items.length : 1;
}

/** Returns the lowest cluster level at which the request may be sent. */
export function levelFor({ kind, message }: Request): number {
  if (kind === 'query_index') return INDEXES_LEVEL;
  if (kind !== 'transact_write') return kind === 'topology' ? 0 : OLDEST_LEVEL;
  const hasLaterField = message.actions.some(
    ({ ifValue, atLeast, atMost, keepTtl }) => keepTtl || (ifValue ?? atLeast ?? atMost) !== undefined,
  );
  return hasLaterField ? VALUE_CONDITIONS_LEVEL : OLDEST_LEVEL;
}

function isMutation(request: Request): request is MutationRequest {
  return request.kind === 'increment' || request.kind === 'update_set';
}

/** Returns whether a linearizable bucket applies the write only to the state that its context has seen. */
export function isCompareAndSet(request: Request): boolean {
  if (request.kind !== 'put' && request.kind !== 'delete') return false;
  const { context, options } = request.message;
  return context.length > 0 && !options.carried && !options.ifAbsent;
}

/** Returns a copy of a write that has this attempt number. Other requests have no such number. */
export function numbered<R extends Request>(request: R, attempt: number): R {
  if (!isWrite(request) || request.message.options.attempt === attempt) return request;
  const options = { ...request.message.options, attempt };
  // Below level 12, the node then reports a value that the retry could not remove.
  if (isDeleteWithoutContext(request)) options.carried = true;
  return { ...request, message: { ...request.message, options } };
}

function isDeleteWithoutContext(request: Request): boolean {
  return request.kind === 'delete' && request.message.context.length === 0;
}

/** Returns a copy of a write that has this window, if there is one. */
export function within<R extends Request>(request: R, window: kv.AttemptWindow | undefined): R {
  if (!window || !isWrite(request)) return request;
  return { ...request, message: { ...request.message, options: { ...request.message.options, window } } };
}

/**
 * Returns a copy of a write that tells the owners how long ago it may have been applied, unless that time is negative.
 * The age is rounded up, and at least 1 ms, since 0 means that it is not known.
 */
export function aged<R extends Request>(request: R, millis: number): R {
  if (millis < 0 || !isWrite(request)) return request;
  const callAgeMillis = Math.min(Math.max(1, Math.ceil(millis)), 2 ** 31 - 1);
  return { ...request, message: { ...request.message, options: { ...request.message.options, callAgeMillis } } };
}

/** Returns a write that no node takes for a repetition of this one. */
export function withRequestId<R extends Request>(request: R, requestId: Buffer): R {
  if (!isWrite(request)) return request;
  return { ...request, message: { ...request.message, options: { ...request.message.options, requestId } } };
}

/** Returns the size of the fields that a program can make arbitrarily large. */
export function payloadBytes({ kind, message }: Request): number {
  switch (kind) {
    case 'get':
    case 'increment':
      return message.bucket.length + message.key.length;
    case 'put':
      return message.bucket.length + message.key.length + message.context.length + message.value.length;
    case 'delete':
      return message.bucket.length + message.key.length + message.context.length;
    case 'update_set': {
      const itemBytes = [...message.add, ...message.remove].reduce(
        (sum, item) => sum + ITEM_HEADER_BYTES + item.length,
        0,
      );
      return message.bucket.length + message.key.length + itemBytes;
    }
    case 'transact_write':
      return message.actions.reduce((sum, action) => sum + partBytes(action), 0);
    case 'transact_get':
      return message.items.reduce((sum, item) => sum + partBytes(item), 0);
    case 'query':
      return [message.bucket, message.prefix, message.start, message.end, message.after].reduce(
        (sum, field) => sum + field.length,
        0,
      );
    case 'query_index': {
      const { bucket, index, equal, start, end, prefix, pageToken, after } = message;
      return [bucket, index, ...equal, start, end, prefix, pageToken, after?.key, after?.value].reduce(
        (sum, field) => sum + (field?.length ?? 0),
        0,
      );
    }
    case 'scan':
      return message.bucket.length + message.prefix.length + message.pageToken.length;
    case 'changes':
      return message.bucket.length + message.prefix.length + message.cursor.length;
    case 'topology':
      return 0;
  }
}

/** Returns the most that an action or an item adds to the request of a transaction. */
export function partBytes(part: kv.TransactGetRequest_Item & Partial<kv.TransactWriteRequest_Action>): number {
  const { bucket, key, put = EMPTY, ifValue = EMPTY, atLeast, atMost } = part;
  const boundBytes = (atLeast ?? atMost) === undefined ? 0 : 2 * BOUND_BYTES;
  return ACTION_FIELD_BYTES + boundBytes + Buffer.byteLength(bucket) + key.length + put.length + ifValue.length;
}

export function toDuration(millis: number): Duration {
  return { seconds: BigInt(Math.floor(millis / 1000)), nanos: Math.floor((millis % 1000) * 1e6) };
}

/** Converts a duration or a timestamp. */
export function toMillis({ seconds, nanos }: { seconds: bigint | number; nanos: number }): number {
  return Number(seconds) * 1000 + nanos / 1e6;
}

/** Encodes a message of a generated type into a Buffer, which gRPC requires. */
export function serialize<M>(type: { encode(message: M): { finish(): Uint8Array } }, message: M): Buffer {
  const bytes = type.encode(message).finish();
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
