// Translates the options for expiry into the fields of requests.
import { invalidRequest } from './errors.js';
import type { Duration } from './generated/google/protobuf/duration.js';
import type { WriteOptions } from './generated/quorate/kv/v1/kv_service.js';
import type { Sibling } from './generated/quorate/kv/v1/types.js';
import { toDuration, toMillis } from './protocol.js';
import type { Scope } from './scope.js';
import { warnOnce } from './warnings.js';

/** Returns when the last of the values expires, or undefined if there is no value or one that never expires. */
export function latestExpiry(siblings: readonly Pick<Sibling, 'expireTime'>[]): Sibling['expireTime'] {
  let latest: Sibling['expireTime'];
  for (const { expireTime } of siblings) {
    if (!expireTime) return undefined;
    if (!latest || toMillis(expireTime) > toMillis(latest)) latest = expireTime;
  }
  return latest;
}

/** Returns the expiry fields of a put that replaces these values. */
export function expiryOfPut({ key, options }: Scope, replaced: readonly Sibling[]): Partial<WriteOptions> {
  const expireAfter = lifetime('ttl', options.ttl, key);
  if (!options.keepTtl || replaced.length === 0) return { expireAfter };

  const expireTime = latestExpiry(replaced);
  return { keptExpiry: { expireTime } };
}

/** Converts an option that sets a value's life, and warns if it looks like a number of seconds. */
export function lifetime(option: string, millis: number | undefined, key: string): Duration | undefined {
  if (millis === undefined) return undefined;
  if (millis <= 0) {
    throw invalidRequest(`${option} must be above 0, not ${millis}; nothing was written; omit it for the default`, key);
  }
  if (millis < 1000) warnOnce(`${option} is in milliseconds: a ${option} below 1000 is less than a second`);
  return toDuration(millis);
}

export function refuseTouch({ key, options }: Scope): void {
  if (options.touch !== undefined) {
    throw invalidRequest('only get, read and getMany can touch a key; nothing was sent; give a write a ttl', key);
  }
}
