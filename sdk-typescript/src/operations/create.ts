import { setTimeout as sleep } from 'node:timers/promises';
import { QuorateError, refused } from '../errors.js';
import type { GetResponse } from '../generated/quorate/kv/v1/kv_service.js';
import { EMPTY } from '../protocol.js';
import type { Report, WriteResult } from '../results.js';
import type { Scope } from '../scope.js';
import { resultOf, Store } from '../store.js';

const MAX_TRIES = 5;
/** The pause between tries is random. Its upper limit starts here and doubles. */
const FIRST_PAUSE_MILLIS = 40;

/**
 * Makes a put with `ifAbsent`. Nodes may accept two concurrent ones, so the client withdraws its value if it finds a
 * rival. The caller must hold the key's lane, or a later write could build on a value that is about to be withdrawn.
 */
export async function create(store: Store, scope: Scope, value: Uint8Array): Promise<WriteResult> {
  const { context = EMPTY, signal } = scope.options;
  for (let tries = 1; ; tries++) {
    const began = performance.now();
    const result = await store.write(scope, { value, context }).catch((error: unknown) => {
      throw tries > 1 && refused(error, 'PRECONDITION_FAILED') ? contested(scope) : error;
    });
    // Only a linearizable bucket gives a version, and there the nodes have decided.
    if (result.version || (await isAlone(store, scope, value, result.report))) return result;
    await withdraw(store, scope, result.context);

    // The rival may have withdrawn too, so another try is worthwhile. It needs enough time, because running into the
    // deadline would turn a clear refusal into an unknown outcome.
    const pauseMillis = Math.random() * FIRST_PAUSE_MILLIS * 2 ** (tries - 1);
    const now = performance.now();
    if (tries === MAX_TRIES || now + pauseMillis + 2 * (now - began) >= scope.deadline) throw contested(scope);
    await sleep(pauseMillis, undefined, { signal }).catch(() => {
      // The next try reports the abort.
    });
  }
}

async function isAlone(store: Store, scope: Scope, value: Uint8Array, report: Report): Promise<boolean> {
  if (report.contested) return false;
  if (report.alone) return true;

  // If two writers each reach a majority of the owners and then read a majority, at least one sees the other's value.
  const seen = await readMajority(store, scope);
  const hasOtherValue = seen.siblings.some((sibling) => Buffer.compare(sibling.value ?? EMPTY, value) !== 0);
  if (seen.partial || seen.siblings.length > 1 || hasOtherValue) return false;

  const majority = resultOf(seen).report.required;
  if (report.primaries < majority) {
    throw undecided(scope, `${report.primaries} of the ${majority} owners that make a majority have acknowledged it`);
  }
  if (seen.siblings.length === 0) throw undecided(scope, 'it was deleted or has expired before the check');
  return true;
}

function readMajority({ session }: Store, scope: Scope): Promise<GetResponse> {
  const { consistency, signal } = scope.options;
  const options = { consistency: consistency === 'local_quorum' ? consistency : undefined, signal };
  return new Store(session, 'strict-majority').read({ ...scope, options }).catch((error: Error) => {
    throw undecided(scope, `the read to check that has failed: ${error.message}`, error);
  });
}

/** Deletes the value again. This has its own deadline and no signal, since the put may have used up the time. */
async function withdraw(store: Store, scope: Scope, context: Uint8Array): Promise<void> {
  const { consistency, w, mode, timeout } = scope.options;
  const own = { ...scope, deadline: store.session.deadlineAfter(timeout), options: { consistency, w, mode } };
  await store.write(own, { context }, { idempotent: true, persistent: true }).catch((error: Error) => {
    throw contested(scope, error);
  });
}

function contested({ key }: Scope, failedWithdrawal?: Error): QuorateError {
  const outcome = failedWithdrawal
    ? `could not delete its own value, which may stay as a sibling: ${failedWithdrawal.message}`
    : 'has deleted its own value again';
  const message = `the key got another value at the same time; this client ${outcome}`;
  const error = new QuorateError('PRECONDITION_FAILED', message, key, failedWithdrawal);
  error.details = { condition: 'if_absent', contested: 'true' };
  error.outcomeUnknown = failedWithdrawal !== undefined;
  return error;
}

function undecided({ key }: Scope, why: string, cause?: Error): QuorateError {
  const message = `the value was stored, but may not be the only one: ${why}; read the key to see which values it has`;
  const error = new QuorateError('QUORUM_NOT_MET', message, key, cause);
  error.details = { condition: 'if_absent' };
  error.outcomeUnknown = true;
  return error;
}
