import { setTimeout as sleep } from 'node:timers/promises';
import { NOTHING_WRITTEN, QuorateError } from './errors.js';
import { type Attempt, type Node, PUT, TOPOLOGY } from './node.js';
import type { Options } from './options.js';
import type { Session } from './session.js';
import { numbered, payloadBytes, type Request, type Response, type ResponseTo } from './protocol.js';

const MAX_ANSWERS = 5; // failed ones, of a call that is not part of an update
const RESERVE = 100; // retries; each call earns a tenth of one
const PATIENCE = 500; // milliseconds with one node, if another may be asked
const MAX_REQUEST_BYTES = 2 << 20;
const UNREACHABLE = -1;

/** @internal */
export const interrupted = (signal?: AbortSignal, key?: string) => new QuorateError('INTERRUPTED', 'the call was aborted', key, signal?.reason);

/**
 * @internal One operation with its retries. A read goes to any node. Once a write may have been applied, it goes only to the same start
 * of the same owner, which knows its request id: elsewhere it could bring back a value that others have replaced since.
 */
export class Call {
  /** Whether its update may begin again instead. */
  redo: (() => boolean) | undefined;
  /** It has ended for that. */
  handedBack = false;
  /** Applying the write twice does no harm. */
  anywhere = false;
  /** Of attempts that may have been applied. */
  number = 0;
  /** The first failure after which it may have been applied. */
  private unsettled: QuorateError | undefined;
  /** Of the one node that may get it from then on. */
  private onlyBoot: string | undefined;
  /** Failed ones. */
  private answers = 0;
  private readonly tried = new Map<Node, number>();

  constructor(private readonly session: Session, public kind: number, readonly bucket: string, readonly key: string,
    readonly deadline: number, readonly options: Options) {}

  get lane(): string {
    return `${this.bucket}\0${this.key}`;
  }

  async run<R extends Request>(request: R, first?: Node): Promise<ResponseTo<R>> {
    const { session, options } = this;
    if (payloadBytes(request) > MAX_REQUEST_BYTES) { // it would end the stream, with all its calls
      this.fail(new QuorateError('VALUE_TOO_LARGE', `key and value have ${payloadBytes(request)} bytes; nodes take at most 1 MiB`));
    }
    if (!session.ring.epoch && this.kind !== TOPOLOGY) {
      await session.fetch(session.ring, undefined, this.deadline, options.signal).catch((error: QuorateError) => this.fail(error));
    }
    if (session.ring.level < 3 && (options.ttl || options.ifCurrent)) { // older nodes ignore them
      this.fail(new QuorateError('NOT_BUILT', "ttl and ifCurrent need cluster level 3; run 'kvctl cluster upgrade'"));
    }
    session.spent = Math.max(0, session.spent - 0.1);
    let error: QuorateError | undefined;
    for (let node = first ?? this.choose(); node && !session.closed && !options.signal?.aborted; ) {
      const [result, boot] = await this.attempt(node, numbered(request, this.number + 1));
      if (!(result instanceof QuorateError)) return result as ResponseTo<R>;
      error = result;
      node = await this.next(node, error, boot);
    }
    this.fail(error ?? new QuorateError('CONNECT_FAILED', 'the client has no seeds, or no node in its datacenter'));
  }

  /** The node for another attempt, when that is due. There is no boot if nothing was sent. */
  private async next(node: Node, error: QuorateError, boot: string | undefined): Promise<Node | undefined> {
    if (boot !== undefined && this.kind >= PUT && !NOTHING_WRITTEN.includes(error.reason)) {
      this.unsettled ??= error;
      this.number++;
      this.onlyBoot = this.anywhere ? undefined : boot;
    }
    if (['NODE_STARTING', 'NODE_DRAINING'].includes(error.reason)) node.avoid();
    const unreached = boot === undefined && ['CONNECT_FAILED', 'CLUSTER_MISMATCH'].includes(error.reason);
    if (unreached) this.tried.set(node, UNREACHABLE);
    else if (!(await this.backOff(error))) return undefined;
    if (this.onlyBoot === undefined) return this.choose();
    this.handedBack = this.redo?.() === true;
    return this.handedBack || unreached || !this.session.ring.owners(this.bucket, this.key).includes(node) ? undefined : node;
  }

  private fail(last: QuorateError): never {
    const error = this.session.closed ? new QuorateError('CLIENT_CLOSED', 'the client is closed')
      : this.options.signal?.aborted ? interrupted(this.options.signal) : (this.unsettled ?? last);
    [error.key, error.outcomeUnknown] = [this.key, this.unsettled !== undefined];
    if (error.outcomeUnknown) error.message += '; the write may have been applied';
    throw error;
  }

  /** Gives the result, and the node's boot if anything was sent. */
  private attempt(node: Node, request: Request): Promise<[Response | QuorateError, string | undefined]> {
    this.tried.set(node, (this.tried.get(node) ?? 0) + 1);
    return new Promise((resolve) => {
      const { deadline, onlyBoot, options: { signal } } = this;
      const period = Math.min(PATIENCE, (deadline - performance.now()) / 2);
      let timer: NodeJS.Timeout;
      const end = (result: Response | QuorateError) => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', abort);
        attempt.ended = true;
        resolve([result, attempt.boot]);
      };
      const abort = () => end(interrupted(signal));
      const watch = () => {
        const heard = node.heard;
        timer = setTimeout(() => {
          const over = performance.now() >= deadline || this.leaves(node, attempt, node.heard === heard);
          if (over) end(new QuorateError('DEADLINE', `${node.address} has not answered in time`));
          else watch();
        }, Math.max(1, Math.ceil(Math.min(period, deadline - performance.now()))));
      };
      const attempt: Attempt = { request, deadline, onlyBoot, boot: undefined, ended: false, end };
      signal?.addEventListener('abort', abort);
      watch();
      node.send(attempt);
    });
  }

  /** A silent node is left if another is worth asking, and that is safe. */
  private leaves(node: Node, attempt: Attempt, silent: boolean): boolean {
    if (silent) node.avoid();
    const other = this.choose();
    const better = other && !other.troubled && (node.troubled || !this.tried.has(other));
    if (!better || this.onlyBoot !== undefined || this.session.spent + 1 > RESERVE) return false;
    return attempt.boot === undefined || this.kind < PUT || this.anywhere || this.redo?.() === true;
  }

  /** Prefers nodes that are well, then those tried least, near ones, and owners. */
  private choose(): Node | undefined {
    const ring = this.session.ring;
    let best: Node | undefined, bestRank = Infinity;
    for (const nodes of [ring.owners(this.bucket, this.key), ring.far.keys()]) {
      for (const node of nodes) {
        const tried = this.tried.get(node) ?? 0, far = ring.far.get(node)!, rank = (node.troubled ? 1e6 : 0) + 2 * tried + far;
        if (rank === 0) return node;
        if (node.troubled) node.probe();
        if (rank < bestRank && tried !== UNREACHABLE && !(far && this.options.consistency === 'local_quorum')) [best, bestRank] = [node, rank];
      }
    }
    return best;
  }

  /** Retries are a tenth of the calls at most, or clients would multiply the load of a cluster that has too much. */
  private async backOff(error: QuorateError): Promise<boolean> {
    const delay = Math.max(error.retryAfter, Math.min(5 * 2 ** ++this.answers, PATIENCE));
    if (!error.retryable || performance.now() + delay >= this.deadline || (this.answers >= MAX_ANSWERS && !this.redo)) return false;
    const allowed = this.session.spent + 1 <= RESERVE;
    this.session.counters[allowed ? 'retries' : 'retriesRefused']++;
    this.session.spent += Number(allowed);
    return allowed && sleep(delay, true, { signal: this.options.signal }).catch(() => false);
  }
}
