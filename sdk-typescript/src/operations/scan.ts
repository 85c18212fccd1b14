import type { AnyCodec } from '../codecs.js';
import { invalidRequest, QuorateError } from '../errors.js';
import { refuseTouch } from '../expiry.js';
import type { ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { keyHash } from '../hash.js';
import { type ScanOptions, warnOfWriteOptions } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import { Versioned } from '../versioned.js';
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
  private bucketId: number | undefined;

  /** @param usesPositions Positions contain the bucket's id, and finding the current one costs a request. */
  constructor(
    private readonly store: Store,
    private readonly scope: Scope & { readonly options: ScanOptions },
    private readonly codec: AnyCodec<T>,
    private readonly usesPositions: boolean,
  ) {
    const { resumeAfter, mode } = scope.options;
    refuseTouch(scope);
    if (mode === 'sloppy') throw invalidRequest('scans are always strict; nothing was sent; omit mode', scope.key);
    warnOfWriteOptions(scope.options);
    this.start = resumeAfter === undefined ? START : parsePosition(resumeAfter);
    this.nextPageToken = this.start.pageToken;
  }

  get position(): string {
    const { bucketId, lastKey } = this;
    const pageToken = this.remaining.length > 0 ? this.pageToken : this.nextPageToken;
    if (!lastKey || bucketId === undefined) return formatPosition({ pageToken, lastKey: this.start.lastKey });
    return formatPosition({ pageToken, lastKey: { bucketId, hash: this.hash(bucketId, lastKey) } });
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

  private give({ key, siblings, context, partial }: ScanResponse_Entry): Versioned<T> {
    this.lastKey = key;
    const keyBytes = Buffer.from(key);
    const { keysOnly } = this.scope.options;
    return new Versioned(this.codec, keyBytes.toString(), siblings, context, partial, { keyBytes, keysOnly });
  }

  private async readPage(token: Uint8Array): Promise<void> {
    const deadline = this.store.session.deadlineAfter(this.scope.options.timeout);
    const fetchRing = this.usesPositions && this.bucketId === undefined;
    const page = await this.store.scanPage({ ...this.scope, deadline }, token, { fetchRing });
    // A concurrent loop over the same cursor may have taken this page meanwhile.
    if (token !== this.nextPageToken) return;
    if (fetchRing) this.bucketId = this.checkedBucketId();

    const firstNew = page.entries.findIndex(({ key }) => this.isAfterStart(key));
    this.remaining = firstNew < 0 ? [] : page.entries.slice(firstNew);
    this.pageToken = token;
    this.nextPageToken = page.nextPageToken.length > 0 ? page.nextPageToken : undefined;
  }

  private checkedBucketId(): number {
    const { bucket, key } = this.scope;
    const id = this.store.session.ring.bucketId(bucket);
    if (id === undefined) {
      const message = `the bucket "${bucket}" was created or dropped while its scan began; try again`;
      throw new QuorateError('BUCKET_NOT_FOUND', message, key);
    }
    const resumedId = this.start.lastKey?.bucketId ?? id;
    if (resumedId !== id) {
      const problem = `the position belongs to the bucket with id ${resumedId}, but "${bucket}" has id ${id}`;
      throw invalidRequest(`${problem}; scan without resumeAfter`, key);
    }
    return id;
  }

  private isAfterStart(key: Uint8Array): boolean {
    const { lastKey } = this.start;
    return !lastKey || this.hash(lastKey.bucketId, key).compare(lastKey.hash) > 0;
  }

  private hash(bucketId: number, key: Uint8Array): Buffer {
    return keyHash(this.store.session.ring.hashSeed, bucketId, key);
  }
}
