// Orders the owners of a key. Nodes and all SDKs compute the same order, so they agree on the key's coordinator.

/** A lag up to this never makes a node late. */
export const TOLERATED_LAG_MILLIS = 20;
export const FULL_SHARE = 100;

/** What a call knows about one owner. */
export interface Standing {
  readonly lagMillis: number;
  /** The percentage of its keys that the node asks for. */
  readonly share: number;
  /** The number of this call's attempts there. */
  readonly tries: number;
  /** Whether it is in another datacenter. */
  readonly far: boolean;
}

/** Lateness is relative, so no owner is late if all are slow. */
export function isLate(lagMillis: number, leastLagMillis: number): boolean {
  return lagMillis > TOLERATED_LAG_MILLIS + 2 * leastLagMillis;
}

/** Returns the places of the owners in their row, best first. The draw is that of {@link keyDraw}. */
export function order(owners: readonly Standing[], draw: number, linearizable: boolean): number[] {
  const leastLagMillis = Math.min(...owners.map(({ lagMillis }) => lagMillis));
  const bestShare = Math.max(...owners.map(({ lagMillis, share }) => (isLate(lagMillis, leastLagMillis) ? 0 : share)));
  return owners
    .map(({ lagMillis, share, tries, far }, place) => ({
      late: Number(isLate(lagMillis, leastLagMillis)),
      tries,
      // Shares are relative too, because in a rolling restart all owners may have low ones.
      declines: Number(draw * bestShare >= FULL_SHARE * share),
      // Two coordinators of a linearizable key would compete, so the clients of all datacenters choose the same one.
      far: Number(far && !linearizable),
      place,
    }))
    .sort(
      (a, b) => a.late - b.late || a.tries - b.tries || a.declines - b.declines || a.far - b.far || a.place - b.place,
    )
    .map(({ place }) => place);
}

/** Returns a number from 0 to 99. An owner with a reduced share keeps the keys with low draws. */
export function keyDraw(key: Uint8Array): number {
  const multiplier = 40493;
  const modulus = 65521;
  return Math.floor((key.reduce((sum, byte) => ((sum + byte) * multiplier) % modulus, 0) * 100) / modulus);
}
