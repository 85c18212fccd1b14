import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

/** Returns the rows of a file of vectors that all SDKs share, without its header. */
export function rowsOf(file: string): string[][] {
  const rows = readFileSync(`../integration-tests/sdk-conformance/${file}`, 'utf8').trim().split('\n').slice(1);
  assert.ok(rows.length >= 10);
  return rows.map((row) => row.split(','));
}
