// Completes the errors of transactions. A node names actions only by their indexes, and the client knows their keys.
import { type FailedAction, LeaseLostError, QuorateError } from './errors.js';

interface Part {
  readonly bucket: string;
  readonly key: Uint8Array;
}

/** Returns an error that names the key of its action, or no key if it has none. `isLease` tells the checks of leases. */
export function withKeys(
  error: QuorateError,
  parts: readonly Part[],
  isLease: (index: number) => boolean,
): QuorateError {
  const { reason, details, retryAfter, outcomeUnknown } = error;
  const described = actionAt(parts, details['action']);
  if (!described) return Object.assign(error, { key: undefined });

  const failed = reason === 'PRECONDITION_FAILED' ? failedActions(parts, details) : [];
  const lost = failed.find(({ index }) => isLease(index));
  const message = `the key ${nameOf(described)}: ${error.message.replace(` (${reason})`, '')}`;
  const advice = 'stop the work that it protects, and take a new lease';
  const named = lost
    ? new LeaseLostError(`the lease ${nameOf(lost)} is no longer held; ${advice}; ${message}`, described.key)
    : new QuorateError(reason, message, described.key, error.cause);
  return Object.assign(named, { details: { ...details, ...named.details }, retryAfter, outcomeUnknown, failed });
}

export function nameOf({ bucket, key }: Pick<FailedAction, 'bucket' | 'key'>): string {
  return `'${key}' in bucket ${bucket}`;
}

/** Reads a list such as "if_version:0,3 at_least:2". A node of version 1.4.0 sends none, and names only one action. */
function failedActions(parts: readonly Part[], details: Record<string, string>): FailedAction[] {
  const groups = details['failed'] ?? `${details['condition'] ?? ''}:${details['action']}`;
  const failed = groups.split(' ').flatMap((group) => {
    const [condition = '', indexes = ''] = group.split(':');
    return indexes.split(',').flatMap((digits) => {
      const action = actionAt(parts, digits);
      return action ? [{ ...action, condition: condition as FailedAction['condition'] }] : [];
    });
  });
  return failed.sort((a, b) => a.index - b.index);
}

function actionAt(parts: readonly Part[], digits = ''): Omit<FailedAction, 'condition'> | undefined {
  const index = Number.parseInt(digits);
  const part = parts[index];
  if (!part) return undefined;
  const keyBytes = Buffer.from(part.key);
  return { index, bucket: part.bucket, key: keyBytes.toString(), keyBytes };
}
