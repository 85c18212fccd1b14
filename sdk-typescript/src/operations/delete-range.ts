import { bytes } from '../codecs.js';
import { invalidRequest, QuorateError } from '../errors.js';
import { refuseTouch } from '../expiry.js';
import type { Key } from '../key.js';
import type { Options, QueryOptions } from '../options.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import { MAX_CONCURRENT_KEYS } from './many.js';
import { Query } from './query.js';
import { write } from './write.js';

/** A read shows at least one more sibling, so only a key that keeps getting large ones needs more. */
const MAX_READS_OF_KEY = 100;

/** An entry without its values. The context of a partial one covers only some of the key's siblings. */
interface Found {
  keyBytes: Uint8Array;
  context: Uint8Array;
  partial: boolean;
}

/** Starts the timeout of one call. */
export type NewScope = (key: Key, options: Options) => Scope;

/**
 * Deletes the keys that a query finds, in batches, and stops after the first batch with a failure. Each delete has the
 * context of its entry, because one without may leave siblings, or be refused by the bucket's policy for blind writes.
 */
export async function deleteRange(
  store: Store,
  newScope: NewScope,
  prefix: Key,
  options: QueryOptions<Key>,
  chosen: (key: Uint8Array) => boolean = () => true,
): Promise<number> {
  const whole = newScope(prefix, options);
  refuseTouch(whole);
  if (options.context || options.ifAbsent || options.ifCurrent) {
    throw invalidRequest(
      'deleting a range uses the contexts of its query; omit context, ifAbsent and ifCurrent',
      whole.key,
    );
  }
  // A query of keys only would give no contexts.
  const reading = { ...options, mode: undefined, keysOnly: false };
  const deleteKey = (found: Found) => deleteFound(store, newScope, found, options);
  let deleted = 0;
  let batch: Found[] = [];
  for await (const { keyBytes, context, partial } of new Query(store, newScope(prefix, reading), bytes, reading)) {
    if (!chosen(keyBytes) || batch.push({ keyBytes, context, partial }) < MAX_CONCURRENT_KEYS) continue;
    deleted += await countDeleted(batch.map(deleteKey));
    batch = [];
  }
  return deleted + (await countDeleted(batch.map(deleteKey)));
}

async function countDeleted(deletes: Promise<void>[]): Promise<number> {
  let deleted = 0;
  for (const outcome of await Promise.allSettled(deletes)) {
    if (outcome.status === 'fulfilled') deleted++;
    else if (!hasChanged(outcome.reason)) throw outcome.reason;
  }
  return deleted;
}

/** In a linearizable bucket the delete is a compare-and-set, which fails if the key has changed since the query. */
function hasChanged(error: unknown): boolean {
  return error instanceof QuorateError && error.reason === 'PRECONDITION_FAILED';
}

async function deleteFound(store: Store, newScope: NewScope, found: Found, options: Options): Promise<void> {
  let { context, partial } = found;
  for (let reads = 0; ; reads++) {
    const scope = newScope(found.keyBytes, { ...options, context });
    await write(store, scope);
    if (!partial) return;
    if (reads === MAX_READS_OF_KEY) {
      const problem = `the key still has more siblings than one answer can carry after ${reads} deletes`;
      throw new QuorateError(
        'TOO_MANY_SIBLINGS',
        `${problem}; stop its writers, and call deleteRange again`,
        scope.key,
      );
    }
    const seen = await store.read(newScope(found.keyBytes, options));
    if (seen.siblings.length === 0) return;
    ({ context, partial } = seen);
  }
}
