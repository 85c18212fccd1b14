// The keys and cursors that the handle of a partition key makes. docs/internals/groups.md has their format, which never changes.
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { invalidRequest } from './errors.js';
import type { SortKey } from './key.js';
import { isWellFormed, kindOf } from './values.js';

const MAX_NUMBER = 2n ** 63n - 1n;
const DIGITS = 20;
const CHECK_BYTES = 8;

/** Converts between the stored sort keys of one partition key, their whole keys, and their cursors. */
export class PartitionKeys {
  readonly prefix: Buffer;

  constructor(
    private readonly bucket: string,
    name: Buffer,
    separatorByte: number,
  ) {
    // In Latin-1, each character stands for one byte.
    const separator = String.fromCharCode(separatorByte);
    const escaped = [...name.toString('latin1')].map((byte) =>
      byte === separator || byte === escapeByte(separator) ? sequenceFor(byte, separator) : byte,
    );
    this.prefix = Buffer.from(escaped.join('') + separator, 'latin1');
  }

  key(stored: Uint8Array): Buffer {
    return Buffer.concat([this.prefix, stored]);
  }

  sortKey(key: Uint8Array): SortKey {
    return decodeSortKey(Buffer.from(key.subarray(this.prefix.length)));
  }

  cursor(key: Uint8Array, reverse: boolean): string {
    const direction = Buffer.of(reverse ? 2 : 1);
    const check = createHash('sha256').update(direction).update(`${this.bucket}\0`).update(key).digest();
    const parts = [direction, check.subarray(0, CHECK_BYTES), key.subarray(this.prefix.length)];
    return Buffer.concat(parts).toString('base64url');
  }

  /** Returns the key behind which the next page begins. */
  keyIn(cursor: string, reverse: boolean): Buffer {
    const key = this.key(Buffer.from(cursor, 'base64url').subarray(1 + CHECK_BYTES));
    if (this.cursor(key, reverse) === cursor) return key;
    const problem = 'the cursor is damaged, or belongs to another bucket, partition key or direction';
    throw invalidRequest(`${problem}; begin again without a cursor`, this.prefix.toString());
  }
}

/** In a key that no handle has made, an escape byte that begins neither of the two sequences stays. */
export function splitKey(key: Buffer, separatorByte: number): { partitionKey: string; sortKey: SortKey } | undefined {
  const end = key.indexOf(separatorByte);
  if (end < 0) return undefined;
  const separator = String.fromCharCode(separatorByte);
  const escape = escapeByte(separator);
  let name = key.subarray(0, end);
  if (name.includes(escape)) {
    const pieces = name.toString('latin1').split(sequenceFor(separator, separator));
    const plain = pieces.map((piece) => piece.replaceAll(sequenceFor(escape, separator), escape));
    name = Buffer.from(plain.join(separator), 'latin1');
  }
  return { partitionKey: textOf(name), sortKey: decodeSortKey(key.subarray(end + 1)) };
}

function escapeByte(separator: string): string {
  return separator === '%' ? '~' : '%';
}

function sequenceFor(byte: string, separator: string): string {
  return escapeByte(separator) + Buffer.from(byte, 'latin1').toString('hex').toUpperCase().replaceAll(separator, '~');
}

function decodeSortKey(stored: Buffer): SortKey {
  if (!beginsAsNumber(stored)) return textOf(stored);
  if (stored.length > DIGITS) return stored.subarray(0, -1).toString();
  const number = BigInt(stored.toString());
  return number <= Number.MAX_SAFE_INTEGER ? Number(number) : number;
}

export function encodeName(name: unknown): Buffer {
  if (name === '') throw invalidRequest('the partition key is empty; give a text of at least one character', '');
  return encodeText('a partition key', name);
}

export function encodeSortKey(sortKey: unknown, what = 'a sort key'): Buffer {
  if (typeof sortKey === 'string') {
    const stored = encodeText(what, sortKey);
    // The zero byte tells the text from the number, and keeps its place among all other texts.
    return beginsAsNumber(stored) ? Buffer.concat([stored, Buffer.of(0)]) : stored;
  }
  if (typeof sortKey !== 'number' && typeof sortKey !== 'bigint') {
    throw new TypeError(`${what} must be a string or a whole number, not of type ${kindOf(sortKey)}; nothing was sent`);
  }
  if (sortKey < 0 || (typeof sortKey === 'bigint' ? sortKey > MAX_NUMBER : !Number.isSafeInteger(sortKey))) {
    const range = `a safe integer from 0, or a bigint from 0 to ${MAX_NUMBER}`;
    throw invalidRequest(`${what} must be ${range}, not ${sortKey}; nothing was sent`, '');
  }
  return Buffer.from(String(sortKey).padStart(DIGITS, '0'));
}

export function encodeBound(what: string, bound: unknown): Buffer {
  if (bound === '') throw invalidRequest(`${what} is empty; nothing was sent; give a sort key`, '');
  return encodeSortKey(bound, what);
}

export function encodeText(what: string, text: unknown): Buffer {
  if (!isWellFormed(text)) throw new TypeError(`${what} must be a string of whole characters; nothing was sent`);
  return Buffer.from(text);
}

/** If the bytes are not UTF-8, those from 0x80 on become lone surrogates. Calls refuse these, while U+FFFD would name another key. */
function textOf(stored: Buffer): string {
  if (isUtf8(stored)) return stored.toString();
  return Array.from(stored, (byte) => String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte)).join('');
}

/** Returns whether the bytes are those of a number, followed by nothing but zero bytes. */
function beginsAsNumber(stored: Buffer): boolean {
  const digits = stored.toString('latin1', 0, DIGITS);
  return /^\d{20}$/.test(digits) && BigInt(digits) <= MAX_NUMBER && stored.subarray(DIGITS).every((byte) => !byte);
}
