export { Bucket, Client, DELETE } from './bucket.js';
export type { Options } from './call.js';
export { bytes, counter, json, latest, map, set, Versioned, type Codec, type Merged } from './codecs.js';
export { ManyKeysError, QuorateError } from './errors.js';
export type { Settings } from './session.js';
