import { interrupted, QuorateError } from './errors.js';
import type { Options } from './options.js';

/** What the requests of one method call share. The read and the write of an update have the same scope, for example. */
export interface Scope {
  readonly bucket: string;
  /** The key as errors show it. For a scan or a query, this is the prefix. */
  readonly key: string;
  readonly keyBytes: Buffer;
  /** A time on the clock of `performance.now()`. */
  readonly deadline: number;
  readonly options: Options;
  /** Whether the requests belong to a lease, and so wait for no backlog of other calls. */
  readonly urgent?: boolean;
  /** Completes the error of a request with several keys. */
  readonly explain?: (error: QuorateError) => QuorateError;
}

/** What ends a call that has several keys. */
export type TimeLimit = Pick<Scope, 'deadline' | 'options'>;

/** Returns the options for a further call that must end within the limit. */
export function optionsWithin({ deadline, options: { signal } }: TimeLimit): Options {
  return { timeout: deadline - performance.now(), signal };
}

/** A write asks for the id of its key three times in a row. The bytes of a scope never change. */
let last: { bucket: string; keyBytes: Buffer; id: string } | undefined;

/** Returns a string that identifies the key among those of all buckets. Latin-1 keeps any two byte sequences apart. */
export function keyId({ bucket, keyBytes }: Scope): string {
  if (last?.keyBytes !== keyBytes || last.bucket !== bucket) {
    last = { bucket, keyBytes, id: `${bucket}\0${keyBytes.toString('latin1')}` };
  }
  return last.id;
}

/** Waits for a promise that never rejects, unless the scope's deadline or signal comes first. */
export function waitWithin<T>({ key, deadline, options: { signal } }: Scope, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stopWaiting = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    };
    const fail = (error: QuorateError) => {
      stopWaiting();
      reject(error);
    };
    const abort = () => fail(interrupted(signal, key));
    const expire = () => fail(new QuorateError('DEADLINE', 'other calls for this key took all the time', key));
    const timer = setTimeout(expire, Math.max(1, deadline - performance.now()));

    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort);
    void promise.then((value) => {
      stopWaiting();
      resolve(value);
    });
  });
}
