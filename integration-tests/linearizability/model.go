package main

import (
	"fmt"
	"strings"

	"github.com/anishathalye/porcupine"
)

type kind string

const (
	get       kind = "get"
	put       kind = "put"
	remove    kind = "delete"
	increment kind = "increment"
)

// A request has random positive numbers as values and amounts, so a value identifies its write, and 0 can stand for an absent key.
type request struct {
	kind        kind
	value       int64
	conditional bool
	expected    int64
}

type outcome string

const (
	done     outcome = "done"
	refused  outcome = "refused" // by its condition
	unknown  outcome = "unknown"
	noEffect outcome = "no effect"
)

// A response has version 0 if the node has named none.
type response struct {
	outcome outcome
	value   int64
	version uint64
	// fetched is set if the value is the one that a put or delete has replaced.
	fetched bool
}

// A register has the highest version that any client was told. If `exact` is set, that is the version of the present value.
type register struct {
	value   int64
	version uint64
	exact   bool
}

// apply says whether a single register could have given this response, and what it holds afterwards. An unknown write never returns,
// so the checker can place it after all others, where it has no visible effect.
func (r register) apply(in request, out response) (bool, register) {
	if in.kind == get {
		ordered, next := r.shows(out.version)
		return ordered && out.value == r.value, next
	}
	if in.conditional && in.expected != r.value {
		return out.outcome != done, r
	}
	if out.fetched && out.value != r.value {
		return false, r
	}
	written := register{value: in.value, version: r.version}
	if in.kind == increment {
		written.value += r.value
		if out.outcome == done && out.value != written.value {
			return false, r
		}
	}
	ordered, next := written.shows(out.version)
	return ordered && out.outcome != refused, next
}

func (r register) shows(version uint64) (bool, register) {
	switch {
	case version == 0:
		return true, r
	case r.exact:
		return version == r.version, r
	default:
		return version > r.version, register{r.value, version, true}
	}
}

var model = porcupine.Model{
	Init: func() any { return register{} },
	Step: func(state, in, out any) (bool, any) {
		return state.(register).apply(in.(request), out.(response))
	},
}

// A verdict counts keys. A search that has run out of time is undecided, and no pass.
type verdict struct {
	Linearizable int    `json:"linearizable"`
	Violated     int    `json:"violated"`
	Undecided    int    `json:"undecided"`
	Reused       int    `json:"reused"`
	Example      string `json:"example"`
	// Done counts the operations that succeeded, since a cluster that refuses all writes would be linearizable too.
	Done map[kind]int `json:"done"`
	// Failed counts the conditions that refusals of transactions have listed, and SeveralFailed the lists with more than one.
	Failed        map[conditionName]int `json:"failed,omitempty"`
	SeveralFailed int                   `json:"severalFailed"`
	// Unversioned counts the values that were read or written without a version.
	Unversioned int `json:"unversioned"`
}

func check(keys []*history) verdict {
	found := verdict{Done: map[kind]int{}}
	for _, key := range keys {
		found.count(key)
		switch porcupine.CheckOperationsTimeout(model, key.operations, patience) {
		case porcupine.Ok:
			found.Linearizable++
		case porcupine.Illegal:
			found.Violated++
			found.Example = describe(key)
		case porcupine.Unknown:
			found.Undecided++
		}
	}
	return found
}

func (v *verdict) count(key *history) {
	if key.reused {
		v.Reused++
	}
	for _, one := range key.operations {
		in, out := one.Input.(request), one.Output.(response)
		if out.outcome != done {
			continue
		}
		v.Done[in.kind]++
		if out.version == 0 && (in.value != 0 || out.value != 0) {
			v.Unversioned++
		}
	}
}

func describe(key *history) string {
	var text strings.Builder
	for _, one := range key.operations {
		fmt.Fprintf(&text, "%s: %d to %d ns: %+v gave %+v\n", key.name, one.Call, one.Return, one.Input, one.Output)
	}
	return text.String()
}
