// Takes a lease. However the call ends, the program either gets the lease or its value is deleted again.
import { setTimeout as sleep } from 'node:timers/promises';
import { interrupted, invalidRequest, LeaseHeldError, refused } from '../errors.js';
import type { Lease } from '../lease.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import { Claim, holderIn, mayPass } from './claim.js';
import { HeldLease, MAX_POLL_MILLIS } from './lease.js';

/** A failed call waits this long for the deletion of its value, in case the program exits next. */
const WITHDRAWAL_MILLIS = 1000;

interface Terms {
  readonly ttl: number;
  readonly wait: number;
  readonly holder: string;
}

export async function acquire(store: Store, scope: Scope, { ttl, wait, holder }: Terms): Promise<Lease> {
  if (ttl < 1000) throw invalidRequest(`a lease lasts at least 1000 ms, not ${ttl}; nothing was written`, scope.key);
  const giveUpAt = performance.now() + wait;
  const { signal } = scope.options;
  const claim = new Claim(store, scope, ttl, holder);
  while (true) {
    // An abort leaves the try running, so that its outcome becomes known.
    const attempt = signal?.aborted ? undefined : claim.take();
    try {
      await unlessAborted(attempt, scope);
      return new HeldLease(claim);
    } catch (error) {
      if (performance.now() >= giveUpAt || !mayPass(error)) {
        await Promise.race([withdrawAfter(attempt, claim), sleep(WITHDRAWAL_MILLIS, undefined, { ref: false })]);
        throw refused(error, 'PRECONDITION_FAILED') ? await heldByAnother(claim) : error;
      }
    }
    const pauseMillis = Math.min(Math.random() * MAX_POLL_MILLIS, giveUpAt - performance.now());
    await sleep(Math.max(pauseMillis, 1), undefined, { signal }).catch(() => {
      // The next try reports the abort.
    });
  }
}

function unlessAborted(attempt: Promise<void> | undefined, { key, options: { signal } }: Scope): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(Object.assign(interrupted(signal, key), { outcomeUnknown: attempt !== undefined }));
    if (!attempt) return abort();
    signal?.addEventListener('abort', abort);
    void attempt.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}

/** A deletion that overtook the put would find nothing. */
async function withdrawAfter(attempt: Promise<void> | undefined, claim: Claim): Promise<void> {
  await Promise.allSettled([attempt]);
  if (claim.mayBeStored) await Promise.allSettled([claim.withdraw()]);
}

async function heldByAnother(claim: Claim): Promise<LeaseHeldError> {
  const holder = (await claim.read().then(holderIn, () => '')) ?? '';
  const named = holder && `, '${holder}'`;
  const message = `${claim.name} has another holder${named}; try again later, or wait longer for it`;
  return new LeaseHeldError(message, holder, claim.key);
}
