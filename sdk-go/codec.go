package quorate

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
)

// Codec turns values into stored bytes and back.
type Codec[T any] struct {
	Encode  func(T) ([]byte, error)
	Decode  func([]byte) (T, error)
	Resolve func(oldestFirst []T) T // makes one value of concurrent ones; without it, reading them fails with CONFLICT

	kind    uint64 // of a MergedValue; else 0
	entries func(value T, old map[string]string, writer string) map[string]string
}

// Bytes stores bytes as they are.
func Bytes() Codec[[]byte] {
	same := func(value []byte) ([]byte, error) { return bytes.Clone(value), nil }
	return Codec[[]byte]{Encode: same, Decode: same}
}

// JSON stores values as JSON. The resolver may be nil, or [Latest].
// Strings that are not UTF-8 and structs without exported fields fail with CODEC_FAILED, because JSON would lose their content.
func JSON[T any](resolve func(oldestFirst []T) T) Codec[T] {
	return Codec[T]{
		Encode:  encodeJSON[T],
		Decode:  func(data []byte) (value T, err error) { err = json.Unmarshal(data, &value); return },
		Resolve: resolve,
	}
}

// Latest is a resolver that keeps the last write by the nodes' clocks, and drops the others.
// With it, [Bucket.Update] loses concurrent updates by other clients. Count with [Counter], and collect with [Set] or [Map].
func Latest[T any](oldestFirst []T) T { return oldestFirst[len(oldestFirst)-1] }

// Set is a sorted set of strings, whose concurrent additions and removals merge. Change it with [Bucket.Update].
func Set() Codec[[]string] {
	view := func(entries map[string]string) []string {
		return append([]string{}, slices.Sorted(maps.Keys(entries))...)
	}
	return merged(1, view, func(items []string, _ map[string]string, _ string) map[string]string {
		entries := map[string]string{}
		for _, item := range items {
			entries[item] = ""
		}
		return entries
	})
}

// Map is a map of strings, whose concurrent changes merge name by name. Change it with [Bucket.Update].
func Map() Codec[map[string]string] {
	view := func(entries map[string]string) map[string]string { return entries }
	return merged(2, view, func(entries, _ map[string]string, _ string) map[string]string { return entries })
}

// Counter is a number, whose concurrent changes add up. It stores a sum for each [Config.Writer]. Change it with [Bucket.Update].
func Counter() Codec[int64] {
	total := func(sums map[string]string) (all int64) {
		for _, digits := range sums {
			sum, _ := strconv.ParseInt(digits, 10, 64)
			all += sum
		}
		return all
	}
	return merged(counterKind, total, func(value int64, sums map[string]string, writer string) map[string]string {
		delete(sums, writer)
		sums[writer] = strconv.FormatInt(value-total(sums), 10)
		return sums
	})
}
