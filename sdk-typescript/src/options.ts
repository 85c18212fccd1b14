import { types } from 'node:util';
import { checkNames, count, flag, MAX_TIMEOUT_MILLIS, millis, oneOf, resembles, type Vocabulary } from './arguments.js';
import type { Key, SortKey } from './key.js';
import type { Operand } from './operand.js';
import type { LeaseOptions } from './lease.js';
import { warnOnce } from './warnings.js';

/** The options of a call. A misspelt name is a TypeError, and any other unknown name causes a warning. */
export interface Options {
  /** How many replicas must answer. With several datacenters, "local_quorum" needs the setting `datacenter`. */
  consistency?: 'one' | 'quorum' | 'all' | 'local_quorum';
  /** The number of replicas that must answer a read. It overrides `consistency`. */
  r?: number;
  /** The number of replicas that must store a write. It overrides `consistency`. */
  w?: number;
  /** With "strict", only the key's owners count towards a quorum. With "sloppy", fallback nodes count too. */
  mode?: 'strict' | 'sloppy';
  /** Makes a read extend the key's expiry to this many milliseconds from now. Writes, scans and queries refuse it. */
  touch?: number;
  /** The milliseconds that the call may take, including its retries. Each of many keys or pages gets that time. */
  timeout?: number;
  /** Ends the call with the reason INTERRUPTED. */
  signal?: AbortSignal;
  /** The milliseconds after which the written value expires. Only a linearizable bucket counts less than seconds. */
  ttl?: number;
  /** Makes the new value expire when the present one does. A `ttl` then applies only if the key has no value. */
  keepTtl?: boolean;
  /** Makes an increment also give `ttl`, or the bucket's default, to a number that has no expiry. */
  ensureTtl?: boolean;
  /** Makes a put or delete replace exactly the values that the call which returned this context has seen. */
  context?: Uint8Array;
  /** Makes a write fail with PRECONDITION_FAILED if the key has a value. Of concurrent puts, at most one succeeds. */
  ifAbsent?: boolean;
  /**
   * Makes a write fail with PRECONDITION_FAILED if the key has a value that `context` has not seen. Only a linearizable
   * bucket checks that atomically.
   */
  ifCurrent?: boolean;
}

/** The options of a scan. */
export interface ScanOptions extends Options {
  /** Leaves out the values. Asking an entry for its value then throws. */
  keysOnly?: boolean;
  /** The most keys that one request fetches. The default and the maximum are 1000. */
  pageSize?: number;
  /** The `position` of an earlier cursor with the same bucket, prefix and `keysOnly`. */
  resumeAfter?: string;
}

/** The options of a query. `start`, `end` and `after` are whole keys, which begin with the prefix and need not exist. */
export interface QueryOptions<K extends Key = string> extends Options {
  /** The lowest key of the range, which is included. It is the lowest with `reverse` too. */
  start?: K;
  /** The first key above the range, which is not included. */
  end?: K;
  /** Continues behind this key in the query's direction, such as the last key of an earlier query. */
  after?: K;
  /** Begins with the highest key. */
  reverse?: boolean;
  /** The most keys that the query yields, over all its pages. */
  limit?: number;
  /** Leaves out the values. Asking an entry for its value then throws. */
  keysOnly?: boolean;
  /** The most keys that one request fetches. The default and the maximum are 1000. */
  pageSize?: number;
}

/** Which keys of a partition key are counted. The bounds need not exist, and must not be empty. */
export interface CountOptions<S extends SortKey = SortKey> extends Options {
  /** Takes only the sort keys that begin with this text. */
  prefix?: string;
  /** The lowest sort key of the range, which is included. It is the lowest with `reverse` too. */
  start?: S;
  /** The first sort key above the range, which is not included. */
  end?: S;
}

/** The options of a query of a partition key. */
export interface PartitionQueryOptions<S extends SortKey = SortKey>
  extends CountOptions<S>, Pick<QueryOptions, 'reverse' | 'limit' | 'keysOnly' | 'pageSize'> {
  /** Continues behind this sort key in the query's direction. */
  after?: S;
}

/** The options of a page of a partition key. */
export interface PageOptions<S extends SortKey = SortKey> extends PartitionQueryOptions<S> {
  /** The most entries of the page: 100 by default, and 1000 at most. */
  limit?: number;
  /** The cursor of the page before, from the same bucket, partition key and direction. An empty one gives the first page. */
  cursor?: string | null;
}

/** Which keys of an index are counted. The bounds and the prefix apply to the first sort field that has no operand. */
export interface IndexCountOptions extends Pick<Options, 'timeout' | 'signal'> {
  /** The lowest value of the range, which is included. It is the lowest with `reverse` too. */
  start?: Operand;
  /** The first value above the range, which is not included. */
  end?: Operand;
  /** Leaves out the keys whose field equals `start`. */
  startExclusive?: boolean;
  /** Includes the keys whose field equals `end`. */
  endInclusive?: boolean;
  /** Takes only the keys whose field of text or bytes begins with this. It excludes `start` and `end`. */
  prefix?: string | Uint8Array;
}

/** The options of a query of an index. */
export interface IndexQueryOptions<T>
  extends IndexCountOptions, Pick<QueryOptions, 'reverse' | 'limit' | 'keysOnly' | 'pageSize'> {
  /** Continues behind an entry of an earlier query, or behind the place that a key would have with a value. */
  after?: { readonly key: Key; readonly value: T | undefined };
}

/** The options of a page of an index. */
export interface IndexPageOptions<T> extends IndexQueryOptions<T> {
  /** The most entries of the page: 100 by default, and 1000 at most. */
  limit?: number;
  /** The cursor of the page before, from the same query. An empty one gives the first page. */
  cursor?: string | null;
}

/** Which keys a watch follows, and where it begins. */
export interface WatchOptions {
  /** Delivers the present keys first. It has no effect on a watch that continues at a `cursor`. */
  existing?: boolean;
  /** Continues after a page of a watch with the same bucket, prefix and part. */
  cursor?: string;
  /** Takes one of `count` equal shares of the keys, numbered from 0, for parallel consumers. */
  part?: readonly [index: number, count: number];
  /** The milliseconds that each page may take, including its retries. */
  timeout?: number;
  /** Ends the watch with the reason INTERRUPTED. */
  signal?: AbortSignal;
}

const MODES = ['strict', 'sloppy'] as const;
const CONSISTENCIES = ['one', 'quorum', 'all', 'local_quorum'] as const;
export const MAX_TTL_MILLIS = 1e12;
const MAX_HOLDER_BYTES = 256;
const WRITE_OPTIONS = ['ttl', 'keepTtl', 'ensureTtl', 'context', 'ifAbsent', 'ifCurrent'] as const;
const SPELL_CHECKED = ['consistency', 'timeout', 'signal', ...WRITE_OPTIONS];
/** Matches the names that other stores give to conditions and expiries. */
const OF_OTHER_STORES = /^(if|only|ttl|expir|condition|absent|overwrite|max_?age)|ttl$|^(nx|xx|ex|px)$/i;

const OPTIONS: Vocabulary = {
  noun: 'option',
  // Too many ordinary names, such as "code" or "n", are one letter away from these to count as misspellings.
  names: [...SPELL_CHECKED, 'r', 'w', 'mode', 'touch'],
  isMistake: (name) => OF_OTHER_STORES.test(name) || SPELL_CHECKED.some((known) => resembles(name, known)),
};
const SCAN_OPTIONS: Vocabulary = { ...OPTIONS, names: [...OPTIONS.names, 'keysOnly', 'pageSize', 'resumeAfter'] };
/** A bound that was ignored would widen the range, and the program may delete what it finds. */
const QUERY_OPTIONS: Vocabulary = {
  noun: 'option',
  names: [...OPTIONS.names, 'start', 'end', 'after', 'reverse', 'limit', 'keysOnly', 'pageSize'],
  isMistake: () => true,
};
/** @internal */
export const STRICT_OPTIONS: Vocabulary = { ...OPTIONS, isMistake: () => true };
const PARTITION_OPTIONS = {
  count: { ...STRICT_OPTIONS, names: [...OPTIONS.names, 'prefix', 'start', 'end'] },
  query: { ...STRICT_OPTIONS, names: [...QUERY_OPTIONS.names, 'prefix'] },
  page: { ...STRICT_OPTIONS, names: [...QUERY_OPTIONS.names, 'prefix', 'cursor'] },
};
const INDEX_RANGE = ['start', 'end', 'startExclusive', 'endInclusive', 'prefix', 'timeout', 'signal'];
const INDEX_QUERY = [...INDEX_RANGE, 'after', 'reverse', 'limit', 'keysOnly', 'pageSize'];
const INDEX_OPTIONS = {
  count: { ...STRICT_OPTIONS, names: INDEX_RANGE },
  query: { ...STRICT_OPTIONS, names: INDEX_QUERY },
  page: { ...STRICT_OPTIONS, names: [...INDEX_QUERY, 'cursor'] },
};
const WATCH_OPTIONS: Vocabulary = {
  noun: 'option',
  names: ['existing', 'cursor', 'part', 'timeout', 'signal'],
  isMistake: () => true,
};
const LEASE_OPTIONS: Vocabulary = {
  noun: 'option',
  names: ['wait', 'holder', 'timeout', 'signal'],
  isMistake: () => true,
};

/** Returns a checked copy, since the program may change its object while the call waits. */
export function checkedOptions(given: Options, vocabulary = OPTIONS): Options {
  checkNames(given, vocabulary);
  const context = given.context ?? undefined;
  if (context !== undefined && !types.isUint8Array(context)) {
    throw new TypeError('context must be the Uint8Array that a read has given');
  }
  return {
    consistency: oneOf('consistency', given.consistency, CONSISTENCIES),
    r: count('r', given.r),
    w: count('w', given.w),
    mode: oneOf('mode', given.mode, MODES),
    touch: millis('touch', given.touch, MAX_TTL_MILLIS),
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS),
    signal: given.signal,
    ttl: millis('ttl', given.ttl, MAX_TTL_MILLIS),
    keepTtl: flag('keepTtl', given.keepTtl),
    ensureTtl: flag('ensureTtl', given.ensureTtl),
    context: context && Buffer.from(context),
    ifAbsent: flag('ifAbsent', given.ifAbsent),
    ifCurrent: flag('ifCurrent', given.ifCurrent),
  };
}

export function checkedScanOptions(given: ScanOptions): ScanOptions {
  return {
    ...checkedOptions(given, SCAN_OPTIONS),
    keysOnly: flag('keysOnly', given.keysOnly),
    pageSize: count('pageSize', given.pageSize),
    resumeAfter: given.resumeAfter ?? undefined,
  };
}

export function checkedQueryOptions(given: QueryOptions<Key>): QueryOptions<Key> {
  return { ...checkedOptions(given, QUERY_OPTIONS), ...checkedRange(given) };
}

export function checkedPartitionOptions(call: 'count' | 'query' | 'page', given: PageOptions): PageOptions {
  const options = checkedOptions(given, PARTITION_OPTIONS[call]);
  return { ...options, ...checkedRange(given), prefix: given.prefix, cursor: checkedCursor(given.cursor) };
}

export function checkedIndexOptions<T>(
  call: 'count' | 'query' | 'page',
  given: IndexPageOptions<T>,
): IndexPageOptions<T> {
  const { timeout, signal } = checkedOptions(given, INDEX_OPTIONS[call]);
  const prefix = given.prefix ?? undefined;
  if (prefix !== undefined && typeof prefix !== 'string' && !types.isUint8Array(prefix)) {
    throw new TypeError(`prefix must be a string or a Uint8Array, not of type ${typeof prefix}`);
  }
  return {
    ...checkedRange(given),
    startExclusive: flag('startExclusive', given.startExclusive),
    endInclusive: flag('endInclusive', given.endInclusive),
    prefix,
    cursor: checkedCursor(given.cursor),
    timeout,
    signal,
  };
}

function checkedCursor(cursor: unknown): string | undefined {
  if (cursor === undefined || cursor === null || typeof cursor === 'string') return cursor ?? undefined;
  throw new TypeError(`cursor must be the string that a page has given, not of type ${typeof cursor}`);
}

function checkedRange<B, A>(given: Omit<QueryOptions, 'start' | 'end' | 'after'> & { start?: B; end?: B; after?: A }) {
  return {
    start: given.start ?? undefined,
    end: given.end ?? undefined,
    after: given.after ?? undefined,
    reverse: flag('reverse', given.reverse),
    limit: count('limit', given.limit),
    keysOnly: flag('keysOnly', given.keysOnly),
    pageSize: count('pageSize', given.pageSize),
  };
}

export function checkedWatchOptions(given: WatchOptions): WatchOptions {
  checkNames(given, WATCH_OPTIONS);
  const part = given.part ?? undefined;
  if (
    part !== undefined &&
    !(Number.isInteger(part[0]) && Number.isInteger(part[1]) && part[0] >= 0 && part[0] < part[1])
  ) {
    throw new RangeError(`part must be [index, count] with an index from 0 to count - 1, not ${String(part)}`);
  }
  return {
    existing: flag('existing', given.existing),
    cursor: given.cursor ?? undefined,
    part: part && [part[0], part[1]],
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS),
    signal: given.signal,
  };
}

export function checkedLeaseOptions(given: LeaseOptions): LeaseOptions {
  checkNames(given, LEASE_OPTIONS);
  const holder = given.holder ?? '';
  if (typeof holder !== 'string') throw new TypeError(`holder must be a string, not of type ${typeof holder}`);
  if (Buffer.byteLength(holder) > MAX_HOLDER_BYTES) {
    throw new RangeError(`holder has ${Buffer.byteLength(holder)} bytes, more than ${MAX_HOLDER_BYTES}`);
  }
  return {
    wait: given.wait === Infinity ? Infinity : millis('wait', given.wait, MAX_TTL_MILLIS),
    holder,
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS),
    signal: given.signal,
  };
}

/** Warns of options that a read ignores. They are no error, since reads and writes may share one object of options. */
export function warnOfWriteOptions(options: Options): void {
  for (const name of WRITE_OPTIONS) {
    if (options[name]) warnOnce(`a read ignores ${name}: it changes no expiry and checks no condition`);
  }
}
