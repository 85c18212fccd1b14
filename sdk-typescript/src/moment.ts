/** The monotonic clock stands still while the machine is suspended, and the wall clock can be set back. */
export class Moment {
  readonly monotonic = performance.now();
  private readonly wall = Date.now();

  /** The time since then, on the clock that has advanced more. */
  get ageMillis(): number {
    return Math.max(performance.now() - this.monotonic, Date.now() - this.wall);
  }
}
