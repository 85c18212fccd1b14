package main

import (
	"math"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
)

type histories map[string]struct {
	history []porcupine.Operation
	legal   bool
}

func (all histories) judge(t *testing.T) {
	for name, test := range all {
		if legal := checkGroups([][]porcupine.Operation{test.history}).Violated == 0; legal != test.legal {
			t.Errorf("%s: legal is %v", name, legal)
		}
	}
}

func saw(seen ...string) transactionResult {
	return transactionResult{outcome: done, values: seen}
}

func refusedFor(failed ...failure) transactionResult {
	return transactionResult{outcome: refused, failed: failed}
}

func during(call, end int64, in transaction, out transactionResult) porcupine.Operation {
	return porcupine.Operation{Input: in, Output: out, Call: call, Return: end}
}

func then(in transaction, out transactionResult) porcupine.Operation {
	return during(2, 3, in, out)
}

var both = transaction{audit, []action{{key: 0}, {key: 1}}}

func TestAGroupIsOneRegister(t *testing.T) {
	move := transaction{transfer, []action{{key: 0, change: increment, amount: -5}, {key: 1, change: increment, amount: 5}}}
	add := transaction{appended, []action{
		{key: 0, condition: ifAbsent, change: put, value: "a"},
		{key: 1, condition: ifAbsent, change: put, value: "a"},
	}}
	open, first := during(0, math.MaxInt64, move, transactionResult{outcome: unknown}), during(0, 1, add, saw())

	histories{
		"all of an open transfer":     {[]porcupine.Operation{open, then(both, saw("-5", "5"))}, true},
		"nothing of an open transfer": {[]porcupine.Operation{open, then(both, saw("", ""))}, true},
		"half of a transfer":          {[]porcupine.Operation{open, then(both, saw("-5", ""))}, false},
		"a transfer applied twice":    {[]porcupine.Operation{open, then(both, saw("-10", "10"))}, false},
		"a stale read":                {[]porcupine.Operation{first, then(both, saw("", ""))}, false},
		"a lost append":               {[]porcupine.Operation{first, then(add, saw())}, false},
		"a due refusal":               {[]porcupine.Operation{first, then(add, refusedFor(failure{0, ifAbsent}))}, true},
		"a refusal without cause":     {[]porcupine.Operation{then(add, refusedFor(failure{0, ifAbsent}))}, false},
	}.judge(t)
}

func TestBoundsApplyToTheNumberAfterTheIncrement(t *testing.T) {
	add := func(amount int64) transaction {
		return transaction{transfer, []action{{change: increment, amount: amount, limit: 5}}}
	}
	histories{
		"down to the bound":         {[]porcupine.Operation{then(add(-5), saw("-5"))}, true},
		"up to the bound":           {[]porcupine.Operation{then(add(5), saw("5"))}, true},
		"below the bound":           {[]porcupine.Operation{then(add(-6), saw("-6"))}, false},
		"above the bound":           {[]porcupine.Operation{then(add(6), saw("6"))}, false},
		"a due refusal":             {[]porcupine.Operation{then(add(-6), refusedFor(failure{0, atLeast}))}, true},
		"a refusal at the bound":    {[]porcupine.Operation{then(add(-5), refusedFor(failure{0, atLeast}))}, false},
		"a refusal for another one": {[]porcupine.Operation{then(add(-6), refusedFor(failure{0, atMost}))}, false},
	}.judge(t)
}

func TestChecksHoldAtTheMomentOfTheCommit(t *testing.T) {
	putUnless := func(key, other int) transaction {
		return transaction{transact, []action{{key: key, change: put, value: "a"}, {key: other, condition: ifAbsent}}}
	}
	holds := func(value string) transaction {
		return transaction{checked, []action{{condition: ifValue, expected: value}}}
	}
	first := during(0, 1, putUnless(0, 1), saw())
	histories{
		"write skew":           {[]porcupine.Operation{then(putUnless(0, 1), saw()), then(putUnless(1, 0), saw())}, false},
		"one of the two wins":  {[]porcupine.Operation{then(putUnless(0, 1), saw()), then(putUnless(1, 0), refusedFor(failure{1, ifAbsent}))}, true},
		"the value of the key": {[]porcupine.Operation{first, then(holds("a"), saw())}, true},
		"another value":        {[]porcupine.Operation{first, then(holds("b"), saw())}, false},
	}.judge(t)
}

func TestOnlyTheConditionsOfARefusalMayBeOfDifferentMoments(t *testing.T) {
	// Exactly one of the two keys is present at any time.
	moves := []porcupine.Operation{
		during(0, 1, transaction{transact, []action{{key: 0, change: put, value: "a"}}}, saw()),
		then(transaction{transact, []action{{key: 0, change: remove}, {key: 1, change: put, value: "b"}}}, saw()),
	}
	present := transaction{checked, []action{{key: 0, condition: ifPresent}, {key: 1, condition: ifPresent}}}
	neither := refusedFor(failure{0, ifPresent}, failure{1, ifPresent})
	histories{
		"a check":                  {append(moves, then(present, saw())), false},
		"an atomic read":           {append(moves, then(both, saw("a", "b"))), false},
		"a refusal":                {append(moves, then(present, neither)), true},
		"a refusal after the move": {append(moves, during(4, 5, present, neither)), false},
	}.judge(t)
}

func TestARefusalMustListActionsOfItsTransaction(t *testing.T) {
	failed, err := failuresIn(map[string]string{"failed": "if_version:1,3 at_least:0", "action": "0", "condition": "at_least"}, 4)
	if want := []failure{{0, atLeast}, {1, ifVersion}, {3, ifVersion}}; err != nil || !slices.Equal(failed, want) {
		t.Errorf("got %v and %v, want %v", failed, err, want)
	}
	for _, list := range []string{"", "at_least:4", "at_least:1", "at_most:0", "at_least:0,x", ":1 at_least:0"} {
		if _, err := failuresIn(map[string]string{"failed": list, "action": "0", "condition": "at_least"}, 4); err == nil {
			t.Errorf("the list %q has passed", list)
		}
	}
}
