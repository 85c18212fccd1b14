export { Bucket } from './bucket.js';
export { Client } from './client.js';
export { bytes, type Codec, counter, json, latest, map, type Merged, set } from './codecs.js';
export type { Counters } from './counters.js';
export { DELETE } from './deletion.js';
export { ManyKeysError, QuorateError } from './errors.js';
export type { Options } from './options.js';
export type { Settings } from './settings.js';
export { Versioned } from './versioned.js';
