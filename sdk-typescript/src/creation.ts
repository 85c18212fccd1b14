import { setTimeout as sleep } from 'node:timers/promises';
import { Call } from './call.js';
import { QuorateError, refused } from './errors.js';
import { DELETE, GET, PUT } from './node.js';
import { LEVELS, type Options } from './options.js';
import type { Session } from './session.js';
import { EMPTY, type Fields, Writer } from './wire.js';

const MAX_TRIES = 5;
const FIRST_PAUSE = 40; // milliseconds at most; doubles with each try
const PRIMARIES = 3, REQUIRED = 4, ALONE = 9, CONTESTED = 10; // fields of Report

/**
 * @internal A put with ifAbsent. Nodes may accept two concurrent ones, so the client makes sure that at most one caller sees success.
 * The caller holds the key's lane, so no later write of this client continues a value that is about to be withdrawn.
 */
export class Creation {
  constructor(private readonly session: Session, private readonly whole: Call, private readonly stored: Buffer,
    private readonly write: (call: Call, context: Uint8Array) => Promise<Fields>) {}

  async run(): Promise<void> {
    const { options, deadline } = this.whole;
    for (let tries = 1; ; tries++) {
      const began = performance.now();
      const answer = await this.write(this.call(PUT, options), options.context ?? EMPTY).catch((error: unknown) => {
        throw tries > 1 && refused(error, 'PRECONDITION_FAILED') ? this.contested() : error;
      });
      if (await this.isAlone(answer.message(3))) return;
      await this.withdraw(answer.data(1));
      // The rival may have withdrawn too, and the key would stay free although both were refused.
      // A try that runs into the deadline would turn a clear refusal into an unknown outcome.
      const pause = Math.random() * FIRST_PAUSE * 2 ** (tries - 1), now = performance.now();
      if (tries === MAX_TRIES || now + pause + 2 * (now - began) >= deadline) throw this.contested();
      await sleep(pause, undefined, { signal: options.signal }).catch(() => {}); // the next try reports the abort
    }
  }

  private async isAlone(report: Fields): Promise<boolean> {
    if (report.has(CONTESTED)) return false;
    if (report.has(ALONE) || this.session.ring.level < 3) return true;
    // If two writers each reach a majority of the owners and then read one, at least one of them sees the other's value.
    const seen = await this.readMajority(), values = seen.messages(1), partial = seen.has(5);
    if (partial || values.length > 1 || values.some((value) => !value.data(1).equals(this.stored))) return false;
    const owners = report.number(PRIMARIES), majority = seen.message(3).number(REQUIRED);
    if (owners < majority) throw this.undecided(`${owners} of the ${majority} owners that make a majority have acknowledged it`);
    if (!values.length) throw this.undecided('it was deleted or has expired before the check');
    return true;
  }

  private readMajority(): Promise<Fields> {
    const { bucket, key, options } = this.whole, consistency = options.consistency === 'local_quorum' ? 'local_quorum' : 'quorum';
    const strictly = new Writer().number(1, LEVELS.indexOf(consistency)).number(4, 1);
    const request = new Writer().data(1, bucket).data(2, key).data(3, strictly);
    return this.call(GET, { consistency, signal: options.signal }).run(request).catch((error: Error) => {
      throw this.undecided(`the read to check that has failed: ${error.message}`, error);
    });
  }

  /** The delete has its own deadline and no signal, since the put may have used up the time. It may go to any node: twice does no harm. */
  private async withdraw(written: Buffer): Promise<void> {
    const { consistency, timeout = this.session.timeout } = this.whole.options;
    const deletion = this.call(DELETE, { consistency }, performance.now() + timeout);
    [deletion.anywhere, deletion.redo] = [true, () => false];
    await this.write(deletion, written).catch((error: Error) => {
      throw this.contested(error);
    });
  }

  private call(kind: number, options: Options, deadline = this.whole.deadline): Call {
    return new Call(this.session, kind, this.whole.bucket, this.whole.key, deadline, options);
  }

  /** @param cause the failure of the withdrawal */
  private contested(cause?: Error): QuorateError {
    const result = cause ? `could not delete its own value, which may stay as a sibling: ${cause.message}` : 'has deleted its own value again';
    const error = new QuorateError('PRECONDITION_FAILED', `the key got another value at the same time; this client ${result}`, this.whole.key, cause);
    [error.details, error.outcomeUnknown] = [{ condition: 'if_absent', contested: 'true' }, cause !== undefined];
    return error;
  }

  private undecided(why: string, cause?: Error): QuorateError {
    const message = `the value was stored, but may not be the only one: ${why}; read the key to see which values it has`;
    const error = new QuorateError('QUORUM_NOT_MET', message, this.whole.key, cause);
    [error.details, error.outcomeUnknown] = [{ condition: 'if_absent' }, true];
    return error;
  }
}
