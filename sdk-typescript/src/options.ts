// The options of calls and the settings of clients, and the checks that keep any of them from being dropped silently.
import { types } from 'node:util';

/** The options of calls. Reads use only the first three. A misspelt name is a TypeError, and any other unknown one a warning. */
export interface Options {
  /** "local_quorum" needs the client's datacenter if there are several. */
  consistency?: 'one' | 'quorum' | 'all' | 'local_quorum';
  /** Milliseconds, retries included; for each key or page, if there are several. */
  timeout?: number;
  /** Ends the call with the reason INTERRUPTED. */
  signal?: AbortSignal;
  /** Milliseconds after which a written value expires; at least 1000. */
  ttl?: number;
  /** The new value expires when the key's present value does. A ttl then applies only if the key has no value. */
  keepTtl?: boolean;
  /** Of a read: put and delete replace exactly what that has seen. */
  context?: Uint8Array;
  /** Fail with PRECONDITION_FAILED if the key has a value. Of concurrent puts, at most one succeeds. */
  ifAbsent?: boolean;
  /** Fail with PRECONDITION_FAILED if the key has a value that the context has not seen; no lock. */
  ifCurrent?: boolean;
}

/** The settings of a client. A misspelt name is a TypeError, and any other unknown one a warning. */
export interface Settings {
  /** A file with the output of "kvctl cert show"; turns TLS on. */
  ca?: string;
  /** From "kvctl user add". */
  token?: string;
  /** Milliseconds for a call with its retries; 5000 by default. */
  timeout?: number;
  /** Calls prefer the nodes there. */
  datacenter?: string;
  /** This client's name in counters, unique among running clients; random by default. */
  writer?: string;
}

/** In the order of their numbers in the API. */
export const LEVELS = [undefined, 'one', 'quorum', 'all', 'local_quorum'];
const WRITE_OPTIONS: (keyof Options)[] = ['ttl', 'keepTtl', 'context', 'ifAbsent', 'ifCurrent'];
const OPTIONS: (keyof Options)[] = ['consistency', 'timeout', 'signal', ...WRITE_OPTIONS];
const SETTINGS: (keyof Settings)[] = ['ca', 'token', 'timeout', 'datacenter', 'writer'];
/** Conditions and expiries under the names that other stores give them. */
const OF_OTHER_STORES = /^(if|only|ttl|expir|condition|absent|overwrite|max_?age)|ttl$|^(nx|xx|ex|px)$/i;
const MAX_WARNINGS = 100;
const MAX_TIMEOUT = 1e9, MAX_TTL = 1e12;

/** Returns a copy, since the program may change its object while the call waits. */
export function checkedOptions(given: Options): Options {
  checkNames('option', given, OPTIONS);
  const { consistency, signal } = given, context = given.context ?? undefined;
  if (!LEVELS.includes(consistency)) throw new TypeError(`consistency must be one of${LEVELS.join(' ')}`);
  if (context !== undefined && !types.isUint8Array(context)) throw new TypeError('context must be the Uint8Array that a read has given');
  return {
    consistency, signal, context,
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT),
    ttl: millis('ttl', given.ttl, MAX_TTL),
    keepTtl: flag('keepTtl', given.keepTtl),
    ifAbsent: flag('ifAbsent', given.ifAbsent),
    ifCurrent: flag('ifCurrent', given.ifCurrent),
  };
}

/** An empty writer or datacenter, as from an empty environment variable, is not set. */
export function checkedSettings(given: Settings): Settings {
  checkNames('setting', given, SETTINGS);
  const { ca, token, datacenter, writer } = given;
  return { ca, token, timeout: millis('timeout', given.timeout, MAX_TIMEOUT), datacenter: datacenter || undefined, writer: writer || undefined };
}

/** This is no error, because a program may pass the same options to its reads and its writes. */
export function warnOfWriteOptions(options: Options): void {
  for (const name of WRITE_OPTIONS) if (options[name]) warnOnce(`a read ignores ${name}: it changes no expiry and checks no condition`);
}

const warned = new Set<string>();

/** Each text is kept for the life of the process, so it must not include values. */
export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  process.emitWarning(text, 'QuorateWarning');
  warned.add(text);
}

function checkNames(noun: string, given: object, names: readonly string[]): void {
  if (Object.prototype.toString.call(given) !== '[object Object]') throw new TypeError(`${noun}s must be an object with some of ${names.join(', ')}`);
  for (const name of Object.keys(given)) {
    if (names.includes(name)) continue;
    const known = `the ${noun}s are ${names.join(', ')}`;
    if (names.some((meant) => resembles(name, meant)) || (names === OPTIONS && OF_OTHER_STORES.test(name))) {
      throw new TypeError(`unknown ${noun} "${name}"; nothing was sent; ${known}`);
    }
    // No error, because a program may pass a larger object of its own, which the types allow.
    warnOnce(`unknown ${noun} "${name}" is ignored; ${known}`);
  }
}

/** Whether the names differ only in case, separators, the order of letters, or one place of one letter; of two letters in a long name. */
function resembles(given: string, meant: string): boolean {
  const one = [...given.toLowerCase().replace(/[-_ ]/g, '')], other = [...meant.toLowerCase()];
  while (one.length > 0 && one[0] === other[0]) for (const letters of [one, other]) letters.shift();
  while (one.length > 0 && one.at(-1) === other.at(-1)) for (const letters of [one, other]) letters.pop();
  return Math.max(one.length, other.length) <= (meant.length > 5 ? 2 : 1) || one.sort().join() === other.sort().join();
}

/** Also takes a string of digits, as from an environment variable. */
function millis(name: string, value: unknown, limit: number): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== 'boolean' && Math.abs(Number(value)) < limit) return Number(value);
  throw new RangeError(`${name} must be a number below ${limit} ms`);
}

function flag(name: string, value: unknown): boolean {
  if (value && value !== true && value !== 1) throw new TypeError(`${name} must be true or false, not of type ${typeof value}`);
  return Boolean(value);
}
