package main

import (
	"math"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestAGroupIsOneRegister(t *testing.T) {
	move := transaction{transfer, []action{{key: 0, amount: -5}, {key: 1, amount: 5}}}
	both := transaction{audit, []action{{key: 0}, {key: 1}}}
	add := transaction{appended, []action{{key: 0, value: "a"}, {key: 1, value: "a"}}}
	saw := func(seen ...string) transactionResult { return transactionResult{outcome: done, values: seen} }
	open := porcupine.Operation{Input: move, Output: transactionResult{outcome: unknown}, Return: math.MaxInt64}
	then := func(in transaction, out transactionResult) porcupine.Operation {
		return porcupine.Operation{Input: in, Output: out, Call: 2, Return: 3}
	}
	first := porcupine.Operation{Input: add, Output: saw(), Return: 1}

	for name, test := range map[string]struct {
		history []porcupine.Operation
		legal   bool
	}{
		"all of an open transfer":     {[]porcupine.Operation{open, then(both, saw("-5", "5"))}, true},
		"nothing of an open transfer": {[]porcupine.Operation{open, then(both, saw("", ""))}, true},
		"half of a transfer":          {[]porcupine.Operation{open, then(both, saw("-5", ""))}, false},
		"a transfer applied twice":    {[]porcupine.Operation{open, then(both, saw("-10", "10"))}, false},
		"a stale read":                {[]porcupine.Operation{first, then(both, saw("", ""))}, false},
		"a lost append":               {[]porcupine.Operation{first, then(add, saw())}, false},
		"a due refusal":               {[]porcupine.Operation{first, then(add, transactionResult{outcome: refused})}, true},
		"a refusal without cause":     {[]porcupine.Operation{then(add, transactionResult{outcome: refused})}, false},
	} {
		if legal := checkGroups([][]porcupine.Operation{test.history}).Violated == 0; legal != test.legal {
			t.Errorf("%s: legal is %v", name, legal)
		}
	}
}
