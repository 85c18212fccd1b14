export type { ActionOptions, Bounds, Condition, PutExpiry, Ttl } from './action-options.js';
export { Bucket, type Cursor } from './bucket.js';
export { Client } from './client.js';
export {
  bytes,
  type Codec,
  counter,
  integer,
  json,
  type JsonOptions,
  latest,
  map,
  type Merged,
  set,
  text,
} from './codecs.js';
export type { Counters } from './counters.js';
export { DELETE } from './deletion.js';
export {
  type FailedAction,
  LeaseHeldError,
  LeaseLostError,
  ManyKeysError,
  MapConflictError,
  QuorateError,
} from './errors.js';
export type { Key, SortKey } from './key.js';
export type { Lease, LeaseOptions } from './lease.js';
export type { CallEvent, CallListener } from './listener.js';
export type { Operand } from './operand.js';
export type {
  CountOptions,
  IndexCountOptions,
  IndexPageOptions,
  IndexQueryOptions,
  Options,
  PageOptions,
  PartitionQueryOptions,
  QueryOptions,
  ScanOptions,
  WatchOptions,
} from './options.js';
export { Partition, type PartitionPage } from './partition.js';
export type { Reason } from './reasons.js';
export type { IncrementResult, Report, WriteResult } from './results.js';
export { Index, type IndexPage } from './secondary-index.js';
export type { Settings } from './settings.js';
export {
  type ActionResult,
  type CommitOptions,
  type TransactGetOptions,
  Transaction,
  type TransactOptions,
} from './transaction.js';
export type { Tx } from './tx.js';
export { type EntryJson, type PartitionEntry, Versioned } from './versioned.js';
export type { WatchPage } from './watch.js';
