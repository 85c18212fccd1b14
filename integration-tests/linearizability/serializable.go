package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

const keysPerGroup = 4

const (
	audit    kind = "audit"
	transfer kind = "transfer"
	appended kind = "append"
)

// values is the state of a group of keys. An absent key is empty. No value returns, so it stands for its version too.
type values [keysPerGroup]string

// An action reads its key, adds an amount to it, or replaces the expected value.
type action struct {
	key             int
	amount          int64
	expected, value string
}

type transaction struct {
	kind    kind
	actions []action
}

// A transactionResult has, by action, the values that were read or the numbers after a transfer.
type transactionResult struct {
	outcome outcome
	values  []string
	// refused is the action whose condition has failed.
	refused int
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
		failed := in.actions[out.refused]
		return before[failed.key] != failed.expected, before
	}
	after := before
	for index, each := range in.actions {
		switch in.kind {
		case transfer:
			number, _ := strconv.ParseInt(before[each.key], 10, 64)
			after[each.key] = strconv.FormatInt(number+each.amount, 10)
		case appended:
			if before[each.key] != each.expected {
				return out.outcome == unknown, before
			}
			after[each.key] = each.value
			continue
		}
		if out.outcome == done && out.values[index] != after[each.key] {
			return false, before
		}
	}
	return true, after
}

func checkGroups(groups [][]porcupine.Operation) verdict {
	found := verdict{Done: map[kind]int{}}
	for _, operations := range groups {
		var lines []string
		for _, one := range operations {
			if one.Output.(transactionResult).outcome == done {
				found.Done[one.Input.(transaction).kind]++
			}
			lines = append(lines, fmt.Sprintf("%d..%d %+v: %+v", one.Call, one.Return, one.Input, one.Output))
		}
		switch porcupine.CheckOperationsTimeout(serializable, operations, patience) {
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
