package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

const (
	maxAmount = 1 << 40
	// maxRounds bounds the repetitions of a transaction that follows its own reads.
	maxRounds = 3
)

// A script makes the calls of one turn of a client.
type script struct {
	random *rand.Rand
	// keys has those of the group in a random order.
	keys []int
	call func(transaction) transactionResult
	// batches leaves out what MultiWrite cannot express.
	batches bool
}

func (s script) play(writes kind) {
	switch dice := s.random.IntN(20); {
	case dice < 2:
		s.read(get, s.keys[:1])
	case dice < 7:
		s.read(audit, s.keys)
	case writes == transfer:
		s.transfer()
	case dice < 11 || s.batches:
		s.appendToTwo()
	case dice < 14:
		s.check()
	default:
		s.transact()
	}
}

// read returns a check for each key that it is unchanged, or nil after a failure.
func (s script) read(how kind, keys []int) (checks []action) {
	for _, key := range keys {
		checks = append(checks, action{key: key})
	}
	seen := s.call(transaction{how, slices.Clone(checks)})
	if seen.outcome != done {
		return nil
	}
	for index, value := range seen.values {
		checks[index].condition, checks[index].expected = ifVersion, value
		if value == "" {
			checks[index].condition = ifAbsent
		} else if !s.batches && s.random.IntN(2) == 0 {
			checks[index].condition = ifValue
		}
	}
	return checks
}

// readApart reads each key at a moment of its own.
func (s script) readApart(keys []int) (checks []action) {
	for _, key := range keys {
		check := s.read(get, []int{key})
		if check == nil {
			return nil
		}
		checks = append(checks, check...)
	}
	return checks
}

func (s script) transfer() {
	amount, limit := 1+s.random.Int64N(maxAmount), int64(0)
	if !s.batches && s.random.IntN(2) == 0 {
		limit = 2 * maxAmount
	}
	s.call(transaction{transfer, []action{
		{key: s.keys[0], change: increment, amount: -amount, limit: limit},
		{key: s.keys[1], change: increment, amount: amount, limit: limit},
	}})
}

func (s script) appendToTwo() {
	if lists := s.read(audit, s.keys[:2]); lists != nil {
		s.call(transaction{appended, []action{s.appendTo(lists[0]), s.appendTo(lists[1])}})
	}
}

func (s script) appendTo(list action) action {
	list.change, list.value = put, fmt.Sprintf("%s%x,", list.expected, s.random.Uint64())
	return list
}

// check also guesses whether keys are present. Unlike a version, presence can go and return between two reads of a node.
func (s script) check() {
	if checks := s.readApart(s.keys[:1]); checks != nil {
		for _, key := range s.keys[1:3] {
			checks = append(checks, action{key: key, condition: []conditionName{ifAbsent, ifPresent, ifPresent}[s.random.IntN(3)]})
		}
		s.call(transaction{checked, checks})
	}
}

// transact does what the SDKs do for a function that gets three keys and changes one. Without the checks of the other two, concurrent calls
// would show write skew.
func (s script) transact() {
	for range maxRounds {
		actions := s.readApart(s.keys[:3])
		if actions == nil {
			return
		}
		if s.random.IntN(3) == 0 {
			actions[0].change = remove
		} else {
			actions[0] = s.appendTo(actions[0])
		}
		if s.call(transaction{transact, actions}).outcome != refused {
			return
		}
	}
}
