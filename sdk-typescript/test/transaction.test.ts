import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { type ActionOptions, Client } from '../src/index.js';
import { transactGet, Transaction } from '../src/transaction.js';
import { cluster, stoppedClock, until, watched } from './fake-cluster.js';

void test('transactions: no condition gets lost', () => {
  const client = new Client([]);
  const mistakes = [
    { ifVersion: undefined },
    { ifAbsent: null },
    { ifVersion: '7' },
    { ifAbsent: true, ifVersion: 7n },
    { ifCurrent: true },
    { ifValue: undefined },
    { ifValue: 'Ann', ifPresent: true },
    { atLeast: 0 },
  ];
  for (const options of mistakes) {
    assert.throws(
      () => client.transaction().put(client.bucket('users'), '17', 'Ann', options as ActionOptions),
      TypeError,
    );
  }
  for (const options of [{ atLeast: undefined }, { atMost: null }, { atLeast: '0' }, { keepTtl: true }]) {
    assert.throws(
      () => client.transaction().increment(client.bucket('stock'), 'pen', -1, options as object),
      TypeError,
    );
  }
});

void test('transactions: an empty request id is refused', async () => {
  const client = new Client([]);
  await assert.rejects(client.transaction().delete(client.bucket('users'), '17').commit({ requestId: '' }), TypeError);
});

/** Runs a test at nodes whose greetings offer transactions, and at nodes whose greetings do not. */
function testBothWays(name: string, body: (context: TestContext, offered: boolean) => Promise<void>): void {
  void test(name, (context) => body(context, true));
  void test(`${name}, with unary calls`, (context) => body(context, false));
}

async function committing(context: TestContext, offersTransactions: boolean) {
  const started = await cluster(context, { offersTransactions });
  const { a, b, c, session, bucket } = started;
  return {
    ...started,
    commit: (value = 'Ann') => new Transaction(session).put(bucket('names'), '17', value).commit(),
    deleteAtomically: (keys: number) => {
      let transaction = new Transaction(session);
      for (let key = 0; key < keys; key++) transaction = transaction.delete(bucket('names'), String(17 + key));
      return transaction.commit();
    },
    commits: () => [a, b, c].map(({ commits }) => commits.length),
  };
}

testBothWays('a lost answer is repeated elsewhere with the same id and start', async (context, offered) => {
  const { a, b, bucket, commit } = await committing(context, offered);
  a.times = b.times = { timeMillis: 1_800_000_000_000 };
  await bucket('names').get('17');
  a.refusesCommits = 'DEADLINE';
  await commit();
  const [first, second] = [...a.commits, ...b.commits];
  assert.ok(first?.requestId.length && second?.requestId.equals(first.requestId));
  for (const { startTime } of [first, second!]) assert.ok(Math.abs((startTime?.seconds ?? 0) - 1_800_000_000) < 600);
});

testBothWays('without a final answer the outcome is unknown', async (context, offered) => {
  const { a, b, commit } = await committing(context, offered);
  a.refusesCommits = 'DEADLINE';
  b.refusesCommits = 'STORAGE_FULL';
  await assert.rejects(commit(), { reason: 'DEADLINE', outcomeUnknown: true });
});

testBothWays('a failed condition is final after an unknown outcome', async (context, offered) => {
  const { a, b, c, commit } = await committing(context, offered);
  a.refusesCommits = b.refusesCommits = 'DEADLINE';
  c.refusesCommits = 'PRECONDITION_FAILED';
  await assert.rejects(commit(), { reason: 'PRECONDITION_FAILED', outcomeUnknown: false });
});

testBothWays('a failed condition of a hedge does not wait for a frozen node', async (context, offered) => {
  const { a, b, commit, pass } = await committing(context, offered);
  a.freeze();
  b.refusesCommits = 'PRECONDITION_FAILED';
  const { call } = watched(commit());
  await pass(100);
  await assert.rejects(call, { reason: 'PRECONDITION_FAILED', outcomeUnknown: false });
});

testBothWays('a backlog of transactions waits in the client', async (context, offered) => {
  stoppedClock(context);
  const { a, first, commit, commits, pass } = await committing(context, offered);
  a.backlog = true;
  const answer = a.hold();
  const calls = Promise.all(Array.from({ length: 100 }, () => commit()));
  await until(() => a.commits.length >= 64);
  await pass(110);
  assert.deepEqual([commits(), first['unsentCount']], [[64, 0, 0], 36]);
  answer();
  await calls;
});

testBothWays('a transaction weighs as much as its keys', async (context, offered) => {
  stoppedClock(context);
  const { a, first, deleteAtomically, commits, pass } = await committing(context, offered);
  a.backlog = true;
  const answer = a.hold();
  const calls = Promise.all(Array.from({ length: 10 }, () => deleteAtomically(30)));
  await until(() => a.commits.length >= 3);
  await pass(110);
  assert.deepEqual([commits(), first['unsentCount']], [[3, 0, 0], 7]);
  answer();
  await calls;
});

testBothWays('a transaction is overdue later for each key', async (context, offered) => {
  const { a, session, deleteAtomically, pass } = await committing(context, offered);
  a.hold();
  const call = deleteAtomically(100);
  await until(() => a.commits.length === 1);
  await pass(1400);
  assert.equal(session.counters.retries, 0);
  await pass(300);
  assert.equal(session.counters.retries, 1);
  await call;
});

testBothWays('a large transaction is overdue only after its transfer', async (context, offered) => {
  const { a, session, commit, pass } = await committing(context, offered);
  a.hold();
  const call = commit('v'.repeat(1_000_000));
  await until(() => a.commits.length === 1);
  await pass(1400);
  assert.equal(session.counters.retries, 0);
  await pass(300);
  assert.equal(session.counters.retries, 1);
  await call;
});

testBothWays('a transaction takes the stream if it is offered and small', async (context, offered) => {
  const { a, commit, deleteAtomically } = await committing(context, offered);
  assert.deepEqual(await deleteAtomically(16), Array(16).fill({ existed: true, version: 0n }));
  await commit('v'.repeat(65_000));
  assert.equal(a.unaryTransactions, offered ? 0 : 2);
  await deleteAtomically(17);
  await commit('v'.repeat(65_536));
  assert.equal(a.unaryTransactions, offered ? 2 : 4);
});

testBothWays('an atomic read takes the stream if it is offered and small', async (context, offered) => {
  const { a, session, bucket } = await committing(context, offered);
  for (const [length, unaryCalls] of [
    [16, 0],
    [17, 1],
  ] as const) {
    const keys = Array.from({ length }, (_, key) => String(key));
    const found = await transactGet(
      session,
      keys.map((key) => [bucket('names'), key] as const),
      {},
    );
    assert.deepEqual(
      found.map(({ value }) => value),
      keys,
    );
    assert.equal(a.unaryTransactions, offered ? unaryCalls : unaryCalls + 1);
  }
});

testBothWays('each attempt follows the greeting of its node', async (context, offered) => {
  const { a, b, commit, commits } = await committing(context, offered);
  b.offersTransactions = !offered;
  a.refusesCommits = 'DEADLINE';
  await commit();
  assert.deepEqual(commits(), [1, 1, 0]);
  assert.deepEqual([a.unaryTransactions, b.unaryTransactions], offered ? [0, 1] : [1, 0]);
});

testBothWays('an aborted transaction has an unknown outcome', async (context, offered) => {
  const { a, session, bucket } = await committing(context, offered);
  a.hold();
  const controller = new AbortController();
  const call = new Transaction(session).delete(bucket('names'), '17').commit({ signal: controller.signal });
  await until(() => a.commits.length === 1);
  controller.abort();
  await assert.rejects(call, { outcomeUnknown: true });
});
