// The stored form of sets, maps and counters. The rules are in merged_value.proto, and all SDKs write the same bytes.
import { MergedValue, MergedValue_Kind } from './generated/quorate/kv/v1/merged_value.js';
import { serialize } from './protocol.js';
import { isWellFormed } from './values.js';

const MAX_REMOVAL_BYTES = 4096;
const BYTES_PER_REMOVAL = 16;
const MIN_REMOVAL_LIFE_MICROS = 120_000_000;
/** Half of the ten minutes for which all owners keep a tombstone. */
const MAX_CONCURRENT_DELAY_MICROS = 300_000_000;
/** Half of the least life of a removal, so that forgetting one puts no concurrent update in doubt. */
const MAX_UPDATE_DELAY_MICROS = 60_000_000;
/** No writer has this name. The stamp of its removal is the generation of a counter. */
const GENERATION = '\0';
/** Nor this one. Its stamp is MAX_STAMP less the time of a counter's first write, so a merge keeps the earliest. */
const BIRTH = '\x01';
const MAX_STAMP = Number.MAX_SAFE_INTEGER;

/** The latest change of one name. A removal has no value. */
interface Entry {
  readonly stampMicros: number;
  readonly value: string | undefined;
}

type Entries = ReadonlyMap<string, Entry>;

/** The merge of some siblings. */
interface State {
  readonly entries: Entries;
  readonly forgottenMicros: number;
  /** These names have a value, but a sibling may have removed or deleted them without a record. */
  readonly inDoubt: ReadonlySet<string>;
}

export function mergeSiblings(kind: MergedValue_Kind, siblings: readonly Uint8Array[]): State {
  const decoded = siblings.map((sibling) => MergedValue.decode(sibling));
  const entries = new Map<string, Entry>();
  for (const sibling of decoded) {
    if (sibling.kind !== kind) throw new TypeError('the value is of another type');
    for (const { name = '', stamp, value } of sibling.entries) {
      const entry = { stampMicros: Number(stamp), value };
      const rival = entries.get(name);
      if (!rival || beats(entry, rival)) entries.set(name, entry);
    }
  }
  const forgottenMicros = Math.max(0, ...decoded.map(({ forgottenStamp }) => Number(forgottenStamp)));
  if (kind === MergedValue_Kind.COUNTER) {
    return { entries, forgottenMicros, inDoubt: new Set(decoded.flatMap((each) => deletedSumsOf(each, entries))) };
  }
  const inDoubt = forgottenMicros > 0 && decoded.length > 1 ? decoded.flatMap((each) => doubtsOf(each, entries)) : [];
  return { entries, forgottenMicros, inDoubt: new Set(inDoubt) };
}

function doubtsOf(sibling: MergedValue, merged: Entries): string[] {
  const own = new Set(sibling.entries.map(({ name = '' }) => name));
  const mayBeRemoved = ({ stampMicros, value }: Entry) => value !== undefined && stampMicros < sibling.forgottenStamp;
  return [...merged].filter(([name, entry]) => !own.has(name) && mayBeRemoved(entry)).map(([name]) => name);
}

function deletedSumsOf(counter: MergedValue, merged: Entries): string[] {
  const generation = counter.entries.find(({ name }) => name === GENERATION)?.stamp ?? 0;
  if (generation >= generationOf(merged)) return [];
  return counter.entries.filter(({ value }) => value !== undefined).map(({ name = '' }) => name);
}

function generationOf(counter: Entries): number {
  return counter.get(GENERATION)?.stampMicros ?? 0;
}

function emptyCounter(generation: number): Buffer {
  return encode(MergedValue_Kind.COUNTER, new Map([[GENERATION, { stampMicros: generation, value: undefined }]]), 0);
}

/** The later change wins. At equal stamps, a value beats a removal, and the higher value beats the lower. */
function beats(entry: Entry, rival: Entry): boolean {
  if (entry.stampMicros !== rival.stampMicros) return entry.stampMicros > rival.stampMicros;
  return rival.value === undefined || (entry.value !== undefined && compareUtf8(entry.value, rival.value) > 0);
}

/** Returns the names that are not removed, in order, with their values. */
export function liveEntries({ entries }: State): Map<string, string> {
  return new Map(byName(entries).flatMap(([name, { value }]) => (value === undefined ? [] : [[name, value]])));
}

/** Encodes the wanted entries, with a new stamp for each name that has changed or is in doubt. */
export function encodeEntries(
  kind: MergedValue_Kind,
  before: State,
  wanted: ReadonlyMap<string, string>,
  nowMicros: number,
): Buffer {
  if (![...wanted].flat().every(isWellFormed)) {
    throw new TypeError('the items of a set or map must be strings of whole characters');
  }
  const after = new Map(before.entries);
  for (const name of new Set([...after.keys(), ...wanted.keys()])) {
    const old = after.get(name);
    const value = wanted.get(name);
    if (old?.value === value && !before.inDoubt.has(name)) continue;
    after.set(name, {
      stampMicros: Math.max(nowMicros, (old?.stampMicros ?? 0) + 1, before.forgottenMicros + 1),
      value,
    });
  }
  const forgottenMicros = Math.max(before.forgottenMicros, forgetOldRemovals(after, nowMicros));
  return encode(kind, after, forgottenMicros);
}

/** Encodes what a delete leaves. The stamps rise by one and no more, so that each change wins which it has not seen. */
export function encodeRemovals(kind: MergedValue_Kind, { entries, forgottenMicros }: State): Buffer {
  if (kind === MergedValue_Kind.COUNTER) return emptyCounter(generationOf(entries) + 1);
  const after = new Map(entries);
  for (const [name, { stampMicros, value }] of entries) {
    if (value !== undefined) after.set(name, { stampMicros: stampMicros + 1, value: undefined });
  }
  return encode(kind, after, forgottenMicros);
}

/** A sibling with the time of its write. Only a counter with sums has a birth. */
interface Written {
  readonly value: Uint8Array;
  readonly micros: number;
  readonly birthMicros?: number;
}

/**
 * Adds the delete of which an answer has only the time, and the birth of a counter. It leaves out the deletes from long
 * before that birth.
 */
export function toMerge(
  kind: MergedValue_Kind,
  stored: readonly Written[],
  deleteMicros: number | undefined,
): Uint8Array[] {
  const siblings = stored.map((sibling) =>
    kind === MergedValue_Kind.COUNTER ? withBirth(sibling) : withFormerDelete(kind, sibling, stored),
  );
  const births = siblings.flatMap(({ birthMicros }) => birthMicros ?? []);
  const cutoff = births.length > 0 ? Math.min(...births) - MAX_CONCURRENT_DELAY_MICROS : 0;
  const values = siblings.filter(({ micros }) => micros >= cutoff).map(({ value }) => value);
  if (deleteMicros === undefined || deleteMicros < cutoff) return values;
  const concurrent = stored.filter(({ micros }) => micros - deleteMicros <= MAX_CONCURRENT_DELAY_MICROS);
  return [...values, unknownDelete(kind, deleteMicros, concurrent)];
}

/**
 * Raises the forgotten stamp. In a map that was created again, it is the time of a delete, which may also have removed
 * names from a clock that is ahead.
 */
function withFormerDelete(kind: MergedValue_Kind, sibling: Written, all: readonly Written[]): Written {
  if (all.length === 1) return sibling;
  try {
    const { forgottenMicros } = mergeSiblings(kind, [sibling.value]);
    const concurrent = all.filter(({ micros }) => micros - forgottenMicros <= MAX_UPDATE_DELAY_MICROS);
    // Protobuf merges messages that follow each other.
    return { ...sibling, value: Buffer.concat([sibling.value, unknownDelete(kind, forgottenMicros, concurrent)]) };
  } catch {
    return sibling; // The merge of all siblings reports it.
  }
}

function withBirth({ value, micros }: Written): Written {
  try {
    const state = mergeSiblings(MergedValue_Kind.COUNTER, [value]);
    if (liveEntries(state).size === 0) return { value, micros };
    const stampMicros = Math.max(state.entries.get(BIRTH)?.stampMicros ?? 0, MAX_STAMP - micros);
    const entries = new Map(state.entries).set(BIRTH, { stampMicros, value: undefined });
    const born = encode(MergedValue_Kind.COUNTER, entries, state.forgottenMicros);
    return { value: born, micros, birthMicros: MAX_STAMP - stampMicros };
  } catch {
    return { value, micros, birthMicros: micros }; // The merge of all siblings reports it.
  }
}

/**
 * Returns the stored value that stands for a delete of which the answer has only the time. It may have removed any name
 * of the siblings that did not begin after it, even one from a clock that is ahead.
 */
export function unknownDelete(kind: MergedValue_Kind, micros: number, siblings: readonly Written[]): Buffer {
  if (kind === MergedValue_Kind.COUNTER) return emptyCounter(micros);
  const forgottenMicros = siblings
    .flatMap((sibling) => entriesUnlessBegunAfter(micros, sibling))
    .filter(({ value }) => value !== undefined)
    .reduce((highest, { stamp }) => Math.max(highest, Number(stamp) + 1), micros);
  return encode(kind, new Map(), forgottenMicros);
}

/** A forgotten stamp beyond the sibling's own time is from a clock that is ahead, and may be older than the delete. */
function entriesUnlessBegunAfter(micros: number, sibling: Written): MergedValue['entries'] {
  try {
    const { entries, forgottenStamp } = MergedValue.decode(sibling.value);
    // The time of a delete is rounded up to a millisecond, and that of a write down.
    return micros <= forgottenStamp && forgottenStamp <= Math.max(micros, sibling.micros + 1000) ? [] : entries;
  } catch {
    return []; // The merge of all siblings reports it.
  }
}

function encode(kind: MergedValue_Kind, named: Entries, forgottenMicros: number): Buffer {
  const entries = byName(named).map(([name, { stampMicros, value }]) => ({ name, stamp: BigInt(stampMicros), value }));
  return serialize(MergedValue, { kind, entries, forgottenStamp: BigInt(forgottenMicros) });
}

/** Keeps the newest removals that fit, and in any case the recent ones. Returns the highest stamp of the others, or 0. */
function forgetOldRemovals(entries: Map<string, Entry>, nowMicros: number): number {
  const removals = byName(entries).filter(([, { value }]) => value === undefined);
  removals.sort(([, a], [, b]) => b.stampMicros - a.stampMicros);
  let bytes = 0;
  let forgottenMicros = 0;
  for (const [name, { stampMicros }] of removals) {
    bytes += BYTES_PER_REMOVAL + Buffer.byteLength(name);
    if (bytes > MAX_REMOVAL_BYTES && stampMicros <= nowMicros - MIN_REMOVAL_LIFE_MICROS) {
      entries.delete(name);
      forgottenMicros = Math.max(forgottenMicros, stampMicros);
    }
  }
  return forgottenMicros;
}

function byName(entries: Entries): [string, Entry][] {
  return [...entries].sort(([a], [b]) => compareUtf8(a, b));
}

/** JavaScript compares UTF-16 code units, which gives another order. */
function compareUtf8(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
