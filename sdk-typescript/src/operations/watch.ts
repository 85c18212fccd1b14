import { Call } from '../call.js';
import type { AnyCodec } from '../codecs.js';
import type { ChangesResponse, ScanResponse, ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { Consistency, Mode } from '../generated/quorate/kv/v1/types.js';
import type { WatchOptions } from '../options.js';
import { EMPTY, toDuration } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Session } from '../session.js';
import { Versioned } from '../versioned.js';
import type { WatchPage } from '../watch.js';
import { formatCursor, parseCursor, type WatchPosition } from './watch-position.js';

/** A node that waited much longer for a change would look as if it hung. */
const WAIT_MILLIS = 200;

interface Filters {
  readonly bucket: string;
  readonly prefix: Uint8Array;
  readonly firstHash: Uint8Array;
  readonly lastHash: Uint8Array;
}

/** Yields the existing keys if they are due, and then the changes, without an end. */
export async function* watch<T>(
  session: Session,
  scope: Scope,
  codec: AnyCodec<T>,
  { existing, cursor, part }: WatchOptions,
): AsyncGenerator<WatchPage<T>, never> {
  const filters = { bucket: scope.bucket, prefix: scope.keyBytes, ...hashRange(part) };
  const versioned = ({ key, siblings, context, partial }: ScanResponse_Entry) => {
    const keyBytes = Buffer.from(key);
    return new Versioned(codec, keyBytes.toString(), siblings, context, partial, { keyBytes });
  };
  let at: WatchPosition =
    cursor === undefined ? { feed: EMPTY, scanToken: existing ? EMPTY : undefined } : parseCursor(cursor);
  while (true) {
    const pageScope = { ...scope, deadline: session.deadlineAfter(scope.options.timeout) };
    // The feed's cursor is taken before the scan, so that it covers the changes during the scan.
    if (at.scanToken && at.feed.length > 0) {
      const page: ScanResponse = await readExisting(session, pageScope, filters, at.scanToken);
      at = { ...at, scanToken: page.nextPageToken.length > 0 ? page.nextPageToken : undefined };
      yield { entries: page.entries.map(versioned), cursor: formatCursor(at), complete: false, missingNodes: [] };
    } else {
      const page: ChangesResponse = await readChanges(session, pageScope, filters, at.feed);
      at = { ...at, feed: page.cursor };
      const complete = page.complete && !at.scanToken;
      yield {
        entries: page.entries.map(versioned),
        cursor: formatCursor(at),
        complete,
        missingNodes: page.missingNodes,
      };
    }
  }
}

function readExisting(session: Session, scope: Scope, filters: Filters, pageToken: Uint8Array): Promise<ScanResponse> {
  const options = { consistency: Consistency.QUORUM, mode: Mode.STRICT };
  const message = {
    ...filters,
    options,
    pageToken,
    pageSize: 0,
    keysOnly: false,
    latestOnly: false,
    allBuckets: false,
  };
  return new Call(session, scope, { kind: 'scan', message }, { persistent: true }).run();
}

function readChanges(session: Session, scope: Scope, filters: Filters, cursor: Uint8Array): Promise<ChangesResponse> {
  const millisLeft = Math.max(0, scope.deadline - performance.now());
  const wait = cursor.length > 0 ? toDuration(Math.min(WAIT_MILLIS, millisLeft / 4)) : undefined;
  return new Call(
    session,
    scope,
    { kind: 'changes', message: { ...filters, cursor, wait } },
    { persistent: true },
  ).run();
}

function hashRange(part: WatchOptions['part']): Pick<Filters, 'firstHash' | 'lastHash'> {
  if (!part) return { firstHash: EMPTY, lastHash: EMPTY };
  const [index, count] = part;
  const firstOf = (share: number) => (BigInt(share) << 128n) / BigInt(count);
  const toBytes = (hash: bigint) => Buffer.from(hash.toString(16).padStart(32, '0'), 'hex');
  return { firstHash: toBytes(firstOf(index)), lastHash: toBytes(firstOf(index + 1) - 1n) };
}
