// A lease is a random value with an expiry in a linearizable bucket. Its holder renews and deletes it by compare-and-set.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LEASE } from '../demands.js';
import { outcomeUnknown, QuorateError, refused } from '../errors.js';
import type { GetResponse } from '../generated/quorate/kv/v1/kv_service.js';
import { Moment } from '../moment.js';
import type { Options } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';

const MAX_TRIES = 3;
/** Nodes keep the value this much longer than its holder relies on it, because their clocks differ. */
export const SKEW_MARGIN_MILLIS = 1000;
/** No node works on a request for longer. */
const LATE_PUT_MILLIS = 30_000;
const FIRST_PAUSE_MILLIS = 250;
const MAX_PAUSE_MILLIS = 4000;

/** The value of a lease is a random word, followed by a space and the holder's name if there is one. */
export function holderIn({ siblings }: GetResponse): string | undefined {
  return (
    siblings[0] &&
    Buffer.from(siblings[0].value ?? EMPTY)
      .toString()
      .replace(/^[^ ]* ?/, '')
  );
}

/** Returns whether the same step may succeed later. */
export function mayPass(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false;
  return error.retryable || error.reason === 'PRECONDITION_FAILED' || error.reason === 'OUTCOME_UNKNOWN';
}

/** One random value, and the requests that store, extend and delete it. */
export class Claim {
  fence = 0n;
  /** When the last successful put left. No node can have started the lease's time before that. */
  renewedAt = new Moment();
  readonly key: string;
  readonly name: string;
  readonly value: Buffer;
  /** Is undefined unless the key had the value at the last answer. */
  private context: Uint8Array | undefined;
  /** A put that may still create the value, even after a release, has left then. */
  private doubtSince: Moment | undefined;
  private mayHaveDeleted = false;
  private retrying = false;

  constructor(
    private readonly store: Store,
    readonly origin: Scope,
    readonly ttl: number,
    holder: string,
  ) {
    this.key = origin.key;
    this.name = `the lease '${origin.key}' in bucket ${origin.bucket}`;
    this.value = Buffer.from(holder ? `${randomUUID()} ${holder}` : randomUUID());
  }

  get clientClosed(): boolean {
    return this.store.session.closed;
  }

  get mayBeStored(): boolean {
    return this.context !== undefined || this.doubtSince !== undefined;
  }

  /** May be called again after a failure, and then adopts the value that an earlier call has left. */
  async take(): Promise<void> {
    const { store, origin } = this;
    if (store.session.ring.typeOf(origin.bucket) !== 'linearizable') {
      await store.readFor(LEASE, this.scope({ signal: origin.options.signal }));
    }
    if (!this.context || !(await this.ownVersion())) {
      this.renewedAt = this.doubtSince ?? new Moment();
      this.fence = (await this.create()) ?? 0n;
    }
    if (!this.fence) {
      const message = 'the bucket was replaced by one that is not linearizable; no lease is held';
      throw new QuorateError('WRONG_BUCKET_TYPE', message, this.key);
    }
    if (this.isHalfOver()) await this.restart();
  }

  /** Writes the value again. Returns false if the key no longer holds it, or if `isHeld` turns false first. */
  async extend(isHeld: () => boolean): Promise<boolean> {
    const sentAt = new Moment();
    if (!(await this.replace(this.value, isHeld)) || !isHeld()) return false;
    this.renewedAt = sentAt;
    return true;
  }

  /**
   * Deletes the value, so that the next holder need not wait for its expiry. The result is that of the first attempt,
   * and false if the value was gone without this holder's doing. Further attempts follow in the background, until the
   * value has expired anyway.
   */
  async withdraw(): Promise<boolean> {
    const attempt = this.replace(undefined);
    if (!this.retrying) void this.retryDeletion(attempt);
    await attempt;
    return this.mayHaveDeleted;
  }

  read(): Promise<GetResponse> {
    return this.store.read(this.scope({}), { persistent: true });
  }

  private async retryDeletion(first: Promise<unknown>): Promise<void> {
    const began = performance.now();
    const needsRetry = (attempt: Promise<unknown>) =>
      attempt.then(
        () => this.doubtSince !== undefined && performance.now() - began < LATE_PUT_MILLIS,
        (error) => mayPass(error) && performance.now() - began < this.ttl + SKEW_MARGIN_MILLIS,
      );
    this.retrying = true;
    let attempt = first;
    for (let pause = FIRST_PAUSE_MILLIS; await needsRetry(attempt); pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      await sleep(pause, undefined, { ref: false });
      if (this.clientClosed) break;
      attempt = this.replace(undefined);
    }
    this.retrying = false;
  }

  private isHalfOver(): boolean {
    return this.renewedAt.ageMillis > this.ttl / 2;
  }

  /** Renews a lease that was granted late, and so may have another holder already. */
  private async restart(): Promise<void> {
    if ((await this.extend(() => true).catch(() => false)) && !this.isHalfOver()) return;
    const message = `taking the lease used over half of its ${this.ttl} ms; choose a longer ttl`;
    const error = new QuorateError('DEADLINE', message, this.key);
    error.outcomeUnknown = true;
    throw error;
  }

  /** Returns the version. A put with an unknown outcome may take effect late, so each later failure needs a read too. */
  private async create(): Promise<bigint | undefined> {
    let firstFailure: unknown;
    for (let tries = 1; ; tries++) {
      const sentAt = new Moment();
      try {
        return await this.write({ ifAbsent: true }, this.value, EMPTY);
      } catch (error) {
        if (outcomeUnknown(error)) this.doubtSince ??= sentAt;
        if (!this.doubtSince) throw error;
        firstFailure ??= error;
        const version = await this.ownVersion().catch(() => {
          throw firstFailure;
        });
        if (version) return version;
        if (!outcomeUnknown(error) || tries === MAX_TRIES || this.origin.options.signal?.aborted) throw error;
      }
    }
  }

  /** Writes the value again, or deletes it. Returns false if the key no longer holds it. */
  private replace(value: Uint8Array | undefined, isWanted = () => true): Promise<boolean> {
    return this.store.inLane(this.scope({}), value ? 'put' : 'delete', async () => {
      if (!this.context && this.doubtSince) await this.ownVersion();
      for (let tries = 1; this.context && isWanted(); tries++) {
        try {
          await this.write({ ifCurrent: true }, value, this.context);
          this.mayHaveDeleted ||= !value;
          return true;
        } catch (error) {
          this.mayHaveDeleted ||= !value && outcomeUnknown(error);
          if (!outcomeUnknown(error) && !refused(error, 'PRECONDITION_FAILED', 'CONTEXT_INVALID')) throw error;
          // A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who holds the lease.
          await this.ownVersion();
          if (this.context && tries === MAX_TRIES) throw error;
        }
      }
      return false;
    });
  }

  private async write(
    options: Options,
    value: Uint8Array | undefined,
    context: Uint8Array,
  ): Promise<bigint | undefined> {
    const scope = this.scope({ ...options, ttl: this.ttl + SKEW_MARGIN_MILLIS });
    const written = await this.store.write(scope, { value, context }, { persistent: true });
    this.context = value && written.context;
    return written.version;
  }

  /** Returns undefined unless the key holds this lease's value. */
  private async ownVersion(): Promise<bigint | undefined> {
    const { siblings, context } = await this.read();
    this.context = this.value.equals(siblings[0]?.value ?? EMPTY) ? context : undefined;
    return this.context && siblings[0]?.version;
  }

  /** Each request has a full timeout. */
  private scope(options: Options): Scope {
    return {
      ...this.origin,
      options,
      urgent: true,
      deadline: this.store.session.deadlineAfter(this.origin.options.timeout),
    };
  }
}
