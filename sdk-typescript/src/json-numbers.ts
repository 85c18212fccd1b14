// Reads and writes the numbers of JSON by their digits, which JSON.parse would round without an error.

/** A number that JSON.stringify writes with exactly this text. */
export interface RawNumber {
  readonly rawJSON: string;
}

/** The compiler's library lacks the access to the source text. */
const withSource = JSON as unknown as {
  parse(text: string, reviver: (name: string, value: unknown, context: { source: string }) => unknown): unknown;
  rawJSON(this: void, text: string): RawNumber;
  isRawJSON(this: void, value: unknown): value is RawNumber;
};

export const { rawJSON: rawNumber, isRawJSON: isRawNumber } = withSource;

/** Parses JSON, and has a function make each number of its text. */
export function parseNumbersWith(text: string, convert: (digits: string) => unknown): unknown {
  return withSource.parse(text, (_, value, { source }) => (typeof value === 'number' ? convert(source) : value));
}

/** Finds each integer beyond 2^53 and each overflow, and little else. A reviver takes several times as long as a parse. */
const MAY_BE_TOO_LARGE = /(?<![\d."])\d{16}|\d[eE]\+?\d{3,}\s*(?:[,}\]]|$)/;

/** @param bigint Whether integers beyond 2^53 become bigints. Otherwise they fail, unless a number has the same digits. */
export function parseJson(text: string, bigint: boolean): unknown {
  if (!MAY_BE_TOO_LARGE.test(text)) return JSON.parse(text);
  return parseNumbersWith(text, (digits) => {
    const number = Number(digits);
    if (Number.isSafeInteger(number)) return number;
    if (/[.eE]/.test(digits)) {
      if (Number.isFinite(number)) return number;
      throw new RangeError(`a number cannot hold ${digits}; read the value as text`);
    }
    if (bigint) return BigInt(digits);
    if (Number.isFinite(number) && exactValue(String(number)) === exactValue(digits)) return number;
    throw new RangeError(`a number cannot hold ${digits}; use json(resolver, { bigint: true })`);
  });
}

/** Returns the same text for all notations of one decimal number. */
export function exactValue(digits: string): string {
  const [, sign, whole, fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:[eE](.+))?$/.exec(digits)!;
  const all = (whole + fraction).replace(/^0+/, '');
  let end = all.length;
  while (all[end - 1] === '0') end--;
  return end === 0 ? '0' : `${sign}${all.slice(0, end)}e${Number(exponent) - fraction.length + all.length - end}`;
}
