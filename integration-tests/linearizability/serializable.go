package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

const keysPerGroup = 4

// These are the kinds of transactions. An audit is an atomic read, and a check has only conditions.
const (
	audit    kind = "audit"
	checked  kind = "check"
	transfer kind = "transfer"
	appended kind = "append"
	transact kind = "transact"
)

// A conditionName is what a refusal calls a condition.
type conditionName string

const (
	ifAbsent  conditionName = "if_absent"
	ifVersion conditionName = "if_version"
	ifPresent conditionName = "if_present"
	ifValue   conditionName = "if_value"
	atLeast   conditionName = "at_least"
	atMost    conditionName = "at_most"
)

// values is the state of a group of keys. An absent key is empty. No other value returns, so it stands for its version too.
type values [keysPerGroup]string

// An action reads, checks or changes its key.
type action struct {
	key int
	// condition is empty if there is none. ifVersion and ifValue demand the expected value.
	condition conditionName
	expected  string
	// change is empty, put, remove or increment.
	change kind
	value  string
	amount int64
	// Unless limit is 0, the number must be from -limit to limit after the increment.
	limit int64
}

type transaction struct {
	kind    kind
	actions []action
}

// A failure is one entry of a refusal.
type failure struct {
	index     int
	condition conditionName
}

// A transactionResult has, by action, the values that were read or the numbers after increments.
type transactionResult struct {
	outcome outcome
	values  []string
	failed  []failure
}

func (t transaction) reads() bool {
	return t.kind == get || t.kind == audit
}

func (t transaction) writes() bool {
	return !t.reads() && t.kind != checked
}

// applyTo returns the key's value afterwards, and the condition that fails, if one does.
func (a action) applyTo(before string) (string, conditionName) {
	switch {
	case a.condition == ifAbsent && before != "", a.condition == ifPresent && before == "",
		(a.condition == ifVersion || a.condition == ifValue) && before != a.expected:
		return before, a.condition
	case a.change == "":
		return before, ""
	case a.change != increment:
		return a.value, ""
	}
	number, _ := strconv.ParseInt(before, 10, 64)
	switch number += a.amount; {
	case a.limit != 0 && number < -a.limit:
		return before, atLeast
	case a.limit != 0 && number > a.limit:
		return before, atMost
	}
	return strconv.FormatInt(number, 10), ""
}

// serializable takes a group of keys as one register, so a linearizable history is strictly serializable.
var serializable = porcupine.Model{
	Init: func() any { return values{} },
	Step: func(state, input, output any) (bool, any) {
		return stepOf(state.(values), input.(transaction), output.(transactionResult))
	},
}

// stepOf applies a transaction with an unknown outcome if it can. Such a one never returns, so it may also come last.
func stepOf(before values, in transaction, out transactionResult) (bool, values) {
	if out.outcome == refused {
		listed := out.failed[0]
		each := in.actions[listed.index]
		_, failed := each.applyTo(before[each.key])
		return failed == listed.condition, before
	}
	after := before
	for index, each := range in.actions {
		var failed conditionName
		if after[each.key], failed = each.applyTo(before[each.key]); failed != "" {
			return out.outcome == unknown, before
		}
		if out.outcome == done && (in.reads() || each.change == increment) && out.values[index] != after[each.key] {
			return false, before
		}
	}
	return true, after
}

// withSingleFailures makes one operation of each entry of a refusal. Each listed condition was false at some moment of the call, but they
// need not have been false together.
func withSingleFailures(operations []porcupine.Operation) (single []porcupine.Operation) {
	for _, one := range operations {
		out := one.Output.(transactionResult)
		if out.outcome != refused {
			single = append(single, one)
		}
		for _, listed := range out.failed {
			one.Output = transactionResult{outcome: refused, failed: []failure{listed}}
			single = append(single, one)
		}
	}
	return single
}

func checkGroups(groups [][]porcupine.Operation) verdict {
	found := verdict{Done: map[kind]int{}, Failed: map[conditionName]int{}}
	for _, operations := range groups {
		var lines []string
		for _, one := range operations {
			out := one.Output.(transactionResult)
			if out.outcome == done {
				found.Done[one.Input.(transaction).kind]++
			}
			for _, listed := range out.failed {
				found.Failed[listed.condition]++
			}
			if len(out.failed) > 1 {
				found.SeveralFailed++
			}
			lines = append(lines, fmt.Sprintf("%d..%d %+v: %+v", one.Call, one.Return, one.Input, one.Output))
		}
		switch porcupine.CheckOperationsTimeout(serializable, withSingleFailures(operations), patience) {
		case porcupine.Ok:
			found.Linearizable++
		case porcupine.Illegal:
			found.Violated++
			found.Example = strings.Join(lines, "\n")
		case porcupine.Unknown:
			found.Undecided++
		}
	}
	return found
}
