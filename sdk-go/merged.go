package quorate

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"math/big"
	"slices"
	"time"
	"unicode/utf8"
)

const counterKind, removalBytes = 3, 4096

func merged[T any](kind uint64, view func(map[string]string) T, entries func(T, map[string]string, string) map[string]string) Codec[T] {
	return Codec[T]{kind: kind, entries: entries, Decode: func(data []byte) (none T, _ error) {
		f := message(data).fields()
		valid, entries := f[0].number == 0 && f[1].number == kind, join([]message{data}).live()
		for name, value := range entries {
			valid = valid && utf8.ValidString(name) && utf8.ValidString(value)
		}
		if !valid {
			return none, errors.New("the value is of another type, or has a string that is not UTF-8")
		}
		if kind == counterKind && !fitsInt64(entries) {
			return none, errors.New("the counter, or one writer's share of it, is not an integer of 64 bits")
		}
		return view(entries), nil
	}}
}

func fitsInt64(sums map[string]string) bool {
	var total, sum big.Int
	for _, digits := range sums {
		if _, valid := sum.SetString(digits, 10); !valid || !sum.IsInt64() {
			return false
		}
		total.Add(&total, &sum)
	}
	return total.IsInt64()
}

// mergedValue has the latest change of each name, by the rules in merged_value.proto. A removal has no data.
type mergedValue map[string]field

func join(siblings []message) mergedValue {
	all := mergedValue{}
	for _, sibling := range siblings {
		for entry := range sibling.repeated(2) {
			f := entry.fields()
			old, next := all[string(f[1].data)], field{f[2].number, f[3].data}
			winsTie := old.data == nil || bytes.Compare(next.data, old.data) > 0
			if next.number > old.number || next.number == old.number && winsTie {
				all[string(f[1].data)] = next
			}
		}
	}
	return all
}

func (v mergedValue) live() map[string]string {
	entries := map[string]string{}
	for name, entry := range v {
		if entry.data != nil {
			entries[name] = string(entry.data)
		}
	}
	return entries
}

// become stamps what differs from these entries, and drops the oldest removals.
func (v mergedValue) become(entries map[string]string) {
	now, before := uint64(time.Now().UnixMicro()), v.live()
	for name, value := range entries {
		if old, had := before[name]; !had || old != value {
			v[name] = field{max(now, v[name].number+1), append(message{}, value...)}
		}
	}
	for name := range before {
		if _, kept := entries[name]; !kept {
			v[name] = field{number: max(now, v[name].number+1)}
		}
	}
	room, newestFirst := removalBytes, func(a, b string) int { return cmp.Or(cmp.Compare(v[b].number, v[a].number), cmp.Compare(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(v), newestFirst) {
		if v[name].data == nil {
			room -= 16 + len(name)
			if _, removedNow := before[name]; room < 0 && !removedNow {
				delete(v, name)
			}
		}
	}
}

func (v mergedValue) encode(kind uint64) []byte {
	encoded := message{}.number(1, kind)
	for _, name := range slices.Sorted(maps.Keys(v)) {
		entry := message{}.bytes(1, []byte(name)).number(2, v[name].number)
		if v[name].data != nil {
			entry = entry.bytes(3, v[name].data)
		}
		encoded = encoded.bytes(2, entry)
	}
	return encoded
}
