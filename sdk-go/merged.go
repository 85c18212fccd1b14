package quorate

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// A value keeps maxRemovalBytes of removals. Each counts as its name plus removalOverheadBytes.
const (
	maxRemovalBytes      = 4096
	removalOverheadBytes = 16
)

// entries is the visible content of a set, map or counter, as values by name.
type entries map[string]string

// mergedValue holds the latest change of each name, in which a removal has no value. All SDKs follow
// the rules in merged_value.proto, so that they write the same bytes.
type mergedValue map[string]*kvpb.MergedValue_Entry

func mergeSiblings(kind kvpb.MergedValue_Kind, siblings []*kvpb.Sibling) (mergedValue, error) {
	v := mergedValue{}
	for _, sibling := range siblings {
		if err := v.merge(kind, sibling.GetValue()); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// merge adds the changes of a stored value.
func (v mergedValue) merge(kind kvpb.MergedValue_Kind, data []byte) error {
	var stored kvpb.MergedValue
	if err := proto.Unmarshal(data, &stored); err != nil || stored.GetKind() != kind {
		return errors.New("the value is of another type, or has a string that is not UTF-8")
	}
	for _, entry := range stored.GetEntries() {
		if old, ok := v[entry.GetName()]; !ok || supersedes(entry, old) {
			v[entry.GetName()] = entry
		}
	}
	return nil
}

// supersedes prefers the higher stamp, then a value to a removal, and then the higher value.
func supersedes(entry, old *kvpb.MergedValue_Entry) bool {
	if entry.GetStamp() != old.GetStamp() {
		return entry.GetStamp() > old.GetStamp()
	}
	return old.Value == nil || entry.GetValue() > old.GetValue()
}

func (v mergedValue) live() entries {
	live := entries{}
	for name, entry := range v {
		if entry.Value != nil {
			live[name] = entry.GetValue()
		}
	}
	return live
}

// changeTo records a change for each name that differs from the wanted entries.
func (v mergedValue) changeTo(wanted entries, nowMicros uint64) {
	// A change must supersede what it has read, even if this client's clock is behind.
	change := func(name string, value *string) {
		v[name] = &kvpb.MergedValue_Entry{Name: &name, Stamp: max(nowMicros, v[name].GetStamp()+1), Value: value}
	}
	before := v.live()
	for name, value := range wanted {
		if old, ok := before[name]; !ok || old != value {
			change(name, &value)
		}
	}
	for name := range before {
		if _, ok := wanted[name]; !ok {
			change(name, nil)
		}
	}
	v.dropOldRemovals(before)
}

// dropOldRemovals keeps the newest removals that fit, and in any case those of the current change.
func (v mergedValue) dropOldRemovals(liveBefore entries) {
	newestFirst := func(a, b string) int {
		return cmp.Or(cmp.Compare(v[b].GetStamp(), v[a].GetStamp()), cmp.Compare(a, b))
	}
	room := maxRemovalBytes
	for _, name := range slices.SortedFunc(maps.Keys(v), newestFirst) {
		if v[name].Value != nil {
			continue
		}
		room -= removalOverheadBytes + len(name)
		if _, removedNow := liveBefore[name]; room < 0 && !removedNow {
			delete(v, name)
		}
	}
}

// encode fails if a name or a value is not UTF-8.
func (v mergedValue) encode(kind kvpb.MergedValue_Kind) ([]byte, error) {
	stored := &kvpb.MergedValue{Kind: kind}
	for _, name := range slices.Sorted(maps.Keys(v)) {
		stored.Entries = append(stored.Entries, v[name])
	}
	return proto.Marshal(stored)
}
