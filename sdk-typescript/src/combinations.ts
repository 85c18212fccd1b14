// Says how waiting puts, and waiting changes of a set, share a request.
import type { Combination, Progress } from './group.js';
import type { WriteResult } from './results.js';
import type { Scope } from './scope.js';

/** A set holds no more items than this, and a request removes no more. */
const MAX_SHARED_ITEMS = 1000;
const MAX_SHARED_BYTES = 256 << 10;
/** The nodes' default limit for key and value. A larger put is always sent, since a node may refuse it. */
const MAX_SKIPPED_BYTES = 10 << 10;

/** A request that was sent without a word to the listener, which hears of each write in it instead. */
export interface Unreported<R> {
  readonly call: Progress;
  readonly result: Promise<R>;
}

/** What the combinations need from a store. */
export interface SharedWriter {
  /** Returns the context of the client's last write of the key, if puts of that key may be skipped. */
  contextBeforePuts(scope: Scope): Uint8Array | undefined;
  sharedPut(scope: Scope, value: Uint8Array, context: Uint8Array): Unreported<WriteResult>;
  sharedChange(scope: Scope, kind: 'add' | 'remove', items: Uint8Array[]): Unreported<unknown>;
}

/** Only the last value is sent, since it would replace the others at once. */
export const PUTS: Combination<{ store: SharedWriter; value: Uint8Array }, WriteResult> = {
  count(scope, parts) {
    if (!parts[0]!.store.contextBeforePuts(scope)) return 1;
    const firstLarge = parts.findIndex(({ value }) => scope.keyBytes.length + value.length > MAX_SKIPPED_BYTES);
    return firstLarge < 0 ? parts.length : firstLarge + 1;
  },

  send(scope, parts) {
    const { store, value } = parts.at(-1)!;
    const before = store.contextBeforePuts(scope)!;
    const { call, result } = store.sharedPut(scope, value, before);
    // With the last put's context, the caller of a skipped one could replace a value that it has never seen.
    const skipped = (last: WriteResult) => parts.slice(1).map(() => ({ ...last, context: Buffer.from(before) }));
    return { call, results: result.then((last) => [...skipped(last), last]) };
  },

  // The context may belong to a bucket that was dropped. A put that runs alone then starts afresh.
  concerned: ({ reason }) => (reason === 'CONTEXT_INVALID' ? 'any' : 'last'),
};

type SetChanges = Combination<{ store: SharedWriter; items: readonly Uint8Array[] }, unknown>;

const setChanges = (kind: 'add' | 'remove'): SetChanges => ({
  count(_, parts) {
    let items = 0;
    let bytes = 0;
    const firstLeftOut = parts.findIndex((part) => {
      items += part.items.length;
      for (const item of part.items) bytes += item.length;
      return items > MAX_SHARED_ITEMS || bytes > MAX_SHARED_BYTES;
    });
    return firstLeftOut < 0 ? parts.length : firstLeftOut;
  },

  send(scope, parts) {
    const items = parts.flatMap((part) => part.items);
    const { call, result } = parts[0]!.store.sharedChange(scope, kind, items);
    return { call, results: result.then((response) => parts.map(() => response)) };
  },

  // A temporary refusal has had its retries, and more requests would only add to the load. A lasting one may be due to
  // any of the items, for example to its size.
  concerned: ({ retryable }) => (retryable ? 'all' : 'any'),
});

// These never share a request, in which an add would win over a later removal.
export const ADDS = setChanges('add');
export const REMOVALS = setChanges('remove');
