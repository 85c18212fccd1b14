import { setTimeout as sleep } from 'node:timers/promises';
import { Call } from './call.js';
import { QuorateError, refused } from './errors.js';
import { DELETE, GET, PUT } from './node.js';
import { LEVELS, type Options } from './options.js';
import type { Session } from './session.js';
import type { GetResponse, PutResponse } from './generated/quorate/kv/v1/kv_service.js';
import { Mode, type Report } from './generated/quorate/kv/v1/types.js';
import { EMPTY } from './protocol.js';

const MAX_TRIES = 5;
const FIRST_PAUSE = 40; // milliseconds at most; doubles with each try

/**
 * @internal A put with ifAbsent. Nodes may accept two concurrent ones, so the client makes sure that at most one caller sees success.
 * The caller holds the key's lane, so no later write of this client continues a value that is about to be withdrawn.
 */
export class Creation {
  constructor(private readonly session: Session, private readonly whole: Call, private readonly stored: Buffer,
    private readonly write: (call: Call, context: Uint8Array) => Promise<PutResponse>) {}

  async run(): Promise<void> {
    const { options, deadline } = this.whole;
    for (let tries = 1; ; tries++) {
      const began = performance.now();
      const answer = await this.write(this.call(PUT, options), options.context ?? EMPTY).catch((error: unknown) => {
        throw tries > 1 && refused(error, 'PRECONDITION_FAILED') ? this.contested() : error;
      });
      if (await this.isAlone(answer.report!)) return;
      await this.withdraw(answer.context);
      // The rival may have withdrawn too, and the key would stay free although both were refused.
      // A try that runs into the deadline would turn a clear refusal into an unknown outcome.
      const pause = Math.random() * FIRST_PAUSE * 2 ** (tries - 1), now = performance.now();
      if (tries === MAX_TRIES || now + pause + 2 * (now - began) >= deadline) throw this.contested();
      await sleep(pause, undefined, { signal: options.signal }).catch(() => {}); // the next try reports the abort
    }
  }

  private async isAlone(report: Report): Promise<boolean> {
    if (report.contested) return false;
    if (report.alone || this.session.ring.level < 3) return true;
    // If two writers each reach a majority of the owners and then read one, at least one of them sees the other's value.
    const seen = await this.readMajority(), values = seen.siblings, partial = seen.partial;
    if (partial || values.length > 1 || values.some((value) => !this.stored.equals(value.value ?? EMPTY))) return false;
    const owners = report.primaries, majority = seen.report!.required;
    if (owners < majority) throw this.undecided(`${owners} of the ${majority} owners that make a majority have acknowledged it`);
    if (!values.length) throw this.undecided('it was deleted or has expired before the check');
    return true;
  }

  private readMajority(): Promise<GetResponse> {
    const { bucket, key, options } = this.whole, consistency = options.consistency === 'local_quorum' ? 'local_quorum' : 'quorum';
    const message = { bucket, key: Buffer.from(key), options: { consistency: LEVELS.indexOf(consistency), mode: Mode.STRICT } };
    return this.call(GET, { consistency, signal: options.signal }).run({ kind: 'get', message }).catch((error: Error) => {
      throw this.undecided(`the read to check that has failed: ${error.message}`, error);
    });
  }

  /** The delete has its own deadline and no signal, since the put may have used up the time. It may go to any node: twice does no harm. */
  private async withdraw(written: Uint8Array): Promise<void> {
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
