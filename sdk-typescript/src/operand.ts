import { types } from 'node:util';
import { invalidRequest } from './errors.js';
import { isWellFormed, kindOf } from './values.js';

/**
 * What a query of an index compares a field with. A number is sent with the digits of its JSON, and a bigint with all
 * of its own. Give a decimal that no number can hold as a string.
 */
export type Operand = string | Uint8Array | boolean | number | bigint;

/** @internal */
export function encodeOperand(what: string, operand: unknown): Buffer {
  if (isWellFormed(operand)) return Buffer.from(operand);
  if (types.isUint8Array(operand)) return Buffer.from(operand);
  if (typeof operand === 'number' && !Number.isFinite(operand)) {
    const advice = 'nothing was sent; for an open range, omit the bound';
    throw invalidRequest(`${what} must be a finite number, not ${operand}; ${advice}`, '');
  }
  if (typeof operand === 'number' || typeof operand === 'bigint' || typeof operand === 'boolean') {
    return Buffer.from(String(operand));
  }
  const allowed = 'a string of whole characters, a Uint8Array, a boolean, a number or a bigint';
  throw new TypeError(`${what} must be ${allowed}, not of type ${kindOf(operand)}; nothing was sent`);
}
