package main

import (
	"math"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestTheModelTellsLegalHistoriesFromOthers(t *testing.T) {
	type call struct {
		in  request
		out response
	}
	wrote := func(value int64, version uint64) call {
		return call{request{kind: put, value: value}, response{outcome: done, version: version}}
	}
	read := func(value int64, version uint64) call {
		return call{request{kind: get}, response{outcome: done, value: value, version: version}}
	}
	created := func(value int64, result outcome) call {
		return call{request{kind: put, value: value, conditional: true}, response{outcome: result}}
	}
	took := func(value int64) call {
		return call{request{kind: remove}, response{outcome: done, value: value, fetched: true}}
	}
	deleted := call{request{kind: remove}, response{outcome: done}}
	lostIncrement := call{request{kind: increment, value: 5}, response{outcome: unknown}}

	for _, example := range []struct {
		name  string
		legal bool
		calls []call
	}{
		{"one winner", true, []call{created(1, done), created(2, refused), read(1, 7)}},
		{"an unknown write lands late", true, []call{lostIncrement, read(0, 0), read(5, 1)}},
		{"an unknown write never lands", true, []call{lostIncrement, read(0, 0)}},
		{"a value is taken once", true, []call{wrote(1, 1), took(1), took(0)}},
		{"a value is taken twice", false, []call{wrote(1, 1), took(1), took(1)}},
		{"two winners", false, []call{created(1, done), created(2, done)}},
		{"no winner", false, []call{created(1, refused)}},
		{"a stale read", false, []call{wrote(1, 1), wrote(2, 2), read(1, 1)}},
		{"an unknown write vanishes", false, []call{lostIncrement, read(5, 1), read(0, 0)}},
		{"an increment counts twice", false, []call{lostIncrement, read(10, 1)}},
		{"a version goes back", false, []call{wrote(1, 9), deleted, wrote(2, 8)}},
		{"a value has two versions", false, []call{wrote(1, 1), read(1, 2)}},
	} {
		var operations []porcupine.Operation
		for i, one := range example.calls {
			operation := porcupine.Operation{Input: one.in, Output: one.out, Call: int64(2 * i), Return: int64(2*i + 1)}
			if one.out.outcome == unknown {
				operation.Return = math.MaxInt64
			}
			operations = append(operations, operation)
		}
		if legal := porcupine.CheckOperations(model, operations); legal != example.legal {
			t.Errorf("%s: legal is %v", example.name, legal)
		}
	}
}
