// What scans and queries share.
import type { AnyCodec } from '../codecs.js';
import { invalidRequest } from '../errors.js';
import { refuseTouch } from '../expiry.js';
import type { ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { warnOfWriteOptions } from '../options.js';
import { KEYS_ONLY_CONTEXT } from '../protocol.js';
import type { Scope } from '../scope.js';
import { Versioned } from '../versioned.js';

export function checkListing(calls: 'scans' | 'queries', scope: Scope): void {
  refuseTouch(scope);
  if (scope.options.mode === 'sloppy') {
    throw invalidRequest(`${calls} are always strict; nothing was sent; omit mode`, scope.key);
  }
  warnOfWriteOptions(scope.options);
}

export function listed<T>(
  codec: AnyCodec<T>,
  { key, siblings, context, partial }: ScanResponse_Entry,
  { keysOnly }: { keysOnly?: boolean },
): Versioned<T> {
  const keyBytes = Buffer.from(key);
  const seen = keysOnly ? Buffer.from(KEYS_ONLY_CONTEXT) : context;
  return new Versioned(codec, keyBytes.toString(), siblings, seen, partial, { keyBytes, keysOnly });
}
