// Converts a program's values for the codecs, and refuses those whose content JavaScript would drop without an error.
import { types } from 'node:util';

/** For example "Object", "Map" or "String". Instances of a program's own classes are "Object". */
const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice('[object '.length, -1);

export const isThenable = (value: unknown): boolean => typeof (value as { then?: unknown } | null | undefined)?.then === 'function';

/** Whether the properties of an object are its content, unlike those of a Map, an Error or a Promise. */
function isRecord(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || isThenable(value)) return false;
  return kindOf(value) === 'Object' || (!(Symbol.iterator in value) && !types.isNativeError(value) && Object.keys(value).length > 0);
}

export function toJson(value: unknown): string {
  const text = JSON.stringify(value, refuseLoss) as string | undefined;
  if (text === undefined) throw new TypeError(`JSON cannot hold a value of type ${typeof value}`);
  return text;
}

/** Gets each value after its toJSON. Properties that are undefined or methods are left out, as usual. */
function refuseLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  let kept = true;
  if (typeof value === 'number') kept = Number.isFinite(value);
  else if (value === null) kept = !types.isDate(this[name]); // an invalid Date
  else if (typeof value === 'object') kept = Array.isArray(value) || isRecord(value) || types.isBoxedPrimitive(value);
  else if (value === undefined || typeof value === 'function' || typeof value === 'symbol') kept = !Array.isArray(this);
  if (kept) return value;
  const what = typeof value === 'number' ? String(value) : `the ${kindOf(this[name])} value`;
  throw new TypeError(`JSON would lose ${what}${name && ` at "${name}"`}; use plain objects, arrays, strings, finite numbers, booleans and null`);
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
