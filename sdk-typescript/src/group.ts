import type { QuorateError } from './errors.js';
import { type Scope, waitWithin } from './scope.js';

const MAX_MEMBERS = 1024;

/** A write that may share a request with others. Its part, of type `P`, is what it contributes to that request. */
export interface Member<P, R> {
  readonly scope: Scope;
  readonly part: P;
  /** Makes the write with a request of its own. */
  readonly runAlone: () => Promise<R>;
  /** Is called if the write ends without such a request, with the attempts of the shared one. */
  readonly report: (attempts: number, error?: QuorateError) => void;
}

/** How far the call of a shared request has come. */
export interface Progress {
  readonly attempts: number;
  readonly unsent: boolean;
}

/** A shared request that is under way. */
export interface SharedRequest<R> {
  readonly call: Progress;
  /** Resolves to the results of the writes, in their order. */
  readonly results: Promise<R[]>;
}

/** How the writes of one kind share a request. */
export interface Combination<P, R> {
  /** Returns how many of these writes, counted from the first, can share a request at this moment. */
  count(scope: Scope, parts: readonly P[]): number;
  send(scope: Scope, parts: readonly P[]): SharedRequest<R>;
  /** Returns which writes this refusal is about. With `any`, each write must find out for itself. */
  concerned(refusal: QuorateError): 'last' | 'all' | 'any';
}

/** What the group tells a waiting write. With `done`, the write runs alone, and calls that function afterwards. */
type Verdict<R> = { readonly result: R } | { readonly error: QuorateError } | { readonly done: () => void };

interface Seat<P, R> {
  readonly member: Member<P, R>;
  readonly tell: (verdict: Verdict<R>) => void;
  /** Whether the write has been told its verdict, or has stopped waiting for it. */
  vacant: boolean;
  mustRunAlone: boolean;
  /** The request that is under way for this write. */
  shared?: { readonly call: Progress; readonly leave: () => void };
}

/**
 * Consecutive writes of one kind and with equal options that wait in a lane. They all overlap in time, so applying them
 * at one moment is a valid order. Each keeps its own deadline and signal. A shared request therefore has the latest of
 * their deadlines, and is aborted when no write waits for it any more. If a write leaves before the request is sent,
 * the others go on in a new one.
 */
export class Group<P, R> {
  private seats: Seat<P, R>[] = [];
  private started = false;

  constructor(private readonly combination: Combination<P, R>) {}

  admits(combination: unknown, { scope }: { readonly scope: Scope }): boolean {
    if (this.started || combination !== this.combination || this.seats.length === MAX_MEMBERS) return false;
    const own = this.seats[0]!.member.scope.options;
    const { consistency, w, mode, ttl } = scope.options;
    return own.consistency === consistency && own.w === w && own.mode === mode && own.ttl === ttl;
  }

  /** Waits for the write's result. All that follows the wait runs in the caller's asynchronous context. */
  async join(member: Member<P, R>): Promise<R> {
    let seat!: Seat<P, R>;
    const told = new Promise<Verdict<R>>((tell) => {
      seat = { member, tell, vacant: member.scope.options.signal?.aborted ?? false, mustRunAlone: false };
    });
    this.seats.push(seat);
    const verdict = await waitWithin(member.scope, told).catch((error: QuorateError) => {
      // The turn may have come at the same moment, and must be passed on.
      void told.then((unused) => 'done' in unused && unused.done());
      return { error: giveUp(seat, error) };
    });
    if ('done' in verdict) {
      try {
        return await member.runAlone();
      } finally {
        verdict.done();
      }
    }
    member.report(seat.shared?.call.attempts ?? 0, 'error' in verdict ? verdict.error : undefined);
    if ('error' in verdict) throw verdict.error;
    return verdict.result;
  }

  /** Makes the writes, once the earlier work of the lane has ended. It never rejects. */
  async run(): Promise<void> {
    this.started = true;
    while (true) {
      this.seats = this.seats.filter(({ vacant }) => !vacant);
      const [first] = this.seats;
      if (!first) return;
      const count = first.mustRunAlone ? 1 : this.combination.count(first.member.scope, partsOf(this.seats));
      if (count > 1) await this.runTogether(this.seats.slice(0, count));
      else await new Promise<void>((done) => dismiss(first, { done }));
    }
  }

  private async runTogether(seats: readonly Seat<P, R>[]): Promise<void> {
    const last = seats.at(-1)!;
    const ending = new AbortController();
    const { scope } = last.member;
    const deadline = Math.max(...seats.map(({ member }) => member.scope.deadline));
    const sharedScope = { ...scope, deadline, options: { ...scope.options, signal: ending.signal } };
    let waiting = seats.length;
    try {
      const { call, results } = this.combination.send(sharedScope, partsOf(seats));
      const leave = () => {
        if (--waiting === 0 || call.unsent) ending.abort();
      };
      for (const seat of seats) seat.shared = { call, leave };
      (await results).forEach((result, place) => dismiss(seats[place]!, { result }));
    } catch (thrown) {
      const error = thrown as QuorateError;
      const concerned = ending.signal.aborted
        ? 'none'
        : error.outcomeUnknown
          ? 'all'
          : this.combination.concerned(error);
      for (const seat of seats) {
        if (concerned === 'all' || (concerned === 'last' && seat === last)) {
          dismiss(seat, { error });
        } else {
          seat.shared = undefined;
          seat.mustRunAlone = concerned === 'any';
        }
      }
    }
  }
}

function partsOf<P, R>(seats: readonly Seat<P, R>[]): P[] {
  return seats.map(({ member }) => member.part);
}

function dismiss<P, R>(seat: Seat<P, R>, verdict: Verdict<R>): void {
  seat.vacant = true;
  seat.tell(verdict);
}

/** Takes out a write whose deadline or signal has come. A request that was sent for it may still be applied. */
function giveUp<P, R>(seat: Seat<P, R>, error: QuorateError): QuorateError {
  seat.vacant = true;
  if (seat.shared && !seat.shared.call.unsent) {
    error.outcomeUnknown = true;
    error.message += '; the write may have been applied';
  }
  seat.shared?.leave();
  return error;
}
