// Translates the failures that nodes and gRPC report.
import { type ServiceError, status as Code } from '@grpc/grpc-js';
import { QuorateError } from '../errors.js';
import { ErrorInfo, RetryInfo } from '../generated/google/rpc/error_details.js';
import { Status } from '../generated/google/rpc/status.js';
import { EMPTY, toMillis } from '../protocol.js';

export function statusError(address: string, status: Status): QuorateError {
  const detail = (type: string) => status.details.find(({ typeUrl }) => typeUrl.endsWith(type))?.value ?? EMPTY;
  const { reason, metadata } = ErrorInfo.decode(detail('.ErrorInfo'));
  const { retryDelay } = RetryInfo.decode(detail('.RetryInfo'));

  const error = new QuorateError(reason || 'UNKNOWN', `${address}: ${status.message}`);
  error.details = metadata;
  error.retryAfter = retryDelay ? toMillis(retryDelay) : 0;
  return error;
}

/** Uses the fallback reason for a failure that gRPC itself reports, without a status from the node. */
export function grpcError(address: string, cause: Error & Partial<ServiceError>, fallback: string): QuorateError {
  const status = cause.metadata?.get('grpc-status-details-bin')[0];
  if (typeof status === 'object') return statusError(address, Status.decode(status));
  return new QuorateError(fallback, `${address}: ${cause.message}`);
}

/** Translates the failure of a call at a node that has greeted, and so offers the service. */
export function unaryError(address: string, cause: ServiceError): QuorateError {
  if (cause.code === Code.UNIMPLEMENTED && cause.metadata.get('grpc-status-details-bin').length === 0) {
    return new QuorateError(
      'NOT_BUILT',
      `${address} does not know this call; check that all proxies on the way pass it on`,
    );
  }
  return grpcError(address, cause, 'CONNECTION_LOST');
}
