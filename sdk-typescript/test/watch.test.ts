import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client, text, type WatchOptions } from '../src/index.js';
import { cluster, stoppedClock, until } from './fake-cluster.js';
import { connected } from './fake-node.js';

void test('a watch refuses a wrong cursor, part or option before it sends anything', async (context) => {
  const client = new Client(['127.0.0.1:1']);
  context.after(() => client.close());
  const bucket = client.bucket('default', text);
  for (const cursor of ['', 'é', 'no cursor', 'Zg', 'cwAA', 'cwAAAAB4', 'cwAAAAJ4', 'c_____94', 'cHg']) {
    await assert.rejects(bucket.watch('', { cursor }).next(), /not the cursor/);
  }
  for (const index of [4, -1, 0.5]) assert.throws(() => bucket.watch('', { part: [index, 4] }), /part must be/);
  assert.throws(() => bucket.watch('', { resumeAfter: 'Zng' } as WatchOptions), /unknown option/);
});

void test('a watch of the existing keys scans them before it is complete', async (context) => {
  const { node, bucket } = await connected(context);
  node.keys = [Buffer.from('old')];
  const keys = [];
  for await (const { entries, complete } of bucket.watch('', { existing: true })) {
    keys.push(...entries.map(({ key }) => key));
    if (complete) break;
  }
  assert.deepEqual(keys, ['old']);
});

void test('only a call that has waited in vain makes the next wait longer', async (context) => {
  const { node, bucket } = await connected(context);
  node.changes = [{}, {}, {}, { entries: [{ key: Buffer.from('changed') }] }, { caughtUp: false }];
  const watch = bucket.watch();
  for (let page = 0; page < 6; page++) await watch.next();
  assert.deepEqual(node.waits, [0, 200, 2000, 2000, 200, 200]);
});

void test('closing a watch or its iterator cancels the call, and ends the read', async (context) => {
  const { node, bucket } = await connected(context);
  node.withholdsPages = true;
  for (const [index, pages] of [bucket.watch(), bucket.watch()[Symbol.asyncIterator]()].entries()) {
    const page = pages.next();
    await until(() => node.waits.length > index);
    await pages.return(undefined as never);
    assert.equal((await page).done, true);
    await until(() => node.cancelledPages > index);
  }
});

void test('a long wait costs one ping in each patience, which reveals a frozen node', async (context) => {
  const { a, b, bucket, pass } = await cluster(context);
  const watch = bucket('default').watch();
  for (let page = 0; page < 2; page++) await watch.next();
  const realTimeout = setTimeout;
  let endPatience!: () => void;
  context.mock.method(globalThis, 'setTimeout', (task: () => void, millis: number) => {
    if (millis !== 500) return realTimeout(task, millis);
    endPatience = task;
    return realTimeout(() => undefined, 0);
  });
  stoppedClock(context);
  a.hold();
  a.withholdsPages = true;
  const page = watch.next();
  await until(() => a.waits.length === 3);
  const { pings } = a;

  endPatience();
  await pass(495);
  assert.deepEqual([a.pings - pings, b.waits], [1, []]);
  a.freeze();
  endPatience();
  await pass(500);
  await page;
  assert.deepEqual(b.waits, [2000]);
});
