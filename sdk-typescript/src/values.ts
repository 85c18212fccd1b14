// Converts a program's values for the codecs, and refuses those whose content JavaScript would drop without an error.
import { types } from 'node:util';
import { rawNumber } from './json-numbers.js';

/** Returns a name such as "Object", "Map" or "String". Unlike `instanceof`, it works for values of other realms. */
export const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Returns whether UTF-8 can hold a string. It would turn a lone surrogate into U+FFFD, and different keys into one. */
export function isWellFormed(value: unknown): value is string {
  return typeof value === 'string' && !/\p{Surrogate}/u.test(value);
}

export const isThenable = (value: unknown): boolean =>
  typeof (value as { then?: unknown } | null | undefined)?.then === 'function';

/** Returns whether the properties of an object are its content, unlike those of a Map, an Error or a Promise. */
function isRecord(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || isThenable(value)) return false;
  return (
    kindOf(value) === 'Object' ||
    (!(Symbol.iterator in value) && !types.isNativeError(value) && Object.keys(value).length > 0)
  );
}

export function toJson(value: unknown, bigint: boolean): string {
  const text = JSON.stringify(value, bigint ? writeBigint : refuseLoss) as string | undefined;
  if (text === undefined) throw new TypeError(`JSON cannot hold a value of type ${typeof value}`);
  return text;
}

/** This replacer for JSON.stringify gets each value after its toJSON, and the value's container as `this`. */
function refuseLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  if (survivesJson(value, this, name)) return value;
  const what = typeof value === 'number' ? String(value) : `the ${kindOf(this[name])} value`;
  const advice = 'use plain objects, arrays, strings, finite numbers, booleans and null';
  throw new TypeError(`JSON would lose ${what}${name && ` at "${name}"`}; ${advice}`);
}

/** Looks into the container, because programs often give BigInt a toJSON that makes a string. */
function writeBigint(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const integer = [this[name], value].find((each) => typeof each === 'bigint');
  return integer === undefined ? refuseLoss.call(this, name, value) : rawNumber(String(integer));
}

function survivesJson(value: unknown, container: Record<string, unknown>, name: string): boolean {
  switch (typeof value) {
    case 'number':
      return Number.isFinite(value);
    case 'object':
      // The toJSON of an invalid Date returns null.
      if (value === null) return !types.isDate(container[name]);
      return Array.isArray(value) || isRecord(value) || types.isBoxedPrimitive(value);
    case 'undefined':
    case 'function':
    case 'symbol':
      // An object leaves these out, as programs expect, but an array turns them into null.
      return !Array.isArray(container);
    default:
      return true;
  }
}

export function itemsOf(value: unknown): string[] {
  if (Array.isArray(value) || types.isSet(value)) return [...(value as Iterable<string>)];
  throw new TypeError(`a set must be an array or a Set of strings, not of type ${kindOf(value)}`);
}

export function entriesOf(value: unknown): Map<string, string> {
  if (types.isMap(value)) return value as Map<string, string>;
  if (isRecord(value)) return new Map(Object.entries(value as Record<string, string>));
  throw new TypeError(`a map must be an object or a Map of strings, not of type ${kindOf(value)}`);
}

export function integerOf(value: unknown): bigint {
  if (typeof value === 'number' || typeof value === 'bigint') return BigInt(value);
  throw new TypeError(`a counter must be an integer, not of type ${kindOf(value)}`);
}
