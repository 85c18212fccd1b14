import { PUTS } from '../combinations.js';
import { invalidRequest, refused } from '../errors.js';
import { refuseTouch } from '../expiry.js';
import { EMPTY, KEYS_ONLY_CONTEXT } from '../protocol.js';
import type { WriteResult } from '../results.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import { create } from './create.js';

/** Puts the value, or deletes the key if there is none. */
export function write(store: Store, scope: Scope, value?: Uint8Array): Promise<WriteResult> {
  const { context, ifAbsent, ifCurrent, keepTtl } = scope.options;
  refuseTouch(scope);
  if (context && KEYS_ONLY_CONTEXT.equals(context)) {
    const problem = 'a scan or query with keysOnly has no contexts';
    throw invalidRequest(`${problem}; nothing was written; omit it, or read the key`, scope.key);
  }
  if (value && !context && !ifAbsent && !ifCurrent && !keepTtl) {
    return store.inLaneCombined(scope, 'put', PUTS, { store, value }, () => replace(store, scope, value));
  }
  return store.inLane(scope, value ? 'put' : 'delete', () => {
    if (context?.length === 0 && !ifAbsent) return writeWithEmptyContext(store, scope, value);
    return value && ifAbsent ? create(store, scope, value) : replace(store, scope, value);
  });
}

/** An empty context means `ifAbsent` in a linearizable bucket. Elsewhere, nodes would take it for no context. */
async function writeWithEmptyContext(store: Store, scope: Scope, value?: Uint8Array): Promise<WriteResult> {
  const isLinearizable = () => store.session.ring.typeOf(scope.bucket) === 'linearizable';
  if (!isLinearizable()) await store.session.discover(scope);
  if (!isLinearizable()) {
    const problem = 'the context is empty, which that of a read never is';
    throw invalidRequest(`${problem}; nothing was written; omit it to replace whatever the key holds`, scope.key);
  }
  return store.write({ ...scope, options: { ...scope.options, ifAbsent: true } }, { value, context: EMPTY });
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
