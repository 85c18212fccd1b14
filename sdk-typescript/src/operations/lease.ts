// A lease is a random value with an expiry in a linearizable bucket. Its holder renews and deletes it by compare-and-set.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LEASE } from '../demands.js';
import { invalidRequest, outcomeUnknown, QuorateError, refused } from '../errors.js';
import type { Lease } from '../lease.js';
import type { Options } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';

const MAX_TRIES = 3;
const RENEWALS_PER_TTL = 3;
const MAX_POLL_MILLIS = 250;

export async function acquire(store: Store, scope: Scope, ttl: number, waitMillis: number): Promise<Lease> {
  if (ttl < 1000) throw invalidRequest(`a lease lasts at least 1000 ms, not ${ttl}; nothing was written`, scope.key);
  const giveUpAt = performance.now() + waitMillis;
  const { signal } = scope.options;
  if (store.session.ring.typeOf(scope.bucket) !== 'linearizable') await store.readFor(LEASE, scope);
  while (true) {
    try {
      return await new Claim(store, scope, ttl).take();
    } catch (error) {
      const passing = outcomeUnknown(error) || (error instanceof QuorateError && error.retryable);
      if (performance.now() >= giveUpAt || !(passing || refused(error, 'PRECONDITION_FAILED'))) throw error;
    }
    const pauseMillis = Math.min(Math.random() * MAX_POLL_MILLIS, giveUpAt - performance.now());
    await sleep(Math.max(pauseMillis, 1), undefined, { signal }).catch(() => {
      // The next try reports the abort.
    });
  }
}

class Claim implements Lease {
  fence = 0n;
  private readonly ending = new AbortController();
  readonly signal = this.ending.signal;
  private readonly value = Buffer.from(randomUUID());
  private context: Uint8Array = EMPTY;
  private endsAt = 0;
  private expiry: NodeJS.Timeout | undefined;

  constructor(
    private readonly store: Store,
    private readonly origin: Scope,
    private readonly ttl: number,
  ) {}

  get held(): boolean {
    return !this.signal.aborted && performance.now() < this.endsAt;
  }

  async take(): Promise<Lease> {
    const sentAt = performance.now();
    const fence = await this.create();
    if (!fence) {
      const message = 'the bucket was replaced by one that is not linearizable; no lease is held';
      throw new QuorateError('WRONG_BUCKET_TYPE', message, this.origin.key);
    }
    this.fence = fence;
    this.countFrom(this.isHalfOver(sentAt) ? await this.restart() : sentAt);
    void this.keep();
    return this;
  }

  async renew(): Promise<void> {
    const sentAt = performance.now();
    if (this.held && (await this.replace(this.value)) && this.held) return this.countFrom(sentAt);
    this.end();
    this.signal.throwIfAborted();
  }

  async release(): Promise<void> {
    this.end();
    await this.replace(undefined);
  }

  private isHalfOver(sentAt: number): boolean {
    return performance.now() - sentAt > this.ttl / 2;
  }

  /** Renews a lease that was granted late, and so may have another holder already. Returns its new start. */
  private async restart(): Promise<number> {
    const sentAt = performance.now();
    if ((await this.replace(this.value).catch(() => false)) && !this.isHalfOver(sentAt)) return sentAt;
    const message = `taking the lease used over half of its ${this.ttl} ms; choose a longer ttl`;
    const error = new QuorateError('DEADLINE', message, this.origin.key);
    error.outcomeUnknown = true;
    throw error;
  }

  private countFrom(sentAt: number): void {
    this.endsAt = sentAt + this.ttl;
    clearTimeout(this.expiry);
    this.expiry = setTimeout(() => this.end(), Math.max(this.endsAt - performance.now(), 1)).unref();
  }

  private end(): void {
    clearTimeout(this.expiry);
    const message = 'the lease has ended; stop the work that it protects';
    this.ending.abort(new QuorateError('PRECONDITION_FAILED', message, this.origin.key));
  }

  private async keep(): Promise<void> {
    while (this.held && !this.store.session.closed) {
      const dueAt = this.endsAt - this.ttl + this.ttl / RENEWALS_PER_TTL;
      try {
        await sleep(Math.max(dueAt - performance.now(), MAX_POLL_MILLIS), undefined, {
          signal: this.signal,
          ref: false,
        });
        await this.renew();
      } catch {
        // The renewal is tried again for as long as the lease lasts.
      }
    }
  }

  /** Returns the version. A put with an unknown outcome may take effect late, so each later failure needs a read too. */
  private async create(): Promise<bigint | undefined> {
    const { signal } = this.origin.options;
    let uncertainFailure: unknown;
    for (let tries = 1; ; tries++) {
      try {
        return await this.write({ ifAbsent: true, signal }, this.value);
      } catch (error) {
        if (!uncertainFailure && !outcomeUnknown(error)) throw error;
        uncertainFailure ??= error;
        const version = await this.ownVersion(signal).catch(() => {
          throw uncertainFailure;
        });
        if (version) return version;
        if (!outcomeUnknown(error) || tries === MAX_TRIES) throw error;
      }
    }
  }

  /** Writes the value again, or deletes it. Returns false if the key no longer holds it. */
  private replace(value: Uint8Array | undefined): Promise<boolean> {
    return this.store.inLane(this.scope({}), value ? 'put' : 'delete', async () => {
      for (let tries = 1; ; tries++) {
        try {
          await this.write({ ifCurrent: true }, value);
          return true;
        } catch (error) {
          if (!outcomeUnknown(error) && !refused(error, 'PRECONDITION_FAILED')) throw error;
          // A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who holds the lease.
          if (!(await this.ownVersion())) return false;
          if (tries === MAX_TRIES) throw error;
        }
      }
    });
  }

  private async write(options: Options, value: Uint8Array | undefined): Promise<bigint | undefined> {
    const scope = this.scope({ ...options, ttl: this.ttl });
    const { context, version } = await this.store.write(scope, { value, context: this.context }, { persistent: true });
    this.context = context;
    return version;
  }

  /** Returns undefined unless the key holds this lease's value. */
  private async ownVersion(signal?: AbortSignal): Promise<bigint | undefined> {
    const { siblings, context } = await this.store.read(this.scope({ signal }), { persistent: true });
    if (!this.value.equals(siblings[0]?.value ?? EMPTY)) return undefined;
    this.context = context;
    return siblings[0]?.version;
  }

  /** Each request has a full timeout. */
  private scope(options: Options): Scope {
    return { ...this.origin, options, deadline: this.store.session.deadlineAfter(this.origin.options.timeout) };
  }
}
