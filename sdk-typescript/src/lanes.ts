import { interrupted, QuorateError } from './errors.js';
import { keyId, type Scope } from './scope.js';

/** Runs a client's writes of one key in turn. Each then knows the context of the last, so they never conflict. */
export class Lanes {
  /** Each busy key has a promise that resolves when all its work so far has ended. */
  private readonly tails = new Map<string, Promise<void>>();

  /** Starts the work after the earlier work on its key, unless the scope's deadline or signal comes first. */
  run<T>(scope: Scope, work: () => Promise<T>): Promise<T> {
    const id = keyId(scope);
    const earlier = this.tails.get(id);
    const result = earlier ? waitFor(earlier, scope).then(work) : work();
    // The result alone is not enough, since it rejects early if the scope ends during the wait.
    const tail = Promise.allSettled([earlier, result]).then(() => {
      if (this.tails.get(id) === tail) this.tails.delete(id);
    });
    this.tails.set(id, tail);
    return result;
  }
}

function waitFor(earlier: Promise<void>, { key, deadline, options: { signal } }: Scope): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error?: QuorateError) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      if (error) reject(error);
      else resolve();
    };
    const abort = () => end(interrupted(signal, key));
    const expire = () => end(new QuorateError('DEADLINE', 'earlier calls took all the time', key));
    const timer = setTimeout(expire, Math.max(1, deadline - performance.now()));

    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort);
    void earlier.then(() => end());
  });
}
