import { type Combination, Group, type Member } from './group.js';
import { keyId, type Scope, waitWithin } from './scope.js';

/** The end of a busy key's lane. */
interface Tail {
  /** Resolves when all the key's work so far has ended. */
  readonly ended: Promise<void>;
  /** This is set if the last work is a group, which further writes may join. */
  readonly group: unknown;
}

/** Runs a client's writes of one key in turn. Each then knows the context of the last, so they never conflict. */
export class Lanes {
  private readonly tails = new Map<string, Tail>();

  /** Starts the work after the earlier work on its key, unless the scope's deadline or signal comes first. */
  run<T>(scope: Scope, work: () => Promise<T>): Promise<T> {
    const id = keyId(scope);
    const earlier = this.tails.get(id)?.ended;
    const result = earlier ? waitWithin(scope, earlier).then(work) : work();
    // The result alone is not enough, since it rejects early if the scope ends during the wait.
    this.append(id, earlier ? Promise.allSettled([earlier, result]) : result, undefined);
    return result;
  }

  isBusy(scope: Scope): boolean {
    return this.tails.has(keyId(scope));
  }

  /** Does what {@link run} does, but lets a write that has to wait share a request with its neighbours in the lane. */
  runCombined<P, R>(combination: Combination<P, R>, member: Member<P, R>): Promise<R> {
    const id = keyId(member.scope);
    const tail = this.tails.get(id);
    if (!tail) return this.run(member.scope, member.runAlone);
    if (tail.group instanceof Group && tail.group.admits(combination, member)) {
      return (tail.group as Group<P, R>).join(member);
    }
    const group = new Group(combination);
    const ended = tail.ended.then(() => group.run());
    this.append(id, ended, group);
    return group.join(member);
  }

  private append(id: string, work: Promise<unknown>, group: unknown): void {
    const leave = () => {
      if (this.tails.get(id) === tail) this.tails.delete(id);
    };
    const tail: Tail = { ended: work.then(leave, leave), group };
    this.tails.set(id, tail);
  }
}
