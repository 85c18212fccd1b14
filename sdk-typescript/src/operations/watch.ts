import { Call } from '../call.js';
import type { AnyCodec } from '../codecs.js';
import type { ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { Consistency, Mode } from '../generated/quorate/kv/v1/types.js';
import type { HashedBucket } from '../hash.js';
import type { WatchOptions } from '../options.js';
import { EMPTY, type Request, type ResponseTo, toDuration } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Session } from '../session.js';
import type { Versioned } from '../versioned.js';
import type { WatchPage } from '../watch.js';
import { listed } from './listing.js';
import { formatCursor, parseCursor, type WatchPosition } from './watch-position.js';

/** A node waits so long for a change. That is short, so that the first complete page comes soon. */
const WAIT_MILLIS = 200;
/** This applies after a call that has waited in vain, and is added to the timeout. */
const IDLE_WAIT_MILLIS = 2000;

type PageRequest<K = 'scan' | 'changes'> = Extract<Request, { kind: K }>;

interface Filters {
  readonly bucket: string;
  readonly prefix: Uint8Array;
  readonly firstHash: Uint8Array;
  readonly lastHash: Uint8Array;
}

/**
 * Each loop over the result gets a generator of its own, because `for await` closes the one that it leaves. The result's
 * own `next` takes single pages.
 */
export function watch<T>(
  session: Session,
  scope: Scope,
  codec: AnyCodec<T>,
  options: WatchOptions,
): AsyncGenerator<WatchPage<T>, never> {
  const feed = new Feed(session, scope, codec, options);
  const closing = new AbortController();
  const loop = () => {
    const leaving = new AbortController();
    return abortedByReturn(leaving, feed.pages([closing.signal, leaving.signal], { inLoop: true }));
  };
  const single = abortedByReturn(closing, feed.pages([closing.signal], { inLoop: false }));
  return Object.assign(single, { [Symbol.asyncIterator]: loop });
}

/** The generator's own `return` would wait for the page that is being read. */
function abortedByReturn<P>(controller: AbortController, pages: AsyncGenerator<P, never>): AsyncGenerator<P, never> {
  const close = pages.return.bind(pages);
  return Object.assign(pages, {
    return(value: never) {
      controller.abort();
      return close(value);
    },
  });
}

/** How far a watch has come. A loop shows that it has handled a page by asking for the next one. */
class Feed<T> {
  private readonly filters: Filters;
  private at: WatchPosition | undefined;
  /** This is undefined until a page has had entries. */
  private bucket: HashedBucket | undefined;
  private unhandled: WatchPage<T> | undefined;
  /** Whether the last call has waited in vain. */
  private idle = false;

  constructor(
    private readonly session: Session,
    private readonly scope: Scope,
    private readonly codec: AnyCodec<T>,
    private readonly options: WatchOptions,
  ) {
    this.filters = { bucket: scope.bucket, prefix: scope.keyBytes, ...hashRange(options.part) };
  }

  /** The pages end without an error when one of the signals aborts. */
  async *pages(ends: AbortSignal[], { inLoop }: { inLoop: boolean }): AsyncGenerator<WatchPage<T>, never> {
    const ended = () => ends.some(({ aborted }) => aborted);
    const own = this.scope.options.signal;
    const signal = AbortSignal.any(own ? [...ends, own] : ends);
    while (!ended()) {
      let page: WatchPage<T>;
      try {
        page = this.unhandled ?? (await this.read(signal));
      } catch (error) {
        if (ended()) break;
        throw error;
      }
      // A repeated page is never complete, because the watch may have fallen behind since.
      const repeatable = inLoop && page.entries.length > 0;
      this.unhandled = repeatable ? { ...page, entries: [...page.entries], complete: false } : undefined;
      yield page;
      if (inLoop) this.unhandled = undefined;
    }
    return undefined as never;
  }

  /** Reads the existing keys if they are due, and else the changes. A failure leaves the position as it is. */
  private async read(signal: AbortSignal): Promise<WatchPage<T>> {
    const { session, filters } = this;
    const { existing, cursor, timeout } = this.options;
    const at =
      this.at ??
      (cursor === undefined ? { feed: EMPTY, scanToken: existing ? EMPTY : undefined } : parseCursor(cursor));
    const deadline = session.deadlineAfter(timeout) + (this.idle ? IDLE_WAIT_MILLIS : 0);
    const scope = { ...this.scope, deadline, options: { ...this.scope.options, signal } };
    // The feed's cursor is taken before the scan, so that it covers the changes during the scan.
    if (at.scanToken && at.feed.length > 0) {
      const { entries, nextPageToken } = await this.fetch(scope, existingRequest(filters, at.scanToken));
      this.at = { ...at, scanToken: nextPageToken.length > 0 ? nextPageToken : undefined };
      return { entries: this.decode(entries), cursor: formatCursor(this.at), complete: false, missingNodes: [] };
    }
    const request = changesRequest(filters, at.feed, this.idle ? IDLE_WAIT_MILLIS : shortWaitMillis(scope));
    // A caller that gives up sooner gets the next page after the short wait.
    this.idle = false;
    const { entries, cursor: feed, complete, missingNodes, caughtUp } = await this.fetch(scope, request);
    this.idle = at.feed.length > 0 && caughtUp && entries.length === 0;
    this.at = { ...at, feed };
    return {
      entries: this.decode(entries),
      cursor: formatCursor(this.at),
      complete: complete && !at.scanToken,
      missingNodes,
    };
  }

  /** For the first entries, it also asks their node for the separator, since the ring may be older than the bucket. */
  private async fetch<R extends PageRequest>(scope: Scope, request: R): Promise<ResponseTo<R>> {
    const { session } = this;
    const call = new Call(session, scope, request, { persistent: true });
    const page = await call.run();
    if (!this.bucket && page.entries.length > 0) {
      await session.learnBucket(scope, call.answeredBy);
      this.bucket = session.ring.bucket(scope.bucket);
    }
    return page;
  }

  private decode(entries: readonly ScanResponse_Entry[]): Versioned<T>[] {
    return entries.map((entry) => listed(this.codec, entry, {}, this.bucket?.separator[0]));
  }
}

function existingRequest(filters: Filters, pageToken: Uint8Array): PageRequest<'scan'> {
  const options = { consistency: Consistency.QUORUM, mode: Mode.STRICT, blockingRepair: false };
  const message = {
    ...filters,
    options,
    pageToken,
    pageSize: 0,
    keysOnly: false,
    latestOnly: false,
    allBuckets: false,
    knowsGroups: true,
  };
  return { kind: 'scan', message };
}

function shortWaitMillis({ deadline }: Scope): number {
  return Math.min(WAIT_MILLIS, Math.max(0, deadline - performance.now()) / 4);
}

function changesRequest(filters: Filters, cursor: Uint8Array, waitMillis: number): PageRequest<'changes'> {
  const wait = cursor.length > 0 ? toDuration(waitMillis) : undefined;
  return { kind: 'changes', message: { ...filters, cursor, wait, withLocks: false } };
}

function hashRange(part: WatchOptions['part']): Pick<Filters, 'firstHash' | 'lastHash'> {
  if (!part) return { firstHash: EMPTY, lastHash: EMPTY };
  const [index, count] = part;
  const firstOf = (share: number) => (BigInt(share) << 128n) / BigInt(count);
  const toBytes = (hash: bigint) => Buffer.from(hash.toString(16).padStart(32, '0'), 'hex');
  return { firstHash: toBytes(firstOf(index)), lastHash: toBytes(firstOf(index + 1) - 1n) };
}
