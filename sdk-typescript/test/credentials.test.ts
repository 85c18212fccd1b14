import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Client } from '../src/index.js';
import { connected, FakeNode } from './fake-node.js';

const tokens = (node: FakeNode) => node.writes.map(({ authorization }) => authorization.replace('Bearer ', ''));

void test('a write under way finishes on the old stream, which is then closed', async (context) => {
  const { node, client, bucket } = await connected(context, { token: 'old' });
  node.gate = once(node, 'release');
  const slow = bucket.put('slow', 1);
  await once(node, 'batch');
  node.gate = Promise.resolve();

  client.rotateToken('new\n');
  await bucket.put('key', 2);
  node.emit('release');
  await Promise.all([slow, once(node, 'closed')]);
  assert.deepEqual(tokens(node), ['old', 'new']);
});

void test('the last of several quick rotations counts', async (context) => {
  const { node, client, bucket } = await connected(context, { token: 'old' });
  await bucket.put('key', 1);
  for (const token of ['a', 'b', 'c']) client.rotateToken(token);
  await bucket.put('key', 2);
  assert.deepEqual(tokens(node), ['old', 'c']);
});

void test('a node gets the old token until it accepts the new one', { timeout: 120_000 }, async (context) => {
  const warn = context.mock.method(process, 'emitWarning', () => {});
  const { node, client, bucket } = await connected(context, { token: 'old' });
  await bucket.put('key', 1);
  node.refused = 'Bearer new';
  client.rotateToken('new');
  await bucket.put('key', 2);
  assert.deepEqual(tokens(node), ['old', 'old']);
  assert.equal(warn.mock.callCount(), 1);

  node.refused = undefined;
  while (tokens(node).at(-1) !== 'new') await bucket.put('key', 3);
});

void test('a rotation ends a connection attempt with a refused token without failing its calls', async (context) => {
  const { node, client, bucket } = await connected(context, { token: 'old' });
  node.refused = 'Bearer old';
  const put = bucket.put('key', 1);
  client.rotateToken('new');
  await put;
  assert.deepEqual(tokens(node), ['new']);
});

void test('an unusable token is refused without being shown', () => {
  for (const token of ['', ' \n', undefined as never, 'secret\nsecret']) {
    assert.throws(
      () => new Client([]).rotateToken(token),
      (error) => error instanceof TypeError && !error.message.includes('secret'),
    );
  }
});

void test('a client certificate needs TLS and a key that belongs to it', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const pem = (label: string) => {
    writeFileSync(join(folder, label), `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`);
    return join(folder, label);
  };
  const certificate = pem('CERTIFICATE');
  const certificateKey = pem('PRIVATE KEY');
  assert.throws(() => new Client([], { certificate }), /needs TLS/);
  assert.throws(() => new Client([], { ca: certificate, certificateKey }), /needs certificate/);
  assert.throws(() => new Client([], { ca: certificate, certificate }), /has no private key/);
  assert.throws(() => new Client([], { ca: certificate, certificate, certificateKey }), /cannot be used with/);
});

void test('a rotation needs TLS unless the seeds are known to be on loopback', async (context) => {
  // The client does not recognise this spelling of the fake node's address.
  const seed = (await new FakeNode().listen(context)).replace('127.0.0.1', '[::ffff:127.0.0.1]');
  assert.throws(() => new Client(seed).rotateToken('new'), /plaintext/);
});
