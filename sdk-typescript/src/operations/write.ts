import { invalidRequest, refused } from '../errors.js';
import { refuseTouch } from '../expiry.js';
import { EMPTY } from '../protocol.js';
import type { WriteResult } from '../results.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import { create } from './create.js';

/** Puts the value, or deletes the key if there is none. */
export function write(store: Store, scope: Scope, value?: Uint8Array): Promise<WriteResult> {
  const { context, ifAbsent } = scope.options;
  refuseTouch(scope);
  if (context?.length === 0 && !ifAbsent) {
    const problem = 'the context is empty, which that of a read never is';
    throw invalidRequest(`${problem}; nothing was written; omit it to replace whatever the key holds`, scope.key);
  }
  const work = () => (value && ifAbsent ? create(store, scope, value) : replace(store, scope, value));
  return store.inLane(scope, value ? 'put' : 'delete', work);
}

async function replace(store: Store, scope: Scope, value?: Uint8Array): Promise<WriteResult> {
  const { context, ifAbsent, ifCurrent, keepTtl } = scope.options;
  const replaced = value && keepTtl ? (await store.read(scope)).siblings : [];
  const remembered = context || ifAbsent || ifCurrent ? undefined : store.session.contexts.get(scope);
  if (remembered?.length) {
    try {
      return await store.write(scope, { value, replaced, context: remembered, carried: true });
    } catch (error) {
      // The context may belong to a bucket that was dropped. Nothing was written, so the write starts afresh.
      if (!refused(error, 'CONTEXT_INVALID')) throw error;
    }
  }
  return store.write(scope, { value, replaced, context: context ?? EMPTY });
}
