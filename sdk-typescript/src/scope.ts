import type { Options } from './options.js';

/** What the requests of one method call share. The read and the write of an update have the same scope, for example. */
export interface Scope {
  readonly bucket: string;
  /** The key as errors show it. For a scan, this is the prefix. */
  readonly key: string;
  readonly keyBytes: Buffer;
  /** A time on the clock of `performance.now()`. */
  readonly deadline: number;
  readonly options: Options;
}

/** Returns a string that identifies the key among those of all buckets. Latin-1 keeps any two byte sequences apart. */
export function keyId({ bucket, keyBytes }: Scope): string {
  return `${bucket}\0${keyBytes.toString('latin1')}`;
}
