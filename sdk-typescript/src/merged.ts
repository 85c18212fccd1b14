// The stored form of sets, maps and counters, by the rules in merged_value.proto.
import { MergedValue } from './generated/quorate/kv/v1/merged_value.js';
import { serialize } from './protocol.js';

const REMOVAL_BYTES = 4096;
/** For each name its latest change; a removal has no value. */
type Entries = Map<string, { stamp: number; value?: string }>;

/** By their UTF-8 bytes, which is not the order of JavaScript's strings. */
const compare = (a: string, b: string) => Buffer.compare(Buffer.from(a), Buffer.from(b));
const sorted = (entries: Entries) => [...entries].sort(([a], [b]) => compare(a, b));

export function join(kind: number, siblings: readonly Buffer[]): Entries {
  const entries: Entries = new Map();
  for (const fields of siblings.map((sibling) => MergedValue.decode(sibling))) {
    if (Number(fields.kind) !== kind) throw new TypeError('the value is of another type');
    for (const entry of fields.entries) {
      const old = entries.get(entry.name ?? ''), stamp = Number(entry.stamp), value = entry.value;
      const higher = old?.value === undefined || (value !== undefined && compare(value, old.value) > 0);
      if (!old || stamp > old.stamp || (stamp === old.stamp && higher)) entries.set(entry.name ?? '', { stamp, value });
    }
  }
  return entries;
}

export function live(entries: Entries): Map<string, string> {
  return new Map(sorted(entries).flatMap(([name, { value }]) => (value === undefined ? [] : [[name, value]])));
}

/** Stamps what differs from the wanted entries, and drops the oldest removals. */
export function encode(kind: number, entries: Entries, wanted: ReadonlyMap<string, string>): Buffer {
  if (![...wanted].flat().every((text) => typeof text === 'string' && !/\p{Surrogate}/u.test(text))) throw new TypeError('not all are valid strings');
  const now = Date.now() * 1000, before = live(entries);
  for (const name of new Set([...entries.keys(), ...wanted.keys()])) {
    const old = entries.get(name), value = wanted.get(name);
    if (old?.value !== value) entries.set(name, { stamp: Math.max(now, (old?.stamp ?? 0) + 1), value });
  }
  let room = REMOVAL_BYTES;
  for (const [name, { value }] of sorted(entries).sort(([, a], [, b]) => b.stamp - a.stamp)) {
    if (value !== undefined) continue;
    room -= 16 + Buffer.byteLength(name);
    if (room < 0 && !before.has(name)) entries.delete(name);
  }
  return serialize(MergedValue, { kind, entries: sorted(entries).map(([name, { stamp, value }]) => ({ name, stamp: BigInt(stamp), value })) });
}
