import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RetryBudget } from '../src/budget.js';
import {
  decide,
  type Decision,
  type Failure,
  mayHaveApplied,
  remedy,
  type Situation,
  type Wait,
} from '../src/retry.js';

const FIRST: Situation = {
  pinned: false,
  persistent: false,
  earlierFailures: 0,
  millisLeft: 5000,
  hasBudget: true,
};
const PINNED = { pinned: true };

const sent = (reason: string, retryAfterMillis = 0): Failure => ({ reason, sent: true, retryAfterMillis });
const unsent = (reason: string): Failure => ({ reason, sent: false, retryAfterMillis: 0 });

type Retry = Exclude<Decision['next'], 'fail'>;
const FAIL: Decision = { next: 'fail', budgetExhausted: false };
const after = (delayMillis: number, next: Retry = 'any-node'): Decision => ({ next, delayMillis, costsBudget: true });
const free = (next: Retry = 'any-node'): Decision => ({ next, delayMillis: 0, costsBudget: false });

const DECISIONS: [string, Partial<Situation>, Failure, Decision][] = [
  ['a passing failure is retried at any node', {}, sent('OVERLOADED'), after(10)],
  ['a full queue in the client is retried like overload', {}, unsent('OVERLOADED'), after(10)],
  ['the delay doubles', { earlierFailures: 3 }, sent('OVERLOADED'), after(80)],
  ['the node can ask for a longer delay', {}, sent('OVERLOADED', 900), after(900)],
  ['the node cannot shorten the delay', {}, sent('OVERLOADED', 1), after(10)],
  ['the fifth failure ends a call', { earlierFailures: 4 }, sent('OVERLOADED'), FAIL],
  ['a persistent call goes on', { persistent: true, earlierFailures: 2000 }, sent('OVERLOADED'), after(500)],
  ['no retry starts at the deadline', { millisLeft: 10 }, sent('OVERLOADED'), FAIL],
  ['a lasting failure ends a call', { persistent: true }, sent('BUCKET_NOT_FOUND'), FAIL],
  ['an unknown reason ends a call', {}, sent('OF_A_LATER_RELEASE'), FAIL],
  ['a refused token ends a call', {}, unsent('TOKEN_UNKNOWN'), FAIL],
  ['a retry needs budget', { hasBudget: false }, sent('OVERLOADED'), { next: 'fail', budgetExhausted: true }],
  ['a lasting failure is not blamed on the budget', { hasBudget: false }, sent('KEY_EMPTY'), FAIL],
  ['skipping an unreachable node is free', { hasBudget: false, earlierFailures: 4 }, unsent('CONNECT_FAILED'), free()],
  ['a redirect is free', { hasBudget: false }, { ...sent('NOT_ENOUGH_REPLICAS_ALIVE', 500), redirect: true }, free()],
  ['skipping a node of another cluster is free', {}, unsent('CLUSTER_MISMATCH'), free()],
  ['a pinned write returns to its coordinator', PINNED, sent('CONNECTION_LOST'), after(10, 'same-boot')],
  ['a pinned write stays pinned after a clear refusal', PINNED, sent('NODE_DRAINING'), after(10, 'same-boot')],
  ['a pinned write fails if its coordinator is gone', PINNED, unsent('CONNECT_FAILED'), FAIL],
];
for (const [name, situation, failure, expected] of DECISIONS) {
  void test(name, () => assert.deepEqual(decide({ ...FIRST, ...situation }, failure), expected));
}

void test('a write may have been applied unless it was not sent or the node denies it', () => {
  for (const reason of ['DEADLINE', 'CONNECTION_LOST', 'QUORUM_NOT_MET', 'INTERNAL', 'OF_A_LATER_RELEASE']) {
    assert.equal(mayHaveApplied(sent(reason)), true, reason);
    assert.equal(mayHaveApplied(unsent(reason)), false, reason);
  }
  assert.equal(mayHaveApplied(sent('OVERLOADED')), false);
});

const SLOW: Wait = {
  sent: true,
  waitedMillis: 40,
  repetition: 'harmless',
  pinned: false,
  hedged: false,
  hasWindow: false,
  replaceable: true,
  hasBudget: true,
};
const OVERDUE = { waitedMillis: 505 };
const WAITS: [string, Partial<Wait>, ReturnType<typeof remedy>][] = [
  ['a harmless call is hedged', {}, 'hedge'],
  ['a call is hedged only once', { hedged: true }, 'wait'],
  ['its hedge is replaced after 500 ms', { hedged: true, ...OVERDUE }, 'replace'],
  ['its first attempt stays open', { hedged: true, replaceable: false, ...OVERDUE }, 'wait'],
  ['a replacement needs budget', { hedged: true, hasBudget: false, ...OVERDUE }, 'wait'],
  ['a write that may undo the next one keeps its hedge', { hedged: true, repetition: 'may-undo', ...OVERDUE }, 'wait'],
  ['unless that has a window', { hedged: true, repetition: 'may-undo', hasWindow: true, ...OVERDUE }, 'replace'],
  ['a hedge needs budget', { hasBudget: false }, 'wait'],
  ['a write that may undo the next one waits', { repetition: 'may-undo', waitedMillis: 500 }, 'wait'],
  ['it is repeated after 500 ms', { repetition: 'may-undo', ...OVERDUE }, 'hedge'],
  ['a write that would be applied twice waits', { repetition: 'applies-twice' }, 'wait'],
  ['it still does after 500 ms', { repetition: 'applies-twice', ...OVERDUE }, 'wait'],
  ['a write that others can only confirm waits', { repetition: 'only-confirms', ...OVERDUE }, 'wait'],
  ['any unsent call moves', { sent: false, repetition: 'applies-twice', hedged: true, hasBudget: false }, 'move'],
  ['a pinned write never moves', { ...PINNED, sent: false }, 'wait'],
];
for (const [name, wait, expected] of WAITS) {
  void test(name, () => assert.equal(remedy({ ...SLOW, ...wait }), expected));
}

void test('the budget holds at most 100 retries, and ten calls earn one', () => {
  const budget = new RetryBudget();
  const retriesAfter = (calls: number) => {
    for (let call = 0; call < calls; call++) budget.earn();
    let retries = 0;
    for (; budget.available; retries++) budget.spend();
    return retries;
  };
  assert.deepEqual([5000, 0, 35].map(retriesAfter), [100, 0, 3]);
});

void test('only a lost connection overdraws the budget, and by one reserve', () => {
  const retriesAfter = (failure: Failure) => {
    const budget = new RetryBudget();
    let retries = 0;
    for (; budget.allowsRetryAfter(failure); retries++) budget.spend();
    return retries;
  };
  assert.deepEqual([sent('OVERLOADED'), sent('CONNECTION_LOST')].map(retriesAfter), [100, 200]);
});
