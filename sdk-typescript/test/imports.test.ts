import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';

function importsOf(file: string): string[] {
  const { importedFiles } = ts.preProcessFile(readFileSync(file, 'utf8'));
  return importedFiles
    .filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName }) => join(dirname(file), fileName.replace(/\.js$/, '.ts')));
}

void test('the modules have no import cycles, not even through types', () => {
  const checked = new Set<string>();
  const visit = (file: string, path: string[]) => {
    assert.ok(!path.includes(file), `import cycle: ${[...path, file].join(' -> ')}`);
    if (checked.has(file)) return;
    for (const imported of importsOf(file)) visit(imported, [...path, file]);
    checked.add(file);
  };
  visit(join('src', 'index.ts'), []);
  assert.ok(checked.has(join('src', 'counters.ts')), 'the walk must reach a module that has only types');
});
