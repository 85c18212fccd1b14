import type { AnyCodec } from '../codecs.js';
import { invalidRequest, QuorateError } from '../errors.js';
import type { ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { type HashedBucket, keyHash } from '../hash.js';
import type { ScanOptions } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import type { Versioned } from '../versioned.js';
import { checkListing, listed } from './listing.js';
import { formatPosition, parsePosition, type Position, START } from './position.js';

/** Reads a bucket page by page. Its state outlives an iterator, so a second loop continues where the first ended. */
export class Scan<T> {
  private readonly start: Position;
  /** The entries of the present page that the program has not received yet. */
  private remaining: ScanResponse_Entry[] = [];
  private pageToken: Uint8Array = EMPTY;
  /** This is undefined after the last page. */
  private nextPageToken: Uint8Array | undefined;
  private lastKey: Uint8Array | undefined;
  /** This is undefined before the first page. Its id is a part of positions, and its separator divides the keys. */
  private bucket: HashedBucket | undefined;

  /** @param usesPositions Positions contain the bucket's id, so such a scan fails if the ring lacks the bucket. */
  constructor(
    private readonly store: Store,
    private readonly scope: Scope & { readonly options: ScanOptions },
    private readonly codec: AnyCodec<T>,
    private readonly usesPositions: boolean,
  ) {
    const { resumeAfter } = scope.options;
    checkListing('scans', scope);
    this.start = resumeAfter === undefined ? START : parsePosition(resumeAfter);
    this.nextPageToken = this.start.pageToken;
  }

  get position(): string {
    const { bucket, lastKey } = this;
    const pageToken = this.remaining.length > 0 ? this.pageToken : this.nextPageToken;
    if (!lastKey || !bucket) return formatPosition({ pageToken, lastKey: this.start.lastKey });
    return formatPosition({ pageToken, lastKey: { bucketId: bucket.id, hash: this.hash(bucket, lastKey) } });
  }

  get done(): boolean {
    return this.remaining.length === 0 && !this.nextPageToken;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Versioned<T>> {
    while (true) {
      const entry = this.remaining.shift();
      if (entry) yield this.give(entry);
      else if (this.nextPageToken) await this.readPage(this.nextPageToken);
      else return;
    }
  }

  private give(entry: ScanResponse_Entry): Versioned<T> {
    this.lastKey = entry.key;
    return listed(this.codec, entry, this.scope.options, this.bucket?.separator[0]);
  }

  private async readPage(token: Uint8Array): Promise<void> {
    const deadline = this.store.session.deadlineAfter(this.scope.options.timeout);
    const fetchRing = !this.bucket;
    const need = this.usesPositions ? 'required' : 'wanted';
    const page = await this.store.scanPage({ ...this.scope, deadline }, token, fetchRing ? need : undefined);
    // A concurrent loop over the same cursor may have taken this page meanwhile.
    if (token !== this.nextPageToken) return;
    const { ring } = this.store.session;
    if (fetchRing) this.bucket = this.usesPositions ? this.checkedBucket() : ring.bucket(this.scope.bucket);

    const firstNew = page.entries.findIndex(({ key }) => this.isAfterStart(key));
    this.remaining = firstNew < 0 ? [] : page.entries.slice(firstNew);
    this.pageToken = token;
    this.nextPageToken = page.nextPageToken.length > 0 ? page.nextPageToken : undefined;
  }

  private checkedBucket(): HashedBucket {
    const { bucket, key } = this.scope;
    const found = this.store.session.ring.bucket(bucket);
    if (!found) {
      const message = `the bucket "${bucket}" was created or dropped while its scan began; try again`;
      throw new QuorateError('BUCKET_NOT_FOUND', message, key);
    }
    const { id } = found;
    const resumedId = this.start.lastKey?.bucketId ?? id;
    if (resumedId !== id) {
      const problem = `the position belongs to the bucket with id ${resumedId}, but "${bucket}" has id ${id}`;
      throw invalidRequest(`${problem}; scan without resumeAfter`, key);
    }
    return found;
  }

  private isAfterStart(key: Uint8Array): boolean {
    const { lastKey } = this.start;
    return !lastKey || !this.bucket || this.hash(this.bucket, key).compare(lastKey.hash) > 0;
  }

  private hash(bucket: HashedBucket, key: Uint8Array): Buffer {
    return keyHash(this.store.session.ring.hashSeed, bucket, key);
  }
}
