import type { AnyCodec } from './codecs.js';
import type { Options } from './options.js';

/** A key of a bucket or of a partition, in a transaction. */
export interface Item<T> {
  readonly bucket: string;
  readonly codec: AnyCodec<T>;
  /** The key or the sort key, as errors show it. */
  readonly shown: string;
  /** Returns the whole key. */
  locate(options: Options): Promise<Buffer>;
}
