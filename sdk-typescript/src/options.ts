import { types } from 'node:util';
import { checkNames, flag, MAX_TIMEOUT_MILLIS, millis, oneOf, resembles, type Vocabulary } from './arguments.js';
import { warnOnce } from './warnings.js';

/** The options of a call. A misspelt name is a TypeError, and any other unknown name causes a warning. */
export interface Options {
  /** How many replicas must answer. With several datacenters, "local_quorum" needs the setting `datacenter`. */
  consistency?: 'one' | 'quorum' | 'all' | 'local_quorum';
  /** The milliseconds that the call may take, including its retries. Each of many keys or pages gets that time. */
  timeout?: number;
  /** Ends the call with the reason INTERRUPTED. */
  signal?: AbortSignal;
  /** The milliseconds after which the written value expires. The minimum is 1000. */
  ttl?: number;
  /** Makes the new value expire when the present one does. A `ttl` then applies only if the key has no value. */
  keepTtl?: boolean;
  /** Makes a put or delete replace exactly the values that the call which returned this context has seen. */
  context?: Uint8Array;
  /** Makes a write fail with PRECONDITION_FAILED if the key has a value. Of concurrent puts, at most one succeeds. */
  ifAbsent?: boolean;
  /** Makes a write fail with PRECONDITION_FAILED if the key has a value that `context` has not seen. It is no lock. */
  ifCurrent?: boolean;
}

const CONSISTENCIES = ['one', 'quorum', 'all', 'local_quorum'] as const;
const MAX_TTL_MILLIS = 1e12;
const WRITE_OPTIONS = ['ttl', 'keepTtl', 'context', 'ifAbsent', 'ifCurrent'] as const;
const SPELL_CHECKED = ['consistency', 'timeout', 'signal', ...WRITE_OPTIONS];
/** Matches the names that other stores give to conditions and expiries. */
const OF_OTHER_STORES = /^(if|only|ttl|expir|condition|absent|overwrite|max_?age)|ttl$|^(nx|xx|ex|px)$/i;

const OPTIONS: Vocabulary = {
  noun: 'option',
  names: SPELL_CHECKED,
  isMistake: (name) => OF_OTHER_STORES.test(name) || SPELL_CHECKED.some((known) => resembles(name, known)),
};

/** Returns a checked copy, since the program may change its object while the call waits. */
export function checkedOptions(given: Options, vocabulary = OPTIONS): Options {
  checkNames(given, vocabulary);
  const context = given.context ?? undefined;
  if (context !== undefined && !types.isUint8Array(context)) {
    throw new TypeError('context must be the Uint8Array that a read has given');
  }
  return {
    consistency: oneOf('consistency', given.consistency, CONSISTENCIES),
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS),
    signal: given.signal,
    ttl: millis('ttl', given.ttl, MAX_TTL_MILLIS),
    keepTtl: flag('keepTtl', given.keepTtl),
    context: context && Buffer.from(context),
    ifAbsent: flag('ifAbsent', given.ifAbsent),
    ifCurrent: flag('ifCurrent', given.ifCurrent),
  };
}

/** Warns of options that a read ignores. They are no error, since reads and writes may share one object of options. */
export function warnOfWriteOptions(options: Options): void {
  for (const name of WRITE_OPTIONS) {
    if (options[name]) warnOnce(`a read ignores ${name}: it changes no expiry and checks no condition`);
  }
}
