// Packs the SDK, installs it in a copy of test/consumer, and runs that project as its author would.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { FakeNode } from './fake-node.js';

void test('the packed package', async (context) => {
  const project = mkdtempSync(join(tmpdir(), 'quorate-'));
  context.after(() => rmSync(project, { recursive: true }));
  cpSync('test/consumer', project, { recursive: true });

  const env = { ...process.env, SEED: await new FakeNode().listen(context), PROTO: resolve('../proto/src/main/proto') };
  const run = (command: string, ...args: string[]) =>
    new Promise<string>((resolve, reject) => {
      execFile(command, args, { cwd: project, env }, (error, stdout) => {
        if (error) reject(new Error(`${error.message}\n${stdout}`));
        else resolve(stdout.trim());
      });
    });
  const archive = await run('npm', 'pack', '--silent', '--ignore-scripts', resolve('.'));
  await run('npm', 'install', '--ignore-scripts', '--no-audit', '--prefer-offline', `./${archive}`);

  await context.test('has types for ES modules and CommonJS, which need no other package', async () => {
    const tsc = [resolve('node_modules/typescript/bin/tsc'), '--project', '.'];
    assert.equal(await run('node', ...tsc), '');
    const node10 = ['--module', 'commonjs', '--moduleResolution', 'node10', '--ignoreDeprecations', '6.0'];
    assert.equal(await run('node', ...tsc, '--noEmit', ...node10), '');
  });

  await context.test('gives import and require the same classes, beside stubs of the same messages', async () => {
    assert.equal(await run('node', 'main.mjs'), 'book pen fake');
  });

  await context.test('works in Jest without configuration, and in its mode for ES modules', async () => {
    const jest = ['node_modules/jest/bin/jest.js', '--json', '--runInBand', '--cacheDirectory=cache'];
    assert.match(await run('node', ...jest, 'require.test.cjs'), /"numPassedTests":3,/);
    assert.match(await run('node', '--experimental-vm-modules', ...jest, 'import.test.mjs'), /"numPassedTests":1,/);
  });

  await context.test('works in an ES module that esbuild has bundled as the README says', async (context) => {
    const command = /^ {4}npx (esbuild cart\.mts (?:.*\\\n)*.*)/m.exec(readFileSync('README.md', 'utf8'))?.[1];
    assert.ok(command, 'the README has the command');
    cpSync(join(project, 'bundled.mjs'), join(project, 'cart.mts'));
    await run('sh', '-c', `node_modules/.bin/${command} --minify`);

    // No node_modules is within reach there.
    const elsewhere = mkdtempSync(join(tmpdir(), 'quorate-'));
    context.after(() => rmSync(elsewhere, { recursive: true }));
    renameSync(join(project, 'cart.mjs'), join(elsewhere, 'cart.mjs'));
    assert.equal(await run('node', join(elsewhere, 'cart.mjs')), 'lamp true QuorateError');
  });
});
