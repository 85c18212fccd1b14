// The client composes some calls of gets and puts. Nodes cannot refuse those as a whole, so the client checks the type.
import { QuorateError } from './errors.js';
import type { BucketType } from './ring.js';
import type { Scope } from './scope.js';

/** A call, as an error names it, and the types of buckets that can serve it. */
export interface Demand {
  readonly call: string;
  readonly types: readonly BucketType[];
}

export const UPDATE: Demand = { call: 'an update', types: ['linearizable', 'siblings'] };
export const MEMBERS: Demand = { call: 'listing members', types: ['set'] };
export const LEASE: Demand = { call: 'a lease', types: ['linearizable'] };
export const TRANSACTION: Demand = { call: 'a transaction', types: ['linearizable'] };

const INSTEAD_OF_UPDATE: Partial<Record<BucketType, string>> = {
  latest: 'put',
  counter: 'increment',
  set: 'add and remove',
};

export function wrongType({ bucket, key }: Scope, type: BucketType, demand: Demand): QuorateError {
  const { call, types } = demand;
  const instead = demand === UPDATE && type in INSTEAD_OF_UPDATE ? `${INSTEAD_OF_UPDATE[type]} here, or ` : '';
  const fitting = types.join(' or ');
  const problem = `bucket ${bucket} has the type ${type}, which cannot serve ${call}`;
  const message = `${problem}; nothing was written; use ${instead}a bucket of the type ${fitting}`;
  const error = new QuorateError('WRONG_BUCKET_TYPE', message, key);
  error.details = { bucket, type, call, fitting_type: fitting };
  return error;
}
