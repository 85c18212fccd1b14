// Checks options and settings at run time, because JavaScript programs have no compiler to do it.
import { kindOf } from './values.js';
import { warnOnce } from './warnings.js';

export const MAX_TIMEOUT_MILLIS = 1e9;

/** The properties that an object of options or settings may have. */
export interface Vocabulary {
  readonly noun: string;
  readonly names: readonly string[];
  /** Returns whether an unknown name was probably meant as one of the known ones. */
  isMistake(name: string): boolean;
}

/** Throws for a misspelt name. Other unknown names only warn, since the types let a program pass a larger object. */
export function checkNames(given: object, vocabulary: Vocabulary): void {
  const { noun, names } = vocabulary;
  if (kindOf(given) !== 'Object') throw new TypeError(`${noun}s must be an object with some of ${names.join(', ')}`);
  for (const name of Object.keys(given)) {
    if (names.includes(name)) continue;
    const advice = `the ${noun}s are ${names.join(', ')}`;
    if (names.some((known) => normalized(known) === normalized(name)) || vocabulary.isMistake(name)) {
      throw new TypeError(`unknown ${noun} "${name}"; nothing was sent; ${advice}`);
    }
    warnOnce(`unknown ${noun} "${name}" is ignored; ${advice}`);
  }
}

/** Returns whether two names differ only in the order of their letters, or in one letter; in two if the name is long. */
export function resembles(given: string, known: string): boolean {
  const one = [...normalized(given)];
  const other = [...normalized(known)];
  while (one.length > 0 && one[0] === other[0]) {
    one.shift();
    other.shift();
  }
  while (one.length > 0 && one.at(-1) === other.at(-1)) {
    one.pop();
    other.pop();
  }
  const tolerance = known.length > 5 ? 2 : 1;
  return Math.max(one.length, other.length) <= tolerance || one.sort().join() === other.sort().join();
}

function normalized(name: string): string {
  return name.toLowerCase().replace(/[-_ ]/g, '');
}

/** Accepts a number, or a string of digits such as an environment variable holds. */
export function millis(name: string, value: unknown, limit: number): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== 'boolean' && Math.abs(Number(value)) < limit) return Number(value);
  throw new RangeError(`${name} must be a number below ${limit} ms`);
}

export function count(name: string, value: unknown): number | undefined {
  if (value === undefined || value === null) return undefined;
  const number = typeof value === 'boolean' ? NaN : Number(value);
  if (Number.isInteger(number) && number >= 1 && number < 2 ** 31) return number;
  const given = typeof value === 'number' || !Number.isNaN(number) ? number : `of type ${kindOf(value)}`;
  throw new RangeError(`${name} must be an integer from 1 to ${2 ** 31 - 1}, not ${given}`);
}

export function int64(name: string, value: unknown): bigint {
  if (typeof value !== 'number' && typeof value !== 'bigint') {
    throw new TypeError(`${name} must be a number or a bigint, not of type ${kindOf(value)}`);
  }
  if (typeof value === 'bigint' ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value))
    return BigInt(value);
  throw new RangeError(`${name} must be a safe integer, or a bigint that fits into 64 bits with a sign, not ${value}`);
}

export function flag(name: string, value: unknown): boolean {
  if (!value || value === true || value === 1) return Boolean(value);
  throw new TypeError(`${name} must be true or false, not of type ${typeof value}`);
}

export function oneOf<T extends string>(name: string, value: T | undefined, allowed: readonly T[]): T | undefined {
  if (value === undefined || allowed.includes(value)) return value;
  throw new TypeError(`${name} must be one of ${allowed.join(' ')}`);
}
