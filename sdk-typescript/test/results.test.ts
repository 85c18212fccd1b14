import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { QuorateError, Versioned } from '../src/index.js';

void test('a test can make results', () => {
  const expiresAt = new Date('2030-01-01T00:00:00.250Z');
  const one = Versioned.of('alice', [{ city: 'Oslo' }], { version: 7n, expiresAt });
  assert.deepEqual([one.key, one.value, one.version, one.expiresAt], ['alice', { city: 'Oslo' }, 7n, expiresAt]);
  assert.equal(Versioned.of('bob', []).found, false);
  const several = Versioned.of('key', [3, 1, 2]);
  assert.deepEqual(several.siblings, [3, 1, 2]);
  assert.throws(() => several.value, { reason: 'CONFLICT' });
});

void test('the type of reasons has those of the manual, and no others', () => {
  const names = (text: string) => new Set(text.match(/[A-Z_]{2,}/g));
  const rows = readFileSync('../docs/errors.md', 'utf8').match(/^\|`[A-Z_]+`[^|]*/gm) ?? [];
  const union = /type Reason =[^;]*/.exec(readFileSync('src/reasons.ts', 'utf8'));
  assert.deepEqual(names(String(union)), names(rows.join()));
  // @ts-expect-error A misspelt reason does not compile.
  assert.ok(new QuorateError('DEADLINE', 'too late').reason !== 'DEADLIEN');
});
