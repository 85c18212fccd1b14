import { randomUUID } from 'node:crypto';
import { Call, type RetryRules } from './call.js';
import { ADDS, REMOVALS, type SharedWriter, type Unreported } from './combinations.js';
import { type Demand, wrongType } from './demands.js';
import { invalidRequest, QuorateError } from './errors.js';
import { expiryOfPut, lifetime, refuseTouch } from './expiry.js';
import type {
  GetRequest,
  GetResponse,
  QueryIndexRequest,
  QueryRequest,
  QueryResponse,
  ReadOptions,
  ScanResponse,
  WriteOptions,
} from './generated/quorate/kv/v1/kv_service.js';
import { Consistency, Mode, Report, type Sibling } from './generated/quorate/kv/v1/types.js';
import type { Combination } from './group.js';
import { notify } from './listener.js';
import type { ScanOptions } from './options.js';
import {
  EMPTY,
  type KeyRequest,
  type ReportedRequest,
  type ResponseTo,
  toMillis,
  type WriteRequest,
} from './protocol.js';
import type { IncrementResult, WriteResult } from './results.js';
import type { BucketType } from './ring.js';
import type { Scope } from './scope.js';
import type { Session } from './session.js';

const CONSISTENCIES = {
  one: Consistency.ONE,
  quorum: Consistency.QUORUM,
  all: Consistency.ALL,
  local_quorum: Consistency.LOCAL_QUORUM,
};
const MODES = { strict: Mode.STRICT, sloppy: Mode.SLOPPY };

/** A put, or a delete if it has no value. */
export interface Write {
  readonly value?: Uint8Array;
  readonly context: Uint8Array;
  /** Whether the client remembered the context from its own last write, rather than getting it from the program. */
  readonly carried?: boolean;
  /** The values that were read before, from which `keepTtl` takes the expiry. */
  readonly replaced?: readonly Sibling[];
  /** What the delete of a set, map or counter leaves for the merge with concurrent updates. */
  readonly tombstoneValue?: Uint8Array;
}

/** Reads and writes bytes. It turns options into requests, and knows nothing of codecs. */
export class Store implements SharedWriter {
  /** @param quorums With "strict-majority", every request needs at least a majority of the key's owners. */
  constructor(
    readonly session: Session,
    private readonly quorums: 'as-requested' | 'strict-majority',
  ) {}

  read(scope: Scope, rules?: RetryRules): Promise<GetResponse> {
    return this.send(scope, this.getRequest(scope), rules);
  }

  /** Reads a key, and rejects with WRONG_BUCKET_TYPE unless the bucket meets the demand. */
  async readFor(demand: Demand, scope: Scope, rules?: RetryRules): Promise<{ seen: GetResponse; type: BucketType }> {
    const { session } = this;
    const call = new Call(session, scope, this.getRequest(scope), rules);
    const seen = await this.run(scope, 'get', call);
    const known = session.ring.typeOf(scope.bucket);
    if (!known || !demand.types.includes(known)) {
      // The bucket may be newer than the client's ring. The node that has answered knows it.
      await session.fetchRing(scope.deadline, scope.options.signal, call.answeredBy);
    }
    const type = session.ring.typeOf(scope.bucket) ?? 'siblings';
    if (!demand.types.includes(type)) throw wrongType(scope, type, demand);
    return { seen, type };
  }

  /** Increments commute and carry no context, so they need no lane. */
  async increment(scope: Scope, amount: bigint): Promise<IncrementResult<bigint>> {
    const { ensureTtl: ensureExpiry = false } = scope.options;
    const message = {
      bucket: scope.bucket,
      key: scope.keyBytes,
      amount,
      ensureExpiry,
      options: this.mutationOptions(scope),
    };
    const { value = 0n, expireTime, time } = await this.send(scope, { kind: 'increment', message });
    if (!expireTime || !time) return { value };
    const expiresIn = Math.max(0, toMillis(expireTime) - toMillis(time));
    return { value, expiresAt: new Date(toMillis(expireTime)), expiresIn };
  }

  async updateSet(
    scope: Scope,
    { add = [], remove = [] }: { add: Uint8Array[]; remove?: never } | { add?: never; remove: Uint8Array[] },
  ): Promise<void> {
    const { bucket, keyBytes: key } = scope;
    const message = { bucket, key, add, remove, addExpireTimes: [], options: this.mutationOptions(scope) };
    if (add.length + remove.length === 0) return;
    const runAlone = () => this.send(scope, { kind: 'update_set', message });
    if (scope.options.ifAbsent || scope.options.ifCurrent) {
      await this.inLane(scope, 'update_set', runAlone);
    } else {
      const [combination, items] = remove.length > 0 ? [REMOVALS, remove] : [ADDS, add];
      await this.inLaneCombined(scope, 'update_set', combination, { store: this, items }, runAlone);
    }
  }

  sharedChange(scope: Scope, kind: 'add' | 'remove', items: Uint8Array[]): Unreported<unknown> {
    const { bucket, keyBytes: key } = scope;
    const [add, remove] = kind === 'add' ? [items, []] : [[], items];
    const message = { bucket, key, add, remove, addExpireTimes: [], options: this.mutationOptions(scope) };
    const call = new Call(this.session, scope, { kind: 'update_set', message });
    return { call, result: call.run() };
  }

  async write(scope: Scope, write: Write, rules?: RetryRules): Promise<WriteResult> {
    return this.remember(scope, await this.send(scope, this.writeRequest(scope, write), rules));
  }

  /** Each linearizable put needs a version of its own, and a node may refuse the value of a counter or a set. */
  contextBeforePuts(scope: Scope): Uint8Array | undefined {
    const type = this.session.ring.typeOf(scope.bucket);
    if (type !== 'siblings' && type !== 'latest') return undefined;
    const context = this.session.contexts.get(scope);
    return context?.length ? context : undefined;
  }

  sharedPut(scope: Scope, value: Uint8Array, context: Uint8Array): Unreported<WriteResult> {
    const call = new Call(this.session, scope, this.writeRequest(scope, { value, context, carried: true }));
    return { call, result: call.run().then((response) => this.remember(scope, response)) };
  }

  /** With `newRing`, it also fetches the ring from the node which sent the page. */
  async scanPage(scope: Scope, pageToken: Uint8Array, newRing?: 'required' | 'wanted'): Promise<ScanResponse> {
    const { keysOnly = false, pageSize = 0, signal }: ScanOptions = scope.options;
    const message = {
      bucket: scope.bucket,
      prefix: scope.keyBytes,
      options: this.quorum(scope),
      pageToken,
      pageSize,
      keysOnly,
      latestOnly: false,
      allBuckets: false,
      knowsGroups: true,
      firstHash: EMPTY,
      lastHash: EMPTY,
    };
    const call = new Call(this.session, scope, { kind: 'scan', message });
    const page = await call.run();
    if (newRing === 'wanted') await this.session.learnBucket(scope, call.answeredBy);
    if (newRing === 'required') await this.session.fetchRing(scope.deadline, signal, call.answeredBy);
    return page;
  }

  /** Returns the separator of the bucket, or rejects with BUCKET_NOT_FOUND or WRONG_BUCKET_TYPE. */
  async separator(scope: Scope): Promise<number> {
    const { session } = this;
    const { bucket, key } = scope;
    await session.findSeparator(scope);
    const known = session.ring.bucket(bucket);
    const separator = known?.separator[0];
    if (separator !== undefined) return separator;
    const problem = known
      ? 'has no separator, so it has no partition keys'
      : 'does not exist, or this user has no right in it';
    const advice = "nothing was sent; create a bucket with 'kvctl bucket create NAME --separator /'";
    const error = new QuorateError(
      known ? 'WRONG_BUCKET_TYPE' : 'BUCKET_NOT_FOUND',
      `bucket ${bucket} ${problem}; ${advice}`,
      key,
    );
    error.details = { bucket };
    throw error;
  }

  /** The prefix takes the place of a key, so the page comes from an owner of its group. */
  queryPage(scope: Scope, page: Omit<QueryRequest, 'bucket' | 'prefix' | 'options'>): Promise<QueryResponse> {
    const message = { ...page, bucket: scope.bucket, prefix: scope.keyBytes, options: this.quorum(scope) };
    return this.send(scope, { kind: 'query', message });
  }

  /** Gives the page the form of any query's, with the token as the place to resume after. */
  async indexPage(scope: Scope, page: Omit<QueryIndexRequest, 'bucket'>): Promise<QueryResponse> {
    const message = { ...page, bucket: scope.bucket };
    const { entries, nextPageToken, count } = await this.send(scope, { kind: 'query_index', message });
    return { entries, resumeAfter: nextPageToken, count };
  }

  /** Runs work in the key's lane. If its turn never comes, the listener hears of that as the given operation. */
  async inLane<T>(scope: Scope, operation: KeyRequest['kind'], work: () => Promise<T>): Promise<T> {
    const began = performance.now();
    let started = false;
    try {
      return await this.session.lanes.run(scope, () => {
        started = true;
        return work();
      });
    } catch (error) {
      if (!started) this.report(scope, operation, { began, attempts: 0, error: error as QuorateError });
      throw error;
    }
  }

  /** Does what {@link inLane} does, for a write that may share a request. The listener hears of it once in any case. */
  inLaneCombined<P, R>(
    scope: Scope,
    operation: KeyRequest['kind'],
    combination: Combination<P, R>,
    part: P,
    runAlone: () => Promise<R>,
  ): Promise<R> {
    const began = performance.now();
    const report = (attempts: number, error?: QuorateError) =>
      this.report(scope, operation, { began, attempts, error });
    return this.session.lanes.runCombined(combination, { scope, part, runAlone, report });
  }

  private remember(scope: Scope, response: ResponseTo<WriteRequest>): WriteResult {
    this.session.contexts.set(scope, response.context);
    return resultOf(response);
  }

  private getRequest(scope: Scope): { kind: 'get'; message: GetRequest } {
    const touch = lifetime('touch', scope.options.touch, scope.key);
    return { kind: 'get', message: { bucket: scope.bucket, key: scope.keyBytes, options: this.quorum(scope), touch } };
  }

  private writeRequest(scope: Scope, write: Write): WriteRequest {
    const { value, context, carried = false, replaced = [], tombstoneValue = EMPTY } = write;
    const { bucket, keyBytes: key } = scope;
    const options = this.writeOptions(scope);
    options.carried = carried;
    if (!value) return { kind: 'delete', message: { bucket, key, context, options, tombstoneValue } };
    Object.assign(options, expiryOfPut(scope, replaced));
    return { kind: 'put', message: { bucket, key, value, context, options } };
  }

  private mutationOptions(scope: Scope): WriteOptions {
    refuseTouch(scope);
    if (scope.options.context || scope.options.keepTtl) {
      const message = 'increment, add and remove take neither context nor keepTtl; nothing was written; omit them';
      throw invalidRequest(message, scope.key);
    }
    return { ...this.writeOptions(scope), expireAfter: lifetime('ttl', scope.options.ttl, scope.key) };
  }

  private writeOptions(scope: Scope): WriteOptions {
    const { consistency, mode } = this.quorum(scope);
    return {
      consistency,
      mode,
      w: scope.options.w,
      ifAbsent: scope.options.ifAbsent ?? false,
      ifCurrent: scope.options.ifCurrent ?? false,
      carried: false,
      requestId: Buffer.from(randomUUID()),
      attempt: 1,
      callAgeMillis: 0,
      backfill: false,
      ifAbsentSince: 0n,
      allowOversize: false,
      returnSiblings: false,
    };
  }

  private quorum({ key, options: { consistency, r, w, mode } }: Scope): ReadOptions {
    if (this.quorums === 'as-requested') {
      return {
        consistency: consistency ? CONSISTENCIES[consistency] : Consistency.UNSPECIFIED,
        mode: mode ? MODES[mode] : Mode.UNSPECIFIED,
        r,
        blockingRepair: false,
      };
    }
    if (r !== undefined || w !== undefined || mode === 'sloppy') {
      throw invalidRequest('a counter needs strict majorities; nothing was sent; omit r, w and mode', key);
    }
    const majority = !consistency || consistency === 'one' ? 'quorum' : consistency;
    return { consistency: CONSISTENCIES[majority], mode: Mode.STRICT, blockingRepair: false };
  }

  send<R extends ReportedRequest>(scope: Scope, request: R, rules?: RetryRules): Promise<ResponseTo<R>> {
    return this.run(scope, request.kind, new Call(this.session, scope, request, rules));
  }

  private run<R extends ReportedRequest>(scope: Scope, operation: R['kind'], call: Call<R>): Promise<ResponseTo<R>> {
    if (!this.session.settings.listener) return call.run();

    const began = performance.now();
    return call.run().then(
      (response) => {
        this.report(scope, operation, { began, attempts: call.attempts });
        return response;
      },
      (error: QuorateError) => {
        this.report(scope, operation, { began, attempts: call.attempts, error });
        throw error;
      },
    );
  }

  private report(
    { bucket, key, keyBytes }: Scope,
    kind: ReportedRequest['kind'],
    { began, attempts, error }: { began: number; attempts: number; error?: QuorateError },
  ): void {
    const { listener } = this.session.settings;
    if (!listener) return;
    const duration = performance.now() - began;
    const startTime = Date.now() - duration;
    const operation = kind === 'query_index' ? 'query' : kind;
    notify(listener, { operation, bucket, key, keyBytes: Buffer.from(keyBytes), startTime, duration, attempts, error });
  }
}

export function resultOf(response: Pick<GetResponse, 'context' | 'report'> & { version?: bigint }): WriteResult {
  const { context, report = Report.decode(EMPTY), version } = response;
  return version ? { context, report, version } : { context, report };
}
