import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import * as grpc from '@grpc/grpc-js';
import { Channel } from '../src/transport/channel.js';
import { Lag } from '../src/transport/lag.js';
import { TICK_MILLIS } from '../src/transport/ticker.js';
import { cluster, manualTicks, openSession, Owner, topologyOf, until, watched } from './fake-cluster.js';
import { listen } from './gateway.js';

function selfSigned(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout node.key';
  const command = `req -x509 ${key} -out node.crt -subj /CN=node -addext subjectAltName=IP:127.0.0.1`;
  assert.equal(spawnSync('openssl', command.split(' '), { cwd: folder }).status, 0);
  const ca = join(folder, 'node.crt');
  const identity = { private_key: readFileSync(join(folder, 'node.key')), cert_chain: readFileSync(ca) };
  return { ca, credentials: grpc.ServerCredentials.createSsl(null, [identity]) };
}

/** Begins a large get at the first of two owners. Its bytes reach the client only as the test lets them through. */
async function largeGet(context: TestContext, tls?: ReturnType<typeof selfSigned>) {
  const { tick } = manualTicks(context);
  const [a, b] = [new Owner(), new Owner()];
  const port = Number((await a.listen(context, tls?.credentials)).split(':')[1]);
  let client!: Socket;
  let withheld: Buffer | undefined;
  const entrance = await listen(context, (socket) => {
    const upstream = connect(port, '127.0.0.1');
    client = socket;
    socket.pipe(upstream);
    upstream.on('data', (bytes: Buffer) =>
      withheld ? (withheld = Buffer.concat([withheld, bytes])) : socket.write(bytes),
    );
    for (const end of [socket, upstream]) end.setNoDelay().on('error', () => end.destroy());
    socket.on('close', () => upstream.destroy());
  });
  const topology = topologyOf([entrance, await b.listen(context, tls?.credentials)]);
  for (const owner of [a, b]) Object.assign(owner, { topology });
  const { session, bucket } = openSession(context, entrance, tls && { ca: tls.ca });
  await bucket('default').get('key');
  const { lag, channel } = session.ring.nodes[0]!['active']!;
  await until(() => !lag.pinging);
  assert.ok(channel.bytesRead > 0, 'grpc-js must hand its sockets to the connector of the credentials');
  Array.from({ length: 200 / TICK_MILLIS }, tick);

  withheld = Buffer.alloc(0);
  a.siblings = [{ value: Buffer.alloc(200_000) }];
  const get = watched(bucket('default').get('key'));
  await until(() => withheld!.length > 60_000);
  /** Lets so many bytes through every 10 ms. */
  const trickle = async (bytes: number, millis: number) => {
    for (let passed = 0; passed < millis; passed += 2 * TICK_MILLIS) {
      client.write(withheld!.subarray(0, bytes));
      withheld = withheld!.subarray(bytes);
      await until(() => channel.bytesRead === client.bytesWritten);
      Array.from({ length: 2 }, tick);
      await turn();
    }
  };
  return { get, lag, trickle, counters: session.counters };
}

for (const transport of ['plaintext', 'TLS']) {
  void test(`a get is sent once while the bytes of its answer arrive in ${transport}`, async (context) => {
    if (transport === 'TLS' && spawnSync('openssl', ['version']).error) return context.skip('openssl is not installed');
    const { get, lag, trickle, counters } = await largeGet(
      context,
      transport === 'TLS' ? selfSigned(context) : undefined,
    );
    await trickle(513, 1000);
    assert.deepEqual([counters.retries, lag.silent, lag.millis > 900], [0, false, true]);
    await trickle(0, 800);
    assert.equal(counters.retries, 1);
    await get.call;
  });
}

void test('the few bytes of a load balancer are no sign of life', async (context) => {
  const { lag, trickle, counters } = await largeGet(context);
  await trickle(512, 520);
  assert.deepEqual([counters.retries, lag.silent], [1, true]);
});

void test('a channel works without the sockets of grpc-js', () => {
  const credentials = Object.assign(grpc.credentials.createInsecure(), { _createSecureConnector: undefined });
  const channel = new Channel('dns:127.0.0.1:1', credentials, {});
  assert.equal(channel.bytesRead, 0);
  channel.close();
});

void test('messages without outcomes keep the calls at a node that owes a pong', async (context) => {
  const { a, session, bucket, pass, first } = await cluster(context);
  a.freeze();
  watched(bucket('profiles').put('key', 'value'));
  watched(bucket('default').get('key'));
  for (let passed = 0; passed < 1000; passed += 10) {
    await pass(10);
    a.showLife();
    await until(() => first['active']!.lag['quietMillis'] === 0);
  }
  assert.deepEqual([first.ailing, first.responsive, session.counters.retries], [true, true, 0]);
  await pass(25);
  assert.equal(session.counters.retries, 1, 'a short silence is no reason to repeat the write');
  await pass(485);
  assert.equal(session.counters.retries, 2);
});

void test('a stream stalls after 20 ms and is silent after 500 ms beyond the round trip of an open ping', () => {
  const lag = new Lag();
  const after = (millis: number) => {
    for (let passed = 0; passed < millis; passed += TICK_MILLIS) lag.tick(true);
    return [lag.stalled, lag.silent];
  };
  lag.greeted();
  lag.pinged();
  after(600);
  lag.ponged();
  lag.heard();
  assert.deepEqual(after(2000), [false, false]);
  lag.pinged();
  assert.deepEqual([620, 5, 475, 5].map(after), [
    [false, false],
    [true, false],
    [true, false],
    [true, true],
  ]);
});
