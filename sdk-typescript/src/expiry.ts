// The fields of WriteOptions that say when the value of a put expires.
import type { Call } from './call.js';
import { QuorateError } from './errors.js';
import { warnOnce } from './options.js';
import type { Timestamp } from './generated/google/protobuf/timestamp.js';
import type { WriteOptions } from './generated/quorate/kv/v1/kv_service.js';
import { toDuration, toMillis } from './protocol.js';

const MAX_LIFE_SECONDS = 3650 * 86400;

/** @internal `expiries` has the Timestamp of each value that a read has shown; it is undefined for a value that does not expire. */
export function addExpiry(fields: WriteOptions, { key, options: { ttl, keepTtl } }: Call, expiries: readonly (Timestamp | undefined)[]): void {
  if (ttl !== undefined && ttl < 1000) {
    if (ttl <= 0) throw new QuorateError('REQUEST_INVALID', `ttl must be above 0, not ${ttl}; nothing was written; omit it for the default`, key);
    warnOnce('ttl is in milliseconds: a value with a ttl below 1000 expires after one second');
  }
  if (!keepTtl || !expiries.length) {
    if (ttl !== undefined) fields.expireAfter = toDuration(ttl);
  } else if (expiries.some((expiry) => !expiry)) {
    fields.keptExpiry = {};
  } else {
    const latest = (expiries as Timestamp[]).reduce((a, b) => (seconds(a) > seconds(b) ? a : b));
    // Only nodes that do not know kept_expiry use the time that is left.
    const secondsLeft = Math.min(Math.max(Math.ceil(seconds(latest) - Date.now() / 1000), 1), MAX_LIFE_SECONDS);
    fields.expireAfter = toDuration(1000 * secondsLeft);
    fields.keptExpiry = { expireTime: latest };
  }
}

function seconds(timestamp: Timestamp): number {
  return toMillis(timestamp) / 1000;
}
