// The fields of WriteOptions that say when the value of a put expires.
import type { Call } from './call.js';
import { QuorateError } from './errors.js';
import { warnOnce } from './options.js';
import { Fields, Writer } from './wire.js';

const MAX_LIFE_SECONDS = 3650 * 86400;

/** @internal `expiries` has the Timestamp of each value that a read has shown; it is empty for a value that does not expire. */
export function addExpiry(fields: Writer, { key, options: { ttl, keepTtl } }: Call, expiries: readonly Buffer[]): void {
  if (ttl !== undefined && ttl < 1000) {
    if (ttl <= 0) throw new QuorateError('REQUEST_INVALID', `ttl must be above 0, not ${ttl}; nothing was written; omit it for the default`, key);
    warnOnce('ttl is in milliseconds: a value with a ttl below 1000 expires after one second');
  }
  if (!keepTtl || !expiries.length) {
    if (ttl !== undefined) fields.duration(9, ttl);
  } else if (expiries.some((expiry) => !expiry.length)) {
    fields.data(12, new Writer());
  } else {
    const latest = expiries.reduce((a, b) => (seconds(a) > seconds(b) ? a : b));
    // Only nodes that do not know kept_expiry use the time that is left.
    const secondsLeft = Math.min(Math.max(Math.ceil(seconds(latest) - Date.now() / 1000), 1), MAX_LIFE_SECONDS);
    fields.duration(9, 1000 * secondsLeft).data(12, new Writer().data(1, latest));
  }
}

function seconds(timestamp: Buffer): number {
  const fields = new Fields(timestamp);
  return fields.number(1) + fields.number(2) / 1e9;
}
