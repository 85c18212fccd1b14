import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Bucket } from '../src/bucket.js';
import { bytes, LeaseLostError, QuorateError, type TransactOptions, type Tx } from '../src/index.js';
import { Session } from '../src/session.js';
import { transact, transactGet, Transaction } from '../src/transaction.js';
import { cluster, stoppedClock, until } from './fake-cluster.js';
import type { CommitAction } from './fake-node.js';

const STALE = 'PRECONDITION_FAILED?action=0&condition=if_version&failed=if_version:0';

function describeAction(action: CommitAction): string {
  const { key, put, increment, ifVersion, ifValue, atLeast, atMost, expireAfter, keptExpiry } = action;
  const kept = keptExpiry && (keptExpiry.expireTime?.seconds ?? 0);
  const parts = { 'put=': put, 'by=': increment, v: ifVersion, 'is=': ifValue, '>=': atLeast, '<=': atMost };
  const numbers = Object.entries({ ...parts, 'ttl=': expireAfter?.seconds, 'kept=': kept });
  const named = numbers.flatMap(([name, value]) => (value === undefined ? [] : `${name}${String(value)}`));
  return [String(key), action.delete && 'delete', ...named, action.keepTtl && 'keep'].filter(Boolean).join(' ');
}

/** The cluster has level 12. Every key holds "old" with the version 7, and expires at the second 99. */
async function shop(context: TestContext) {
  const { a, b, c, session, bucket } = await cluster(context);
  const setLevel = (level: number) => [a, b, c].forEach(({ topology }) => (topology.level = level));
  const learnLevel = (level: number) => {
    setLevel(level);
    return session.fetchRing(session.deadlineAfter(), undefined);
  };
  await learnLevel(12);
  a.siblings = [{ value: Buffer.from('old'), version: 7, expireTime: { seconds: 99 } }];
  return {
    a,
    b,
    session,
    bucket,
    names: bucket('names'),
    setLevel,
    learnLevel,
    run: <R>(work: (tx: Tx) => R | Promise<R>, options: TransactOptions = {}) => transact(session, work, options),
    /** Returns the requests since the last time, as texts such as "get a" and "a put=new v7; b delete". */
    sent: () =>
      a.operations
        .splice(0)
        .map(
          ({ get, transactWrite }) =>
            transactWrite?.actions.map(describeAction).join('; ') ?? `get ${String(get?.key)}`,
        ),
  };
}

void test('a function reads each key once, and sees its own changes', async (context) => {
  const { names, run, sent } = await shop(context);
  const values = await run(async (tx) => {
    const getAll = (...keys: string[]) => Promise.all(keys.map((key) => tx.get(names, key)));
    const before = await getAll('a', 'a', 'checked');
    tx.delete(names, 'a');
    tx.put(names, 'a', 'new');
    tx.put(names, 'blind', 'v');
    tx.increment(names, 'gone');
    tx.delete(names, 'gone');
    return [...before, ...(await getAll('a', 'checked', 'blind', 'gone'))];
  });
  assert.deepEqual(values, ['old', 'old', 'old', 'new', 'old', 'v', undefined]);
  assert.deepEqual(sent(), ['get a', 'get checked', 'a put=new v7 keep; checked v7; blind put=v; gone delete']);
});

void test('calls take effect in their order, also if a whole key needs the ring', async (context) => {
  const { a, names, run, sent } = await shop(context);
  a.topology.buckets.find(({ name }) => name === 'names')!.separator = Buffer.from('/');
  const values = await run((tx) => {
    const before = tx.get(names.partition('p'), 'k');
    tx.put(names.partition('p'), 'k', 'one');
    tx.put(names, 'p/k', 'two');
    return Promise.all([before, tx.get(names.partition('p'), 'k')]);
  });
  assert.deepEqual(values, ['old', 'two']);
  assert.deepEqual(sent(), ['get p/k', 'p/k put=two v7 keep']);
});

void test('a value that is changed in place does not change a later get', async (context) => {
  const { session, names, run } = await shop(context);
  const raw = new Bucket(session, 'names', { ...bytes, decode: (stored) => stored });
  await run(async (tx) => {
    tx.put(names, 'put', 'new');
    for (const key of ['read', 'put']) (await tx.get(raw, key))!.fill(0);
    assert.deepEqual([await tx.get(names, 'read'), await tx.get(names, 'put')], ['old', 'new']);
  });
});

void test('increments add up under all their bounds', async (context) => {
  const { names, run, sent } = await shop(context);
  await run((tx) => {
    tx.increment(names, 'n', -5, { atLeast: 0, atMost: 9, ttl: 1000 });
    tx.increment(names, 'n', 1n, { atLeast: -3n, atMost: 8n });
    tx.increment(names, 'n', 2, { ttl: 5000 });
  });
  assert.deepEqual(sent(), ['n by=-2 >=0 <=8 ttl=1']);
});

void test('a mistake of a function writes nothing', async (context) => {
  const { bucket, names, run, sent } = await shop(context);
  const mistakes: [(tx: Tx) => void, (tx: Tx) => unknown][] = [
    [(tx) => tx.put(names, 'k', '1'), (tx) => tx.increment(names, 'k')],
    [(tx) => tx.delete(names, 'k'), (tx) => tx.increment(names, 'k')],
    [(tx) => tx.increment(names, 'k', 2n ** 63n - 1n), (tx) => tx.increment(names, 'k')],
    [(tx) => tx.increment(names, 'k'), (tx) => tx.get(names, 'k')],
  ];
  for (const steps of mistakes) {
    await assert.rejects(
      run((tx) => steps.map((step) => step(tx)).at(-1)),
      { reason: 'REQUEST_INVALID', key: 'k' },
    );
  }
  await assert.rejects(
    run((tx) => tx.put(names, 'k', 'v', { ifAbsent: true } as object)),
    TypeError,
  );
  assert.deepEqual(sent(), []);
  await assert.rejects(
    run((tx) => tx.get(bucket('profiles'), 'k')),
    { reason: 'WRONG_BUCKET_TYPE' },
  );
});

void test('a failed get fails the call, unless a later one reads the key', async (context) => {
  const { a, names, run, sent } = await shop(context);
  const failGet = async (tx: Tx) => {
    a.refusesGets = 'RIGHT_MISSING';
    await assert.rejects(tx.get(names, 'k'), { reason: 'RIGHT_MISSING' });
    a.refusesGets = undefined;
  };
  const blind = run(async (tx) => {
    await failGet(tx);
    tx.put(names, 'k', 'new');
    await tx.get(names, 'k');
  });
  await assert.rejects(blind, { reason: 'RIGHT_MISSING' });
  assert.deepEqual(sent(), ['get k']);

  await run(async (tx) => {
    await failGet(tx);
    await tx.get(names, 'k');
    tx.put(names, 'k', 'new');
  });
  assert.deepEqual(sent(), ['get k', 'get k', 'k put=new v7 keep']);
});

void test('a get that finds no whole key fails the call', async (context) => {
  const { names, run, sent } = await shop(context);
  const call = run(async (tx) => {
    await assert.rejects(tx.get(names.partition('p'), 'k'));
    tx.put(names, 'p/k', 'new');
  });
  await assert.rejects(call, { reason: 'WRONG_BUCKET_TYPE' });
  assert.deepEqual(sent(), []);
});

void test('the put of a key that was read keeps its expiry at each level', async (context) => {
  const { a, names, run, sent, learnLevel } = await shop(context);
  const put = async (options = {}) => {
    await run(async (tx) => tx.put(names, 'k', (await tx.get(names, 'k')) ? 'v' : 'new', options));
    return sent().at(-1);
  };
  assert.equal(await put(), 'k put=v v7 keep');
  assert.equal(await put({ ttl: 1000 }), 'k put=v v7 ttl=1');
  assert.equal(await put({ keepTtl: false }), 'k put=v v7');
  await learnLevel(11);
  assert.equal(await put(), 'k put=v v7 kept=99');
  assert.equal(await put({ keepTtl: true, ttl: 1000 }), 'k put=v v7 kept=99');
  a.siblings = [{ value: Buffer.from('old'), version: 8 }];
  assert.equal(await put(), 'k put=v v8 kept=0');
  a.siblings = [];
  assert.equal(await put({ keepTtl: true, ttl: 1000 }), 'k put=new v0 ttl=1');
});

void test('a function runs again with a new id after a stale read', async (context) => {
  stoppedClock(context);
  const { a, session, names, run } = await shop(context);
  a.plan = ['', STALE, '', 'PRECONDITION_FAILED?action=0&condition=at_least&failed=at_least:0+if_absent:1'];
  let runs = 0;
  const result = await run(async (tx) => {
    tx.increment(names, 'n');
    await tx.get(names, 'k');
    return ++runs;
  });
  const ids = new Set(a.operations.flatMap(({ transactWrite }) => transactWrite?.requestId.toString() ?? []));
  assert.deepEqual([result, ids.size, session.counters.transactRepeats], [3, 3, 2]);
  assert.deepEqual(a.commits[0]!.actions.map(describeAction), ['n by=1', 'k v7']);
});

void test('a function does not run again after any other failure', async (context) => {
  const { a, b, names, run } = await shop(context);
  let runs = 0;
  const pay = async (tx: Tx) => {
    runs++;
    await tx.get(names, 'n');
    tx.increment(names, 'n', -1, { atLeast: 0 });
  };
  a.plan = ['', 'PRECONDITION_FAILED?action=0&condition=at_least&failed=at_least:0', '', 'DEADLINE'];
  b.plan = ['STORAGE_FULL'];
  await assert.rejects(run(pay), { reason: 'PRECONDITION_FAILED', key: 'n' });
  await assert.rejects(run(pay), { reason: 'DEADLINE', outcomeUnknown: true });
  assert.equal(runs, 2);
});

void test('an exception passes only if the reads were of one moment', async (context) => {
  stoppedClock(context);
  const { a, names, run, sent } = await shop(context);
  a.plan = ['', '', STALE];
  let runs = 0;
  const failing = run(async (tx) => {
    await Promise.all([tx.get(names, 'a'), tx.get(names, 'b')]);
    tx.put(names, 'a', 'dropped');
    tx.delete(names, 'c');
    throw new Error(`run ${++runs}`);
  });
  await assert.rejects(failing, { message: 'run 2' });
  assert.deepEqual(sent(), ['get a', 'get b', 'a v7; b v7', 'get a', 'get b', 'a v7; b v7']);
});

void test('nothing is committed after one read, or an error of the SDK', async (context) => {
  const { names, run, sent } = await shop(context);
  assert.equal(await run((tx) => tx.get(names, 'a')), 'old');
  assert.deepEqual(sent(), ['get a']);
  for (const [error, ...keys] of [
    [new Error('own'), 'a'],
    [new QuorateError('DEADLINE', ''), 'a', 'b'],
    [AbortSignal.abort().reason as Error, 'a', 'b'],
  ] as const) {
    const failing = run(async (tx) => {
      for (const key of keys) await tx.get(names, key);
      tx.delete(names, 'a');
      throw error;
    });
    await assert.rejects(failing, (thrown) => thrown === error);
    assert.deepEqual(
      sent(),
      keys.map((key) => `get ${key}`),
    );
  }
});

void test('pauses grow until the time is too short for another run', async (context) => {
  const advance = stoppedClock(context);
  const { a, session, names, run } = await shop(context);
  context.mock.method(Math, 'random', () => 1);
  const pauses: number[] = [];
  context.mock.method(Session.prototype, 'pause', (millis: number) => advance(pauses[pauses.push(millis) - 1]!));
  const busy = run(
    async (tx) => {
      a.plan = ['', 'PRECONDITION_FAILED?action=1&condition=if_version'];
      advance(1e6);
      tx.delete(names, 'calm');
      await tx.get(names, 'busy');
    },
    { timeout: 409e6 },
  );
  await assert.rejects(busy, { reason: 'OVERLOADED', key: 'busy', failed: [], outcomeUnknown: false });
  assert.deepEqual(pauses.slice(0, 5), [4e6, 16e6, 64e6, 64e6, 64e6]);
  assert.equal(pauses[5], (409e6 - 218e6) / 4);
  assert.equal(session.counters.transactTimeouts, 1);
});

void test('an abort or a close ends the pause before another run', async (context) => {
  const advance = stoppedClock(context);
  const { a, session, names, run } = await shop(context);
  context.mock.method(Math, 'random', () => 1);
  const controller = new AbortController();
  for (const [reason, signal, end] of [
    ['INTERRUPTED', controller.signal, () => controller.abort()],
    ['CLIENT_CLOSED', undefined, () => session.close()],
  ] as const) {
    a.plan = ['', '', STALE];
    const call = run((tx) => Promise.all([tx.get(names, 'a'), tx.get(names, 'b')]).then(() => advance(200_000)), {
      signal,
    });
    await until(() => session.pausedCalls.size > 0);
    end();
    await assert.rejects(call, { reason, outcomeUnknown: false });
  }
});

void test('a function that takes all the time sends nothing', async (context) => {
  const advance = stoppedClock(context);
  const { names, run, sent } = await shop(context);
  const late = run((tx) => [tx.delete(names, 'a'), advance(1000)], { timeout: 1000 });
  await assert.rejects(late, { reason: 'DEADLINE', message: /took all the time/, outcomeUnknown: false });
  assert.deepEqual(sent(), []);
});

void test('a function that does not await its gets writes nothing', async (context) => {
  const { names, run, sent } = await shop(context);
  let rest!: Promise<void>;
  const hasty = run((tx) => {
    tx.delete(names, 'half');
    rest = tx.get(names, 'a').then(() => tx.delete(names, 'a'));
  });
  await assert.rejects(hasty, { reason: 'REQUEST_INVALID', message: /await them/ });
  await assert.rejects(rest, { reason: 'REQUEST_INVALID', message: /has ended/ });
  assert.deepEqual(sent(), ['get a']);
});

void test('a lost lease ends a transaction and the lease', async (context) => {
  context.mock.method(process, 'emitWarning', () => {});
  const { a, names, run, sent } = await shop(context);
  const lease = await names.lease('lock', 3_600_000);
  const held = `lock is=${String(a.operations.splice(0).at(-1)!.put!.value)}`;
  await run((tx) => [tx.whileHeld(lease), tx.whileHeld(lease)]);
  await assert.rejects(
    run((tx) => [tx.whileHeld(lease), tx.delete(names, 'lock')]),
    { reason: 'REQUEST_INVALID' },
  );
  assert.deepEqual(sent(), [held]);

  a.plan = ['', `${STALE}+if_value:1`];
  await assert.rejects(
    run((tx) => tx.get(names, 'a').then(() => tx.whileHeld(lease))),
    LeaseLostError,
  );
  assert.deepEqual([sent(), lease.held], [['get a', `a v7; ${held}`], false]);
});

void test('no condition on a value is sent below its level', async (context) => {
  const { session, names, sent, setLevel, learnLevel } = await shop(context);
  for (const [wire, transaction] of Object.entries({
    'k by=1 >=0': new Transaction(session).increment(names, 'k', 1, { atLeast: 0 }),
    'k by=1 <=0': new Transaction(session).increment(names, 'k', 1, { atMost: 0 }),
    'k delete is=': new Transaction(session).delete(names, 'k', { ifValue: '' }),
    'k put=v keep': new Transaction(session).put(names, 'k', 'v', { keepTtl: true }),
  })) {
    await learnLevel(11);
    await assert.rejects(transaction.commit(), { reason: 'NOT_BUILT', message: /level 12.*kvctl cluster upgrade/ });
    setLevel(12);
    await transaction.commit();
    assert.deepEqual(sent(), [wire]);
  }
});

void test('the error of a commit names its actions and its request id', async (context) => {
  const { a, session, names } = await shop(context);
  const transaction = new Transaction(session);
  for (const key of ['a', 'b', 'c', 'd']) transaction.delete(names, key);
  for (const [reason, key, ...failed] of [
    [
      'PRECONDITION_FAILED?action=1&failed=if_version:1,3+at_least:2',
      'b',
      '1 b if_version',
      '2 c at_least',
      '3 d if_version',
    ],
    ['PRECONDITION_FAILED?action=2&condition=if_absent', 'c', '2 c if_absent'],
    ['REQUEST_INVALID?action=3', 'd'],
    ['REQUEST_INVALID?action=4', undefined],
    ['STORAGE_FULL', undefined],
  ] as const) {
    a.plan = [reason];
    const error = (await transaction.commit().catch((error: unknown) => error)) as QuorateError;
    assert.deepEqual(
      error.failed.map(({ index, key, condition }) => `${index} ${key} ${condition}`),
      failed,
    );
    assert.equal(error.key, key);
    assert.equal(error.message.startsWith(`the key '${key}' in bucket names: `), key !== undefined);
    assert.equal(error.requestId, a.operations.at(-1)!.transactWrite!.requestId.toString());
  }
});

void test('an empty transaction and an empty read send nothing', async (context) => {
  const { session, sent } = await shop(context);
  assert.deepEqual([await new Transaction(session).commit(), await transactGet(session, [], {}), sent()], [[], [], []]);
});

void test('the values of conditions count towards the size of a transaction', async (context) => {
  const { session, names, sent } = await shop(context);
  const transaction = new Transaction(session);
  for (const key of ['a', 'b', 'c', 'd']) transaction.check(names, key, { ifValue: 'v'.repeat(1 << 20) });
  await assert.rejects(transaction.commit(), { reason: 'REQUEST_INVALID', key: 'd', details: { action: '3' } });
  assert.deepEqual(sent(), []);
});
