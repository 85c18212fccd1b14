// Runs a program's function as a transaction, and again for as long as other writers change what it has read.
import { type FailedAction, interrupted, LeaseLostError, ManyKeysError, QuorateError, refused } from '../errors.js';
import { nameOf } from '../failed-actions.js';
import type { TimeLimit } from '../scope.js';
import type { Session } from '../session.js';
import { Store } from '../store.js';
import type { Tx } from '../tx.js';
import { commit } from './commit.js';
import { Table } from './table.js';

/** The longest pause after a round, in durations of that round, grows by the first factor up to the second. */
const PAUSE_GROWTH = 4;
const MAX_PAUSE_FACTOR = 64;

type Work<R> = (tx: Tx) => R | PromiseLike<R>;

export async function runRounds<R>(session: Session, work: Work<R>, limit: TimeLimit): Promise<R> {
  const { signal } = limit.options;
  for (let factor = PAUSE_GROWTH; ; factor = Math.min(factor * PAUSE_GROWTH, MAX_PAUSE_FACTOR)) {
    if (signal?.aborted) throw interrupted(signal);
    const began = performance.now();
    const table = new Table(new Store(session, 'as-requested'), limit);
    const outcome = runOnce(table, work);
    const [settled] = await Promise.allSettled([outcome]);
    if (settled.status === 'rejected' && (passesAtOnce(settled.reason) || signal?.aborted)) return outcome;
    try {
      // Reads of different moments may have caused an exception, so they are checked all the same.
      const actions = await table.actions({ withChanges: settled.status === 'fulfilled' });
      if (actions.length > 0 && performance.now() >= limit.deadline) {
        const problem = 'the function of the transaction took all the time';
        throw new QuorateError('DEADLINE', `${problem}; nothing was written; allow more time`);
      }
      await commit(session, actions, limit);
    } catch (error) {
      const busy = changedRead(error);
      if (!busy) throw error;
      // A round that runs into the deadline would turn a clear refusal into an unknown outcome.
      const now = performance.now();
      const [roundMillis, millisLeft] = [now - began, limit.deadline - now];
      if (millisLeft < 3 * roundMillis) {
        session.counters.transactTimeouts++;
        throw outrun(error as QuorateError, busy);
      }
      await session.pause(Math.random() * Math.min(factor * roundMillis, millisLeft / 4), signal);
      session.counters.transactRepeats++;
      continue;
    }
    return outcome;
  }
}

async function runOnce<R>(table: Table, work: Work<R>): Promise<R> {
  try {
    return await work(table);
  } finally {
    table.end();
  }
}

function passesAtOnce(thrown: unknown): boolean {
  const aborted = (thrown as Partial<Error> | null | undefined)?.name === 'AbortError';
  return aborted || thrown instanceof QuorateError || thrown instanceof ManyKeysError;
}

/** Returns the first key that has changed since its read, unless no further round could succeed. */
function changedRead(error: unknown): FailedAction | undefined {
  if (!refused(error, 'PRECONDITION_FAILED') || error instanceof LeaseLostError) return undefined;
  return (error as QuorateError).failed.find(
    ({ condition }) => condition === 'if_version' || condition === 'if_absent',
  );
}

function outrun({ requestId }: QuorateError, busy: FailedAction): QuorateError {
  const problem = `other writers changed the key ${nameOf(busy)} during the last run of this transaction, and no time is left for another`;
  const advice = 'try again, allow more time, or change a busy number by an increment with a bound';
  const error = new QuorateError('OVERLOADED', `${problem}; nothing was written; ${advice}`, busy.key);
  return Object.assign(error, { requestId });
}
