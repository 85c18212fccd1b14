import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { encodeReplacement, resolveValue, tombstoneValueOf, withDeletes } from '../src/coding.js';
import { type Codec, counter, json, map, MapConflictError, text } from '../src/index.js';
import { encodeEntries, mergeSiblings, unknownDelete } from '../src/merged.js';
import { restoreUnknown } from '../src/unknown.js';
import { rowsOf } from './vectors.js';

const show = (data: Uint8Array) => Buffer.from(data).toString();
const fromHex = (hex: string) =>
  Buffer.from(
    hex.replace(/\((\w+)\*(\d+)\)/g, (_, part: string, count: string) => part.repeat(Number(count))),
    'hex',
  );
const replace = <T>(codec: Codec<T>, stored: string, value: T) =>
  show(encodeReplacement(codec, 'key', value, { stored: [Buffer.from(stored)], writer: '' }));

void test('text keeps its byte order mark', () => {
  assert.equal(text.decode(Buffer.from('efbbbf76', 'hex')), '\ufeffv');
});

void test('maps follow the shared vectors', () => {
  const words = (list = '') => list.split(' ').filter(Boolean);
  for (const [rule, siblings, now, wanted, inDoubt, written] of rowsOf('map-vectors.csv')) {
    const state = mergeSiblings(map.kind, words(siblings).map(fromHex));
    assert.deepEqual([...state.inDoubt].sort(), words(inDoubt), rule);
    const entries = new Map(words(wanted).map((name) => [name, 'v']));
    assert.deepEqual(encodeEntries(map.kind, state, entries, Number(now)), fromHex(written!), rule);
  }
});

void test('a counter from before its delete is a conflict', () => {
  const [old, fresh] = [fromHex('080312080a017710011a0135'), fromHex('080312060a010010e80712080a017710021a0131')];
  const deleted = tombstoneValueOf(counter, [old]);
  for (const other of [deleted, fresh, unknownDelete(counter.kind, 1000, [])]) {
    assert.throws(() => resolveValue(counter, 'key', [old, other]), /delete the key again/);
  }
  assert.equal(resolveValue(counter, 'key', [fresh, deleted]), 1);
});

void test('an unknown delete doubts a later stamp, unless the map began after it', () => {
  const ahead = '080212090a017810d00f1a0176';
  const inDoubt = (value: Buffer, micros: number) =>
    mergeSiblings(map.kind, [value, unknownDelete(map.kind, 1000, [{ value, micros }])]).inDoubt;
  assert.deepEqual(inDoubt(fromHex(ahead), 0), new Set(['x']));
  assert.deepEqual(inDoubt(fromHex(`${ahead}18e807`), 0), new Set());
  assert.deepEqual(inDoubt(fromHex(`${ahead}18e907`), 1), new Set());
  assert.deepEqual(inDoubt(fromHex(`${ahead}18e907`), 0), new Set(['x']));
});

void test('a map that began after a delete doubts the older maps of the next minute', () => {
  const ahead = '080212090a017810d00f1a0176';
  const sibling = (digits: string, seconds: bigint) => ({
    value: fromHex(digits),
    versionId: '',
    updateTime: { seconds, nanos: 0 },
  });
  const inDoubt = (digits: string, seconds: bigint) =>
    mergeSiblings(map.kind, withDeletes(map, [sibling('080218e807', 0n), sibling(digits, seconds)], undefined)).inDoubt;
  assert.deepEqual(inDoubt(ahead, 60n), new Set(['x']));
  assert.deepEqual(inDoubt(ahead, 61n), new Set());
  assert.deepEqual(inDoubt(`${ahead}18e807`, 60n), new Set());
});

void test('a delete doubts no new value that is written over five minutes later', () => {
  const at = (seconds: number) => ({ seconds: BigInt(seconds), nanos: 1_000_000 });
  const sibling = (digits: string, seconds: number) => ({
    value: fromHex(digits),
    versionId: '',
    updateTime: at(seconds),
  });
  const deleted = { latestTime: at(0) };
  for (const seconds of [300, 301]) {
    const sums = sibling('080312080a017710011a0135', seconds);
    const states = [
      mergeSiblings(counter.kind, withDeletes(counter, [sums], deleted)),
      mergeSiblings(counter.kind, withDeletes(counter, [sums, sibling('080312050a01001001', 0)], undefined)),
      mergeSiblings(map.kind, withDeletes(map, [sibling('080212090a017810d00f1a0176', seconds)], deleted)),
      mergeSiblings(map.kind, withDeletes(map, [sibling('080212080a017810011a0176', seconds)], deleted)),
    ];
    assert.deepEqual(
      states.map(({ inDoubt }) => inDoubt.size),
      seconds === 300 ? [1, 1, 1, 1] : [0, 0, 0, 1],
    );
  }
});

void test('a counter that is older than its delete is a conflict, however late its update', () => {
  const at = (seconds: bigint) => ({ seconds, nanos: 0 });
  let sibling = { value: fromHex('080312080a017710011a0135') as Buffer, versionId: '', updateTime: at(1n) };
  for (const late of [3600n, 7200n]) {
    const read = mergeSiblings(counter.kind, withDeletes(counter, [sibling], undefined));
    sibling = {
      value: encodeEntries(counter.kind, read, new Map([['w', '6']]), 2),
      versionId: '',
      updateTime: at(late),
    };
    assert.deepEqual(sibling.value, fromHex('0803120c0a010110bffbc2ffffffff0f12080a017710021a0136'));

    const { inDoubt } = mergeSiblings(counter.kind, withDeletes(counter, [sibling], { latestTime: at(2n) }));
    assert.deepEqual(inDoubt, new Set(['w']));
  }
});

void test('the conflict of a map has its siblings, and does not print them', () => {
  const siblings = ['08021807', '0802120d0a017810011a06736563726574'].map(fromHex);
  assert.throws(
    () => resolveValue(map, 'key', siblings, Buffer.from('seen')),
    (error) => {
      assert.ok(error instanceof MapConflictError);
      assert.deepEqual([error.siblings, show(error.context)], [[{}, { x: 'secret' }], 'seen']);
      return !inspect(error).includes('secret');
    },
  );
});

void test('JSON follows the shared vectors', () => {
  const lines = readFileSync('../integration-tests/sdk-conformance/json-vectors.txt', 'utf8').trim().split('\n');
  assert.ok(lines.length > 20);
  for (const [rule, encoded, written, ...pairs] of lines.slice(1).map((line) => line.split(' | '))) {
    const texts = pairs.map((each) => Buffer.from(each));
    const siblings = texts.flatMap((stored, at) => (at % 2 === 0 ? [{ stored, known: texts[at + 1]! }] : []));
    const restore = () => show(restoreUnknown(Buffer.from(encoded!), siblings));
    if (written === 'fails') assert.throws(restore, /changed array/, rule);
    else assert.equal(restore(), written, rule);
  }
});

void test('JSON refuses an integer that a number would round', () => {
  for (const stored of [
    '9007199254740993',
    '[-1541815603606036481]',
    '{"a": 1152921504606846976}',
    '[1e400]',
    '9'.repeat(400),
  ]) {
    assert.throws(() => json().decode(Buffer.from(stored)), /a number cannot hold/, stored);
  }
  const own = [2 ** 53, 2 ** 60, -1e20, 1e21, 1e308, 0.1 + 0.2, 'id 9007199254740993', '1e400,'];
  assert.deepEqual(json().decode(json().encode(own)), own);
});

void test('JSON with bigints keeps each integer', () => {
  const codec = json(undefined, { bigint: true });
  const stored = '[9007199254740991,9007199254740992,-1541815603606036481,1.5,1e+21]';
  const value = [2 ** 53 - 1, 2n ** 53n, -1541815603606036481n, 1.5, 1e21];
  assert.deepEqual([codec.decode(Buffer.from(stored)), show(codec.encode(value))], [value, stored]);
  assert.throws(() => codec.encode([NaN]), /would lose/);
});

void test('an unknown member must not undo a change', () => {
  const codec: Codec<{ city?: string }> = {
    ...json(),
    decode(stored) {
      const { town, city = town } = json<{ town?: string; city?: string }>().decode(stored);
      return { city };
    },
  };
  assert.equal(replace(codec, '\ufeff {"town":"Oslo"}', { city: 'Rome' }), '{"town":"Oslo","city":"Rome"}');
  assert.throws(() => replace(codec, '{"town":"Oslo"}', {}), /would change the value.*dropUnknown.*CODEC_FAILED/);
  assert.equal(replace(codec, '{"town":', {}), '{}');
});

void test('a change may complete a value that the codec refuses to write', () => {
  const codec: Codec<{ city?: string; street?: string }> = {
    ...json(),
    encode: ({ city, street }) => json().encode({ city: city!.trim(), street }),
  };
  assert.equal(replace(codec, '{"zip":150}', { city: 'Rome' }), '{"zip":150,"city":"Rome"}');
  assert.throws(() => replace(codec, '{"street":"A"}', { city: 'Rome' }), /would change the value/);
});

void test('a counter beyond 2^53 is not rounded', () => {
  assert.throws(() => counter.view(new Map([['a', '9007199254740993']])), /cannot hold/);
  assert.throws(() => counter.entries(2 ** 53, new Map(), 'a'), /cannot hold/);
});
