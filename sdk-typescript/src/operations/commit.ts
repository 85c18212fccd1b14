// Sends the one request of a transaction or of an atomic read.
import { randomUUID } from 'node:crypto';
import type { Action } from '../actions.js';
import { invalidRequest, QuorateError } from '../errors.js';
import { withKeys } from '../failed-actions.js';
import type {
  GetResponse,
  TransactWriteRequest_Action,
  TransactWriteResponse_Result,
} from '../generated/quorate/kv/v1/kv_service.js';
import { encodeKey, type Key } from '../key.js';
import { partBytes } from '../protocol.js';
import { optionsWithin, type Scope, type TimeLimit } from '../scope.js';
import type { Session } from '../session.js';
import { Store } from '../store.js';

/** That of a message, less room for the request id and the start time. */
const MAX_BYTES = (4 << 20) - 128;

export async function commit(
  session: Session,
  actions: readonly Action[],
  limit: TimeLimit,
  id: Key = randomUUID(),
): Promise<TransactWriteResponse_Result[]> {
  const requestId = encodeKey(id);
  if (requestId.length === 0)
    throw new TypeError('requestId is empty; give one that no other transaction has, or none');
  if (actions.length === 0) return [];
  try {
    const [scope, located] = await locate(actions, limit);
    const request = { kind: 'transact_write', message: { actions: located, requestId } } as const;
    return (await new Store(session, 'as-requested').send(scope, request)).results;
  } catch (error) {
    if (error instanceof QuorateError) {
      error.requestId = id;
      for (const { index } of error.failed) actions[index]?.lease?.loseKey();
    }
    throw error;
  }
}

/** Returns the whole keys, each with what it holds. */
export async function readAtomically(
  session: Session,
  places: readonly Action['place'][],
  limit: TimeLimit,
): Promise<[Buffer, GetResponse][]> {
  if (places.length === 0) return [];
  const [scope, items] = await locate(
    places.map((place) => ({ place, fields: {} })),
    limit,
  );
  const request = { kind: 'transact_get', message: { items } } as const;
  const { responses } = await new Store(session, 'as-requested').send(scope, request);
  return responses.map((response, index) => [Buffer.from(items[index]!.key), response]);
}

/** Completes the actions. Any node coordinates the call, and an owner of its first key saves some messages. */
async function locate(actions: readonly Action[], limit: TimeLimit): Promise<[Scope, TransactWriteRequest_Action[]]> {
  const located: TransactWriteRequest_Action[] = [];
  const explain = (error: QuorateError) => withKeys(error, located, (index) => actions[index]?.lease !== undefined);
  let bytes = 0;
  for (const [index, { place, fields }] of actions.entries()) {
    const key = await place.locate(optionsWithin(limit));
    const action = { ...fields, keepTtl: fields.keepTtl ?? false, bucket: place.bucket, key };
    located.push(action);
    bytes += partBytes(action);
    if (bytes > MAX_BYTES) {
      const problem = `the transaction has ${bytes} bytes up to here, and may have ${MAX_BYTES}`;
      const error = invalidRequest(`Action ${index}: ${problem}; nothing was sent`, '');
      throw explain(Object.assign(error, { details: { action: String(index) } }));
    }
  }
  const { bucket, key } = located[0]!;
  const keyBytes = Buffer.from(key);
  return [{ ...limit, bucket, key: keyBytes.toString(), keyBytes, explain }, located];
}
