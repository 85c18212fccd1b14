// Runs all test files in one process, since loading gRPC and the stubs takes longer than the tests of most files.
import { readdirSync } from 'node:fs';

for (const file of readdirSync(new URL('.', import.meta.url)).sort()) {
  if (file.endsWith('.test.js')) await import(`./${file}`);
}
