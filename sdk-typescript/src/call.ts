import { randomUUID } from 'node:crypto';
import type { RetryBudget } from './budget.js';
import type { Counters } from './counters.js';
import { interrupted, QuorateError } from './errors.js';
import {
  isCompareAndSet,
  isTransaction,
  isUnlimited,
  isWrite,
  keyCount,
  levelFor,
  numbered,
  OLDEST_LEVEL,
  payloadBytes,
  type Request,
  type Response,
  type ResponseTo,
  withRequestId,
} from './protocol.js';
import { isLate } from './order.js';
import {
  decide,
  type Failure,
  isUnreachable,
  isLocalRefusal,
  mayHaveApplied,
  pauseMillis,
  remedy,
  type Repetition,
  stopsOrStarts,
} from './retry.js';
import type { Ring } from './ring.js';
import { Route } from './route.js';
import type { Scope } from './scope.js';
import type { Attempt, Trouble } from './transport/attempt.js';
import type { Node } from './transport/node.js';
import { BYTES_PER_MILLI, Windows } from './windows.js';

/** An oversized message would end the stream, and with it all other calls to that node. */
const MAX_REQUEST_BYTES = 2 << 20;
/** A failed hedge that gets no budget asks again after this time, while the first attempt is open. */
const BUDGET_POLL_MILLIS = 100;
/** This release raises a cluster of any lower level to the oldest one that the SDK accepts. */
const OLDEST_RELEASE = '1.4.0';

/** What a call needs from its client. */
export interface CallHost {
  readonly ring: Ring;
  readonly closed: boolean;
  readonly budget: RetryBudget;
  readonly counters: Counters;
  /** Each call adds the size of its request here until it ends, unless that is small. */
  requestBytes: number;
  /** Each call that waits for its next attempt has a function here, which the client calls when it closes. */
  readonly pausedCalls: Set<() => void>;
  /** Waits for a topology that is fetched from now on, or is being fetched. */
  discover(scope: Scope): Promise<void>;
}

/** Allows a call more retries than a plain read or write gets. */
export interface RetryRules {
  /** The call goes on until its deadline, however often it fails. */
  readonly persistent?: boolean;
  /** Applying the write twice does no harm, so it is never pinned to one node. */
  readonly idempotent?: boolean;
  /** The write's context comes from a read of an absent key, so it names no version. */
  readonly createsKey?: boolean;
}

interface NodeAttempt extends Attempt {
  readonly node: Node;
}

/**
 * Sends one request until it succeeds or fails for good. It carries out the decisions of retry.ts. A hedged call has two
 * open attempts: the first success wins, and a failure is reported only when both have ended.
 */
export class Call<R extends Request> {
  attempts = 0;
  answeredBy: Node | undefined;
  private readonly route: Route;
  private readonly began = performance.now();
  private readonly bytes: number;
  /** The attempts whose results the call has not handled yet, oldest first. */
  private readonly open: NodeAttempt[] = [];
  private failures = 0;
  private lastFailure: QuorateError | undefined;
  private failedAfterSending = false;
  private redirected = false;
  private hedged = false;
  /** Whether the call has had its retry or hedge without budget. */
  private movedFree = false;
  private newest: NodeAttempt | undefined;
  /** Whether an attempt has failed for good, so that the call only waits to learn its outcome. */
  private concluded = false;
  /** Whether the write has gone on under a new request id. */
  private renewed = false;
  /** Whether the call has its answer or its time is up, so that it makes no further attempt. */
  private over = false;
  private cancelPause: (() => void) | undefined;
  private settle: ((response: Response | undefined) => void) | undefined;
  /** The number of attempts that may have been applied, and the failure of the first one. */
  private uncertainAttempts = 0;
  private uncertainFailure: QuorateError | undefined;
  /** When the earliest of those attempts was sent. */
  private doubtSince = Infinity;
  private lastNumber = 0;
  /** A failure that holds for all attempts of a transaction. */
  private refusal: QuorateError | undefined;
  private pinnedBoot: bigint | undefined;
  private windows: Windows | undefined;

  constructor(
    private readonly host: CallHost,
    private readonly scope: Scope,
    private request: R,
    private readonly rules: RetryRules = {},
  ) {
    this.route = new Route(scope);
    this.bytes = payloadBytes(request);
  }

  /** Whether no attempt has left the client so far. */
  get unsent(): boolean {
    return !this.failedAfterSending && this.open.every(({ boot }) => boot === undefined);
  }

  async run(first?: Node): Promise<ResponseTo<R>> {
    const { host, scope } = this;
    this.checkSize();
    // A client whose calls are all refused for the level would never hear of an upgrade, so it asks again.
    if (this.lacksLevel() || this.queriesNewBucket()) {
      await host.discover(scope).catch((error: QuorateError) => this.fail(error));
    }
    this.checkLevel();
    host.budget.earn();
    if (this.takesWindows()) this.windows = new Windows();

    const { signal } = scope.options;
    const abort = () => this.stop(() => interrupted(signal));
    const timer = setTimeout(() => this.stop(unanswered), Math.max(1, Math.ceil(scope.deadline - performance.now())));
    signal?.addEventListener('abort', abort);
    const countedBytes = this.bytes < BYTES_PER_MILLI ? 0 : this.bytes;
    host.requestBytes += countedBytes;
    const response = await new Promise<Response | undefined>((resolve) => {
      this.settle = resolve;
      this.proceed(first ?? this.route.choose(host.ring));
    });
    host.requestBytes -= countedBytes;
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);

    if (response) return response as ResponseTo<R>;
    const noNode = 'the client has no seeds, or no node in its datacenter';
    this.fail(this.lastFailure ?? new QuorateError('CONNECT_FAILED', noNode));
  }

  /** A bucket that the ring lacks may have the type latest or set. If it has another one, nodes ignore the window. */
  private takesWindows(): boolean {
    if (!isWrite(this.request) || this.request.kind === 'increment') return false;
    const type = this.host.ring.typeOf(this.scope.bucket);
    return type === undefined || type === 'set' || type === 'latest';
  }

  private checkSize(): void {
    if (this.bytes > MAX_REQUEST_BYTES && !isTransaction(this.request)) {
      this.fail(
        new QuorateError('VALUE_TOO_LARGE', `key and value have ${this.bytes} bytes; nodes take at most 1 MiB`),
      );
    }
  }

  /** The level is 0 until the first ring. */
  private lacksLevel(): boolean {
    return this.host.ring.level < levelFor(this.request);
  }

  /** If the ring shows no separator, the bucket was probably created since. */
  private queriesNewBucket(): boolean {
    return this.request.kind === 'query' && !this.host.ring.hasSeparator(this.scope.bucket);
  }

  private checkLevel(): void {
    if (!this.lacksLevel()) return;
    const { level } = this.host.ring;
    const features =
      this.request.kind === 'query_index' ? 'indexes' : 'ifValue, atLeast, atMost, keepTtl and whileHeld';
    const [need, release] =
      level < OLDEST_LEVEL
        ? [`this SDK needs level ${OLDEST_LEVEL}`, `Quorate ${OLDEST_RELEASE}`]
        : [`${features} need level ${levelFor(this.request)}`, `a release after ${OLDEST_RELEASE}`];
    const advice = `Install ${release} on all nodes, and run 'kvctl cluster upgrade'`;
    this.fail(
      new QuorateError('NOT_BUILT', `the cluster has level ${level}, and ${need}; nothing was sent. ${advice}`),
    );
  }

  /** Makes the next attempt. If there is none to make, the call fails as soon as no attempt is open. */
  private proceed(node: Node | undefined): void {
    const ends = this.over || this.host.closed || this.scope.options.signal?.aborted;
    if (node && !ends && !this.waitsFor(node)) this.send(node);
    else if (this.open.length > 0) return;
    else if (!ends && !this.uncertainFailure && this.isUnappliedRepetition(this.lastFailure)) this.renewRequestId();
    else this.settle?.(undefined);
  }

  /** Whether an attempt of a hedged write has written nothing, and its node only cannot tell what became of the other. */
  private isUnappliedRepetition(error: QuorateError | undefined): boolean {
    if (!this.hedged || this.renewed) return false;
    return error?.reason === 'OUTCOME_UNKNOWN' && error.details['only_earlier_attempts'] === 'true';
  }

  /** Only a first attempt gets a clear answer to its condition. No attempt may be open, or may have been applied. */
  private renewRequestId(): void {
    this.renewed = true;
    this.concluded = false;
    this.request = withRequestId(this.request, Buffer.from(randomUUID()));
    this.proceed(this.route.choose(this.host.ring));
  }

  private waitsFor(node: Node): boolean {
    return this.open.some((attempt) => attempt.node === node && !attempt.stranded);
  }

  private send(node: Node): void {
    const repetition = this.repetition();
    const attempt: NodeAttempt = {
      node,
      request: numbered(this.request, this.nextNumber()),
      bytes: this.bytes,
      keys: keyCount(this.request),
      bypassesLimit: this.scope.urgent === true || isUnlimited(this.request),
      limitNumber: 0,
      queue: undefined,
      older: undefined,
      newer: undefined,
      began: this.began,
      deadline: this.scope.deadline,
      pinnedBoot: this.pinnedBoot,
      boot: undefined,
      sentAt: Infinity,
      doubtSince: this.open.reduce((since, { sentAt }) => Math.min(since, sentAt), this.doubtSince),
      lag: undefined,
      needsProof: this.movedFree || repetition === 'applies-twice' || repetition === 'only-confirms',
      outlived: false,
      windows: this.windows,
      window: undefined,
      extraPatienceMillis: 0,
      overdueAfterMillis: Infinity,
      ended: false,
      waitingSince: 0,
      nextReviewAt: 0,
      stranded: false,
      end: (answer) => {
        if (attempt.lag && answer instanceof QuorateError && answer.reason === 'OVERLOADED') node.noteOverload();
        if (attempt.ended) return;
        const result = this.windows && attempt.window ? this.windows.judge(attempt.window, answer) : answer;
        release(attempt);
        // A node that reports a failure may be closing its connection, and must finish that before it gets a retry.
        if (result instanceof QuorateError) queueMicrotask(() => this.failed(attempt, result));
        else this.succeeded(node, result);
      },
      review: (waitedMillis, trouble) => this.review(attempt, waitedMillis - attempt.extraPatienceMillis, trouble),
    };
    this.route.markTried(node);
    this.attempts++;
    this.open.push(attempt);
    this.newest = attempt;
    node.send(attempt);
  }

  /**
   * Owners that a repetition has asked take no lower number any more, and cannot tell equal ones apart. So after a hedge,
   * the numbers rise even if attempts were refused. That of a linearizable write only counts the attempts in doubt.
   */
  private nextNumber(): number {
    const rises = this.hedged && this.host.ring.typeOf(this.scope.bucket) !== 'linearizable';
    this.lastNumber = Math.max(this.uncertainAttempts + this.open.length, rises ? this.lastNumber : 0) + 1;
    return this.lastNumber;
  }

  private succeeded(node: Node, response: Response): void {
    this.over = true;
    this.answeredBy = node;
    this.cancelPause?.();
    for (const attempt of this.open) release(attempt);
    this.settle?.(response);
  }

  /** Ends the call because of its deadline or its signal. */
  private stop(errorAt: (node: Node) => QuorateError): void {
    this.over = true;
    this.cancelPause?.();
    for (const attempt of this.open) attempt.end(errorAt(attempt.node));
    this.proceed(undefined);
  }

  private failed(attempt: NodeAttempt, error: QuorateError): void {
    const isNewest = attempt === this.open.at(-1) && !this.cancelPause;
    this.open.splice(this.open.indexOf(attempt), 1);
    const failure = this.recordFailure(attempt, error);
    if (this.endsTransaction(error)) return this.refused(error);
    // A hedge that fails is retried like any attempt, because the first one may never get an answer.
    if (this.over) this.proceed(undefined);
    else if (isNewest) this.retry(attempt.node, failure, this.windows?.missed(error) ?? false);
  }

  /** Whether the failure holds for all attempts of a transaction: none has written or will write. */
  private endsTransaction({ reason, details }: QuorateError): boolean {
    if (this.request.kind !== 'transact_write') return false;
    return reason === 'PRECONDITION_FAILED' || (reason === 'REQUEST_INVALID' && 'action' in details);
  }

  private refused(error: QuorateError): void {
    this.over = true;
    this.refusal = error;
    this.cancelPause?.();
    for (const attempt of this.open) release(attempt);
    this.settle?.(undefined);
  }

  /** Turns to a better node if there is one, and the rules allow it. */
  private review(attempt: NodeAttempt, waitedMillis: number, trouble: Trouble): void {
    const { host, route } = this;
    if (attempt.node.inDoubt) this.checkConnections(attempt.node);
    const silent = attempt.lag?.silent ?? false;
    const action = remedy({
      sent: attempt.boot !== undefined,
      waitedMillis,
      repetition: this.repetition(),
      pinned: this.pinnedBoot !== undefined,
      hedged: this.hedged,
      hasWindow: attempt.window !== undefined,
      replaceable: attempt === this.newest && !this.concluded,
      hasBudget: host.budget.available || silent,
    });
    if (action === 'wait') return;

    const better = this.alternativeTo(attempt, trouble);
    if (!better || attempt.ended || this.waitsFor(better)) return;
    if (action === 'move') {
      release(attempt);
      this.open.splice(this.open.indexOf(attempt), 1);
      route.unmarkTried(attempt.node);
      this.attempts--;
      return this.send(better);
    }
    const free = silent && this.mayMoveFree(better);
    if (better.inDoubt || !(free || host.budget.available)) return;
    // An open attempt at that node is on a connection that has been replaced.
    const untried = !route.hasTried(better) || this.open.some(({ node }) => node === better);
    if (action === 'replace') {
      // A node whose success came too late can serve a write with a window again.
      if (!untried && !attempt.window) return;
      release(attempt);
      this.open.splice(this.open.indexOf(attempt), 1);
      this.recordFailure(attempt, unanswered(attempt.node));
      this.countRetry({ free });
      this.send(better);
    } else if (untried) {
      this.hedged = true;
      this.countRetry({ free });
      this.send(better);
    }
  }

  /** Opens new connections if neither this node nor an owner answers. */
  private checkConnections(own: Node): void {
    const nodes = [own, ...this.probeOwners()];
    if (!own.responsive && nodes.every((node) => node.unheard)) for (const node of nodes) node.redial();
  }

  /** Pings the owners to which the call may go, so that it need not try each connection in turn. Returns them. */
  private probeOwners(): Node[] {
    const owners = this.pinnedBoot === undefined ? this.route.servers(this.host.ring) : [];
    for (const node of owners) node.probe();
    return owners;
  }

  /**
   * Once, a call may leave a silent or lost connection without budget. A batch has more calls than the budget has
   * retries, and a silent node does no work that they could double.
   */
  private mayMoveFree(target: Node | undefined): boolean {
    return !this.movedFree && target !== undefined && target.takesFreeMoves;
  }

  private alternativeTo(attempt: NodeAttempt, { mayLeave, overdue }: Trouble): Node | undefined {
    const { node, stranded } = attempt;
    const { ring } = this.host;
    // The same address has a new connection, which a load balancer may have led to a healthy node.
    if (mayLeave && stranded && !node.ailing) return node;
    const better = mayLeave ? this.route.betterThan(node, ring) : undefined;
    if (better && this.hasWaitedEnough(attempt, better)) return better;
    // The event loop of the key may hang, or a replica that another coordinator would not choose.
    return overdue && !this.hedged ? this.route.choose(ring) : undefined;
  }

  /**
   * Connections take turns on a full line. So for a sent attempt, a short silence counts only beside a node that
   * answers promptly, and only if the call is hedged at once.
   */
  private hasWaitedEnough({ lag, boot }: NodeAttempt, better: Node): boolean {
    if (boot === undefined || !lag || lag.silent || lag.share === 0) return true;
    return this.repetition() === 'harmless' && better.knowsLag() && isLate(lag.silenceMillis, better.lagMillis);
  }

  private repetition(): Repetition {
    if (!isWrite(this.request)) return 'harmless';
    if (this.host.ring.typeOf(this.scope.bucket) === 'linearizable') {
      return isCompareAndSet(this.request) && !this.rules.createsKey ? 'harmless' : 'only-confirms';
    }
    return this.mayRepeatAnywhere() ? 'may-undo' : 'applies-twice';
  }

  /** A second write does no harm to a latest value or a set, and a linearizable write is never applied twice. */
  private mayRepeatAnywhere(): boolean {
    const type = this.host.ring.typeOf(this.scope.bucket);
    return this.rules.idempotent === true || type === 'latest' || type === 'set' || type === 'linearizable';
  }

  private recordFailure({ node, boot, sentAt }: NodeAttempt, error: QuorateError): Failure {
    const failure = { reason: error.reason, sent: boot !== undefined, retryAfterMillis: error.retryAfter };
    this.failedAfterSending ||= failure.sent;
    this.concluded ||= !error.retryable;
    const unapplied = this.isUnappliedRepetition(error);
    if (!unapplied || this.lastFailure?.reason !== 'PRECONDITION_FAILED') this.lastFailure = error;
    if ((isWrite(this.request) || this.request.kind === 'transact_write') && mayHaveApplied(failure) && !unapplied) {
      this.uncertainAttempts++;
      this.doubtSince = Math.min(this.doubtSince, sentAt);
      this.uncertainFailure ??= error;
      if (isWrite(this.request) && !this.mayRepeatAnywhere()) this.pinnedBoot = boot;
    }
    // A linearizable retry is refused only if the first attempt was. With more attempts, another may have been applied.
    // After a hedge, either attempt may have been refused because the other one was applied.
    const linearizable = this.host.ring.typeOf(this.scope.bucket) === 'linearizable';
    if (linearizable && error.reason === 'PRECONDITION_FAILED' && this.uncertainAttempts === 1 && !this.hedged) {
      this.uncertainFailure = undefined;
    }
    if (stopsOrStarts(error.reason)) this.route.markNotServing(node);
    if (isUnreachable(failure)) this.route.exclude(node);
    return failure;
  }

  /** Returns whether the call has a node to go to without a pause: each owner once, and else one other node. */
  private mayRedirect(): boolean {
    const { ring } = this.host;
    const next = this.route.choose(ring);
    if (!next || this.route.hasTried(next)) return false;
    return !this.redirected || this.route.owners(ring).includes(next);
  }

  private retry(failed: Node, failure: Failure, missedWindow: boolean): void {
    const { host, route } = this;
    const pinned = this.pinnedBoot !== undefined;
    const redirect = !pinned && isLocalRefusal(failure.reason) && this.mayRedirect();
    this.redirected ||= redirect;
    const lost = failure.reason === 'CONNECTION_LOST';
    if (lost) this.probeOwners();
    const leaves = lost || this.open.some(({ lag }) => lag?.silent);
    const free = leaves && this.mayMoveFree(pinned ? failed : route.choose(host.ring));
    const situation = {
      pinned,
      persistent: this.rules.persistent ?? false,
      earlierFailures: this.failures,
      millisLeft: this.scope.deadline - performance.now(),
      hasBudget: free || host.budget.allowsRetryAfter(failure),
    };
    const decision = decide(situation, { ...failure, redirect: redirect || (missedWindow && !pinned) });
    if (decision.next === 'fail') {
      if (decision.budgetExhausted && this.open.length > 0 && !host.closed) {
        return this.pause(BUDGET_POLL_MILLIS, () => this.retry(failed, failure, missedWindow));
      }
      if (decision.budgetExhausted) host.counters.retriesRefused++;
      return this.proceed(undefined);
    }
    if (decision.costsBudget) {
      this.failures++;
      this.countRetry({ free });
    }
    const excessMillis = this.windows && this.newest?.window ? this.windows.excessMillis : 0;
    const { millisLeft } = situation;
    this.pause(pauseMillis(decision.delayMillis, { draw: Math.random(), excessMillis, millisLeft }), () => {
      switch (decision.next) {
        case 'any-node':
          return this.proceed(route.choose(host.ring));
        case 'same-boot':
          // A node that does not own the key forwards the write, and may choose another coordinator this time.
          return this.proceed(route.owners(host.ring).includes(failed) ? failed : undefined);
      }
    });
  }

  private countRetry({ free }: { free: boolean }): void {
    this.host.counters.retries++;
    if (!free) return this.host.budget.spend();
    this.host.counters.freeMoves++;
    this.movedFree = true;
  }

  private pause(millis: number, then: () => void): void {
    const { closed, pausedCalls } = this.host;
    if (millis === 0 || closed) return then();
    const resume = () => {
      this.cancelPause?.();
      then();
    };
    const timer = setTimeout(resume, millis);
    pausedCalls.add(resume);
    this.cancelPause = () => {
      clearTimeout(timer);
      pausedCalls.delete(resume);
      this.cancelPause = undefined;
    };
  }

  private fail(last: QuorateError): never {
    const { signal } = this.scope.options;
    let error = this.refusal ?? this.uncertainFailure ?? last;
    if (this.host.closed) error = new QuorateError('CLIENT_CLOSED', 'the client is closed');
    else if (signal?.aborted) error = interrupted(signal);

    error.key = this.scope.key;
    error.outcomeUnknown = !this.refusal && this.uncertainFailure !== undefined;
    if (error.outcomeUnknown) error.message += '; the write may have been applied';
    throw this.scope.explain?.(error) ?? error;
  }
}

function release(attempt: NodeAttempt): void {
  attempt.ended = true;
  attempt.node.release(attempt);
}

function unanswered({ address }: Node): QuorateError {
  return new QuorateError('DEADLINE', `${address} has not answered in time`);
}
