import { inspect } from 'node:util';
import type { QuorateError } from './errors.js';
import { isThenable } from './values.js';

/**
 * A read or write that has ended. An update appears as its get and its put, and a query as its pages, with the prefix
 * as their key, or with an index's name and the operands. A transaction has the bucket and key of its first item. The
 * pages of scans and watches are not reported.
 */
export interface CallEvent {
  readonly operation:
    'get' | 'put' | 'delete' | 'increment' | 'update_set' | 'query' | 'transact_write' | 'transact_get';
  readonly bucket: string;
  /** The key as text, in which bytes that are not UTF-8 appear as U+FFFD. */
  readonly key: string;
  readonly keyBytes: Uint8Array;
  /** When the operation began, in milliseconds since 1970. */
  readonly startTime: number;
  /** The milliseconds that it took, including its retries. */
  readonly duration: number;
  /** How often a node was tried. It is 0 if the operation failed before the first try. */
  readonly attempts: number;
  /** The failure, or undefined after a success. */
  readonly error: QuorateError | undefined;
}

/**
 * Observes a client's operations. It runs in the caller's asynchronous context before the call's promise settles, so it
 * should be quick. Its result is ignored, and its first failure becomes a process warning.
 */
export type CallListener = (event: CallEvent) => unknown;

const failedListeners = new WeakSet<CallListener>();

/** Calls the listener, and keeps its failure from reaching the call. */
export function notify(listener: CallListener, event: CallEvent): void {
  const warn = (error: unknown) => {
    if (failedListeners.has(listener)) return;
    failedListeners.add(listener);
    const text = 'the listener has failed; calls are not affected, and its further failures are not reported';
    process.emitWarning(text, { type: 'QuorateWarning', detail: inspect(error) });
  };
  try {
    const result = listener(event);
    if (isThenable(result)) Promise.resolve(result).catch(warn);
  } catch (error) {
    warn(error);
  }
}
