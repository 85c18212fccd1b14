import { Moment } from '../moment.js';

export const TICK_MILLIS = 5;

export interface Ticking {
  /** Returns whether it needs another tick. */
  tick(): boolean;
}

/**
 * The one timer by which a client watches its nodes. It runs only while a node needs it, and keeps no process alive.
 *
 * Silence is counted in these ticks, and not on a clock. While the program blocks the event loop, answers lie unread in
 * the sockets, and a clock would blame the nodes. A blocked loop yields one tick however long it was blocked, and reads
 * its sockets before the next.
 */
export class Ticker {
  /** Until this time of `performance.now()`, large answers may have filled the line. */
  downloadsUntil = 0;
  private readonly members = new Set<Ticking>();
  private timer: NodeJS.Timeout | undefined;

  /** An age must include the time in which the process was idle or frozen, so ticks cannot measure it. */
  now(): Moment {
    return new Moment();
  }

  add(member: Ticking): void {
    this.members.add(member);
    this.timer ??= setInterval(() => this.tick(), TICK_MILLIS).unref();
  }

  private tick(): void {
    for (const member of this.members) {
      if (!member.tick()) this.members.delete(member);
    }
    if (this.members.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }
}
