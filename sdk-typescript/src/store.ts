import { randomUUID } from 'node:crypto';
import { Call, type RetryRules } from './call.js';
import { expiryOfPut } from './expiry.js';
import type { GetResponse, ReadOptions, ScanResponse, WriteOptions } from './generated/quorate/kv/v1/kv_service.js';
import { Consistency, Mode, Report, type Sibling } from './generated/quorate/kv/v1/types.js';
import { EMPTY, type KeyRequest, type ResponseTo, type WriteRequest } from './protocol.js';
import type { WriteResult } from './results.js';
import type { Scope } from './scope.js';
import type { Session } from './session.js';

const CONSISTENCIES = {
  one: Consistency.ONE,
  quorum: Consistency.QUORUM,
  all: Consistency.ALL,
  local_quorum: Consistency.LOCAL_QUORUM,
};

/** A put, or a delete if it has no value. */
export interface Write {
  readonly value?: Uint8Array;
  readonly context: Uint8Array;
  /** Whether the client remembered the context from its own last write, rather than getting it from the program. */
  readonly carried?: boolean;
  /** The values that were read before, from which `keepTtl` takes the expiry. */
  readonly replaced?: readonly Sibling[];
}

/** Reads and writes bytes. It turns options into requests, and knows nothing of codecs. */
export class Store {
  /** @param quorums With "strict-majority", every request needs at least a majority of the key's owners. */
  constructor(
    readonly session: Session,
    private readonly quorums: 'as-requested' | 'strict-majority',
  ) {}

  read(scope: Scope, rules?: RetryRules): Promise<GetResponse> {
    const message = {
      bucket: scope.bucket,
      key: scope.keyBytes,
      options: this.quorum(scope),
    };
    return this.send(scope, { kind: 'get', message }, rules);
  }

  async write(scope: Scope, write: Write, rules?: RetryRules): Promise<WriteResult> {
    const response = await this.send(scope, this.writeRequest(scope, write), rules);
    this.session.contexts.set(scope, response.context);
    return resultOf(response);
  }

  scanPage(scope: Scope, pageToken: Uint8Array): Promise<ScanResponse> {
    const message = {
      bucket: scope.bucket,
      prefix: scope.keyBytes,
      options: this.quorum(scope),
      pageToken,
      pageSize: 0,
      keysOnly: false,
      latestOnly: false,
      allBuckets: false,
      firstHash: EMPTY,
      lastHash: EMPTY,
    };
    const call = new Call(this.session, scope, { kind: 'scan', message });
    return call.run();
  }

  private writeRequest(scope: Scope, { value, context, carried = false, replaced = [] }: Write): WriteRequest {
    const { bucket, keyBytes: key } = scope;
    const { consistency, mode } = this.quorum(scope);
    const options: WriteOptions = {
      consistency,
      mode,
      ifAbsent: scope.options.ifAbsent ?? false,
      ifCurrent: scope.options.ifCurrent ?? false,
      carried,
      requestId: Buffer.from(randomUUID()),
      attempt: 1,
      returnSiblings: false,
    };
    if (!value) return { kind: 'delete', message: { bucket, key, context, options } };
    Object.assign(options, expiryOfPut(scope, replaced));
    return { kind: 'put', message: { bucket, key, value, context, options } };
  }

  private quorum({ options: { consistency } }: Scope): ReadOptions {
    if (this.quorums === 'as-requested') {
      return {
        consistency: consistency ? CONSISTENCIES[consistency] : Consistency.UNSPECIFIED,
        mode: Mode.UNSPECIFIED,
      };
    }
    const majority = !consistency || consistency === 'one' ? 'quorum' : consistency;
    return { consistency: CONSISTENCIES[majority], mode: Mode.STRICT };
  }

  private send<R extends KeyRequest>(scope: Scope, request: R, rules?: RetryRules): Promise<ResponseTo<R>> {
    const call = new Call(this.session, scope, request, rules);
    return call.run();
  }
}

export function resultOf({ context, report }: Pick<GetResponse, 'context' | 'report'>): WriteResult {
  return { context, report: report ?? Report.decode(EMPTY) };
}
