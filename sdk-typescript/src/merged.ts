// The stored form of sets, maps and counters. The rules are in merged_value.proto, and all SDKs write the same bytes.
import { MergedValue, type MergedValue_Kind } from './generated/quorate/kv/v1/merged_value.js';
import { serialize } from './protocol.js';
import { isWellFormed } from './values.js';

const MAX_REMOVAL_BYTES = 4096;
const BYTES_PER_REMOVAL = 16;

/** The latest change of one name. A removal has no value. */
interface Entry {
  readonly stampMicros: number;
  readonly value: string | undefined;
}

type Entries = ReadonlyMap<string, Entry>;

export function mergeSiblings(kind: MergedValue_Kind, siblings: readonly Uint8Array[]): Entries {
  const merged = new Map<string, Entry>();
  for (const sibling of siblings) {
    const decoded = MergedValue.decode(sibling);
    if (decoded.kind !== kind) throw new TypeError('the value is of another type');
    for (const { name = '', stamp, value } of decoded.entries) {
      const entry = { stampMicros: Number(stamp), value };
      const rival = merged.get(name);
      if (!rival || beats(entry, rival)) merged.set(name, entry);
    }
  }
  return merged;
}

/** The later change wins. At equal stamps, a value beats a removal, and the higher value beats the lower. */
function beats(entry: Entry, rival: Entry): boolean {
  if (entry.stampMicros !== rival.stampMicros) return entry.stampMicros > rival.stampMicros;
  return rival.value === undefined || (entry.value !== undefined && compareUtf8(entry.value, rival.value) > 0);
}

/** Returns the names that are not removed, in order, with their values. */
export function liveEntries(entries: Entries): Map<string, string> {
  return new Map(byName(entries).flatMap(([name, { value }]) => (value === undefined ? [] : [[name, value]])));
}

/** Encodes the wanted entries, with a new stamp for each name that has changed. */
export function encodeEntries(kind: MergedValue_Kind, before: Entries, wanted: ReadonlyMap<string, string>): Buffer {
  if (![...wanted].flat().every(isWellFormed)) {
    throw new TypeError('the items of a set or map must be strings of whole characters');
  }
  const nowMicros = Date.now() * 1000;
  const after = new Map(before);
  for (const name of new Set([...before.keys(), ...wanted.keys()])) {
    const old = before.get(name);
    const value = wanted.get(name);
    if (old?.value !== value) after.set(name, { stampMicros: Math.max(nowMicros, (old?.stampMicros ?? 0) + 1), value });
  }
  dropOldRemovals(after, before);
  const entries = byName(after).map(([name, { stampMicros, value }]) => ({ name, stamp: BigInt(stampMicros), value }));
  return serialize(MergedValue, { kind, entries });
}

/** Keeps the newest removals that fit, and in any case those of this write. */
function dropOldRemovals(entries: Map<string, Entry>, before: Entries): void {
  const removals = byName(entries).filter(([, { value }]) => value === undefined);
  removals.sort(([, a], [, b]) => b.stampMicros - a.stampMicros);
  let bytes = 0;
  for (const [name] of removals) {
    bytes += BYTES_PER_REMOVAL + Buffer.byteLength(name);
    if (bytes > MAX_REMOVAL_BYTES && before.get(name)?.value === undefined) entries.delete(name);
  }
}

function byName(entries: Entries): [string, Entry][] {
  return [...entries].sort(([a], [b]) => compareUtf8(a, b));
}

/** JavaScript compares UTF-16 code units, which gives another order. */
function compareUtf8(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
