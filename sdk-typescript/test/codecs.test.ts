import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MergedValue_Kind } from '../src/generated/quorate/kv/v1/merged_value.js';
import { text } from '../src/index.js';
import { encodeEntries, mergeSiblings } from '../src/merged.js';

void test('text keeps its byte order mark', () => {
  assert.equal(text.decode(Buffer.from('efbbbf76', 'hex')), '\ufeffv');
});

void test('only the newest 4096 bytes of removals are kept', () => {
  const { SET } = MergedValue_Kind;
  const names = ['a', 'b', 'c'].map((letter) => letter.repeat(2020));
  const removals = new Map(names.map((name, age) => [name, { stampMicros: 9 - age, value: undefined }]));
  const written = mergeSiblings(SET, [encodeEntries(SET, removals, new Map())]);
  assert.deepEqual([...written.keys()], names.slice(0, 2));
});
