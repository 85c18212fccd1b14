import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { integer, json, QuorateError, type Report, text, Versioned } from '../src/index.js';

void test('a test can make results', () => {
  const expiresAt = new Date('2030-01-01T00:00:00.250Z');
  const one = Versioned.of('alice', [{ city: 'Oslo' }], { version: 7n, expiresAt });
  assert.deepEqual([one.key, one.value, one.version, one.expiresAt], ['alice', { city: 'Oslo' }, 7n, expiresAt]);
  assert.equal(Versioned.of('bob', []).found, false);
  const several = Versioned.of('key', [3, 1, 2]);
  assert.deepEqual(several.siblings, [3, 1, 2]);
  assert.throws(() => several.value, { reason: 'CONFLICT' });
});

void test('an entry can be printed and returned as JSON', () => {
  const one = Versioned.of('alice', [{ city: 'Oslo' }], { version: 2n ** 60n, expiresAt: new Date('2030-01-01') });
  assert.deepEqual(JSON.parse(JSON.stringify(Object.assign(one, { sortKey: 2n ** 60n }))), {
    key: 'alice',
    sortKey: '1152921504606846976',
    value: { city: 'Oslo' },
    version: '1152921504606846976',
    expiresAt: '2030-01-01T00:00:00.000Z',
  });
  for (const shown of [inspect([one]), String(one)]) assert.match(shown, /key: 'alice'.*city: 'Oslo'/s);
  const several = Versioned.of('bob', [Buffer.of(255), Buffer.from('a')]);
  assert.deepEqual(Object.assign(several, { sortKey: 1 }).toJSON(), {
    key: 'bob',
    sortKey: 1,
    siblings: ['/w==', 'YQ=='],
  });
  assert.deepEqual(Object.assign(Versioned.of('gone', []), { sortKey: 1 }).toJSON(), { key: 'gone', sortKey: 1 });
});

void test('the JSON of a read has its properties beside the value', () => {
  const parsed = (value: unknown) => JSON.parse(JSON.stringify(value)) as Record<string, unknown>;
  const origin = { report: { coordinator: 'n2' } as Report };
  const seen = new Versioned(
    integer,
    'views',
    [{ value: Buffer.from('7'), versionId: '' }],
    Buffer.of(1),
    false,
    origin,
  );
  assert.deepEqual(parsed(seen), { ...parsed(Object.fromEntries(Object.entries(seen))), value: 7 });
  assert.deepEqual([parsed(seen).context, parsed(seen).report], [{ type: 'Buffer', data: [1] }, origin.report]);
  const { key, value, version } = parsed(Versioned.of('name', ['alice'], { version: 3n }));
  assert.deepEqual([key, value, version], ['name', 'alice', '3']);
  assert.match(String(parsed(Versioned.of('large', [1n])).error), /BigInt/);
});

void test('an entry that cannot be decoded can still be printed', () => {
  const broken = new Versioned(integer, 'views', [{ value: Buffer.from('1e3'), versionId: '' }], Buffer.of(), false);
  assert.match(inspect(broken), /views.*CODEC_FAILED/s);
  assert.match(JSON.stringify(broken), /"context".*"error".*no decimal number/);
  assert.throws(() => JSON.stringify(Object.assign(broken, { sortKey: 1 })), /no decimal number/);
});

void test('a failed codec is named, and the key is not', () => {
  const broken = new Versioned(json(), 'secret', [{ value: Buffer.from('hi'), versionId: '' }], Buffer.of(), false);
  const message = /^the codec json cannot read(?!.*secret).*property "key"/;
  assert.throws(() => broken.value, { reason: 'CODEC_FAILED', key: 'secret', message });
  assert.throws(() => text.encode({} as never), /takes a string.*json\(\)/);
});

void test('integers are decimal digits, and are never rounded', () => {
  assert.deepEqual([integer.encode(-17), integer.decode(Buffer.from('-17'))], [Buffer.from('-17'), -17]);
  assert.throws(() => integer.decode(Buffer.from('9007199254740993')), /read it as text/);
  assert.throws(() => integer.encode(1.5), /no safe integer/);
});

void test('the type of reasons has those of the manual, and no others', () => {
  const names = (text: string) => new Set(text.match(/[A-Z_]{2,}/g));
  const rows = readFileSync('../docs/reference/errors.md', 'utf8').match(/^\|`[A-Z_]+`[^|]*/gm) ?? [];
  const union = /type Reason =[^;]*/.exec(readFileSync('src/reasons.ts', 'utf8'));
  assert.deepEqual(names(String(union)), names(rows.join()));
  // @ts-expect-error A misspelt reason does not compile.
  assert.ok(new QuorateError('DEADLINE', 'too late').reason !== 'DEADLIEN');
});
