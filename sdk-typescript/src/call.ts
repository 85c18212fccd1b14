import { setTimeout as sleep } from 'node:timers/promises';
import type { RetryBudget } from './budget.js';
import type { Counters } from './counters.js';
import { interrupted, QuorateError } from './errors.js';
import {
  isMutation,
  isWrite,
  numbered,
  payloadBytes,
  type Request,
  type Response,
  type ResponseTo,
} from './protocol.js';
import { decide, type Failure, isUnreachable, mayHaveApplied, shouldLeave } from './retry.js';
import type { Ring } from './ring.js';
import { Route } from './route.js';
import type { Scope } from './scope.js';
import type { Attempt } from './transport/attempt.js';
import type { Node } from './transport/node.js';

/** After this time without an answer, a call considers another node. */
const PATIENCE_MILLIS = 500;
/** An oversized message would end the stream, and with it all other calls to that node. */
const MAX_REQUEST_BYTES = 2 << 20;
const TYPES_LEVEL = 6;
const CHANGES_LEVEL = 7;

/** What a call needs from its client. */
export interface CallHost {
  readonly ring: Ring;
  readonly closed: boolean;
  readonly budget: RetryBudget;
  readonly counters: Counters;
  /** Waits for a topology that is fetched from now on, or is being fetched. */
  discover(scope: Scope): Promise<void>;
}

/** Allows a call more retries than a plain read or write gets. */
export interface RetryRules {
  /** The call goes on until its deadline, however often it fails. */
  readonly persistent?: boolean;
  /** Applying the write twice does no harm, so it is never pinned to one node. */
  readonly idempotent?: boolean;
  /** Returns whether the update that makes this write can safely begin again. */
  readonly restartable?: () => boolean;
  /** Is called before the call fails in order that its update begins again. */
  readonly onRestart?: () => void;
}

interface Outcome {
  readonly result: Response | QuorateError;
  /** The boot of the node, if the request was sent. */
  readonly boot: bigint | undefined;
}

/** Sends one request until it succeeds or fails for good. It carries out the decisions of retry.ts. */
export class Call<R extends Request> {
  attempts = 0;
  answeredBy: Node | undefined;
  private readonly route: Route;
  private failures = 0;
  private redirected = false;
  /** The number of attempts that may have been applied, and the failure of the first one. */
  private uncertainAttempts = 0;
  private uncertainFailure: QuorateError | undefined;
  private pinnedBoot: bigint | undefined;

  constructor(
    private readonly host: CallHost,
    private readonly scope: Scope,
    private readonly request: R,
    private readonly rules: RetryRules = {},
  ) {
    this.route = new Route(scope, request.kind === 'get');
  }

  async run(first?: Node): Promise<ResponseTo<R>> {
    const { host, scope } = this;
    this.checkSize();
    // A client whose calls are all refused for the level would never hear of an upgrade, so it asks again.
    if ((!host.ring.epoch && this.request.kind !== 'topology') || this.lacksTypes() || this.lacksChanges()) {
      await host.discover(scope).catch((error: QuorateError) => this.fail(error));
    }
    this.checkLevel();
    host.budget.earn();

    let error: QuorateError | undefined;
    let node = first ?? this.route.choose(host.ring);
    while (node && !host.closed && !scope.options.signal?.aborted) {
      const { result, boot } = await this.attempt(node);
      if (!(result instanceof QuorateError)) {
        this.answeredBy = node;
        return result as ResponseTo<R>;
      }
      error = result;
      node = await this.nextNode(node, this.recordFailure(node, error, boot));
    }
    this.fail(error ?? new QuorateError('CONNECT_FAILED', 'the client has no seeds, or no node in its datacenter'));
  }

  private checkSize(): void {
    const size = payloadBytes(this.request);
    if (size > MAX_REQUEST_BYTES) {
      this.fail(new QuorateError('VALUE_TOO_LARGE', `key and value have ${size} bytes; nodes take at most 1 MiB`));
    }
  }

  private lacksTypes(): boolean {
    return isMutation(this.request) && this.host.ring.level < TYPES_LEVEL;
  }

  private lacksChanges(): boolean {
    return this.request.kind === 'changes' && this.host.ring.level < CHANGES_LEVEL;
  }

  /** Refuses the calls and options that older nodes do not know. */
  private checkLevel(): void {
    const { options } = this.scope;
    if (this.lacksTypes()) {
      const message = `bucket types need cluster level ${TYPES_LEVEL}; run 'kvctl cluster upgrade'`;
      this.fail(new QuorateError('NOT_BUILT', message));
    }
    if (this.lacksChanges()) {
      const message = `watches need cluster level ${CHANGES_LEVEL}; run 'kvctl cluster upgrade'`;
      this.fail(new QuorateError('NOT_BUILT', message));
    }
    if (this.host.ring.level < 3 && (options.ttl || options.touch || options.ifCurrent)) {
      const message = "ttl, touch and ifCurrent need cluster level 3; run 'kvctl cluster upgrade'";
      this.fail(new QuorateError('NOT_BUILT', message));
    }
  }

  /** Waits until the node answers, the deadline passes, the signal aborts, or another node looks more promising. */
  private attempt(node: Node): Promise<Outcome> {
    const { deadline } = this.scope;
    const { signal } = this.scope.options;
    const began = performance.now();
    const timed = this.request.kind === 'get' && node.pace.startTiming(began);
    const patienceMillis = Math.min(PATIENCE_MILLIS, (deadline - began) / 2);
    this.route.markTried(node);
    this.attempts++;

    return new Promise((resolve) => {
      let timer: NodeJS.Timeout;
      const abort = () => attempt.end(interrupted(signal));
      const attempt: Attempt = {
        request: numbered(this.request, this.uncertainAttempts + 1),
        deadline,
        pinnedBoot: this.pinnedBoot,
        boot: undefined,
        ended: false,
        end(result) {
          clearTimeout(timer);
          signal?.removeEventListener('abort', abort);
          if (timed && !attempt.ended) {
            // A failure counts as slow. Otherwise a node that refuses at once would attract all reads.
            const leastMillis = result instanceof QuorateError ? PATIENCE_MILLIS : 0;
            node.pace.measured(Math.max(leastMillis, performance.now() - began));
          }
          attempt.ended = true;
          resolve({ result, boot: attempt.boot });
        },
      };
      const watch = () => {
        const messagesBefore = node.messagesReceived;
        const waitMillis = Math.max(1, Math.ceil(Math.min(patienceMillis, deadline - performance.now())));
        timer = setTimeout(() => {
          if (performance.now() >= deadline || this.leaves(node, attempt, messagesBefore)) {
            attempt.end(new QuorateError('DEADLINE', `${node.address} has not answered in time`));
          } else {
            watch();
          }
        }, waitMillis);
      };
      signal?.addEventListener('abort', abort);
      watch();
      node.send(attempt);
    });
  }

  private leaves(node: Node, attempt: Attempt, messagesBefore: number): boolean {
    if (node.messagesReceived === messagesBefore) node.avoid();
    const other = this.route.choose(this.host.ring);
    const mayBeApplied = attempt.boot !== undefined && isWrite(this.request);
    // Another owner may be unable to tell the outcome of a linearizable write, so that
    // waits for a node that is only busy.
    if (mayBeApplied && !node.troubled && this.host.ring.typeOf(this.scope.bucket) === 'linearizable') return false;
    const wait = {
      pinned: this.pinnedBoot !== undefined,
      hasBudget: this.host.budget.available,
      repeatable: !mayBeApplied || this.mayRepeatAnywhere(),
      troubled: node.troubled,
      alternative: other && { troubled: other.troubled, tried: this.route.hasTried(other) },
    };
    // The test for a restart runs the program's function, so it is made only if the decision depends on it.
    return shouldLeave(wait) || (shouldLeave({ ...wait, repeatable: true }) && this.isRestartable());
  }

  /** A second write does no harm to a latest value or a set, and a linearizable write is never applied twice. */
  private mayRepeatAnywhere(): boolean {
    const type = this.host.ring.typeOf(this.scope.bucket);
    return this.rules.idempotent === true || type === 'latest' || type === 'set' || type === 'linearizable';
  }

  private isRestartable(): boolean {
    return this.rules.restartable?.() ?? false;
  }

  private recordFailure(node: Node, error: QuorateError, boot: bigint | undefined): Failure {
    const failure = {
      reason: error.reason,
      sent: boot !== undefined,
      retryAfterMillis: error.retryAfter,
      redirect: false,
    };
    if (isWrite(this.request) && mayHaveApplied(failure)) {
      this.uncertainAttempts++;
      this.uncertainFailure ??= error;
      if (!this.mayRepeatAnywhere()) this.pinnedBoot = boot;
    }
    // A linearizable retry is refused only if the first attempt was. With more attempts, another may have been applied.
    const linearizable = this.host.ring.typeOf(this.scope.bucket) === 'linearizable';
    if (linearizable && error.reason === 'PRECONDITION_FAILED' && this.uncertainAttempts === 1) {
      this.uncertainFailure = undefined;
    }
    if (error.reason === 'NODE_STARTING' || error.reason === 'NODE_DRAINING') {
      node.avoid();
      failure.redirect = !this.redirected && this.uncertainAttempts === 0;
      this.redirected = true;
    }
    // The last answers of the node must not bring the calls back.
    if (error.reason === 'NODE_DRAINING') node.pace.beginRamp(performance.now());
    if (isUnreachable(failure)) this.route.exclude(node);
    return failure;
  }

  /** Waits until the next attempt is due and returns its node, or returns undefined if the call ends. */
  private async nextNode(failed: Node, failure: Failure): Promise<Node | undefined> {
    const { host, scope } = this;
    const pinned = this.pinnedBoot !== undefined;
    const situation = {
      pinned,
      restartable: pinned && this.isRestartable(),
      persistent: this.rules.persistent ?? false,
      earlierFailures: this.failures,
      millisLeft: scope.deadline - performance.now(),
      hasBudget: host.budget.available,
    };
    const decision = decide(situation, failure);
    if (decision.next === 'fail') {
      if (decision.budgetExhausted) host.counters.retriesRefused++;
      return undefined;
    }
    if (decision.costsBudget) {
      this.failures++;
      host.counters.retries++;
      host.budget.spend();
    }
    if (decision.delayMillis > 0) {
      const aborted = await sleep(decision.delayMillis, false, { signal: scope.options.signal }).catch(() => true);
      if (aborted) return undefined;
    }
    switch (decision.next) {
      case 'any-node':
        return this.route.choose(host.ring);
      case 'same-boot':
        // A node that does not own the key forwards the write, and may choose another coordinator this time.
        return host.ring.owners(scope.bucket, scope.keyBytes).includes(failed) ? failed : undefined;
      case 'restart-update':
        this.rules.onRestart?.();
        return undefined;
    }
  }

  private fail(last: QuorateError): never {
    const { signal } = this.scope.options;
    let error = this.uncertainFailure ?? last;
    if (this.host.closed) error = new QuorateError('CLIENT_CLOSED', 'the client is closed');
    else if (signal?.aborted) error = interrupted(signal);

    error.key = this.scope.key;
    error.outcomeUnknown = this.uncertainFailure !== undefined;
    if (error.outcomeUnknown) error.message += '; the write may have been applied';
    throw error;
  }
}
