export { Bucket, Client, DELETE } from './bucket.js';
export { bytes, counter, json, latest, map, set, Versioned, type Codec, type Merged } from './codecs.js';
export { ManyKeysError, QuorateError } from './errors.js';
export type { Options, Settings } from './options.js';
