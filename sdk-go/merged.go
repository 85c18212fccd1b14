package quorate

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// A value keeps all recent removals, and older ones up to maxRemovalBytes. Each counts as its name plus
// removalOverheadBytes.
const (
	maxRemovalBytes      = 4096
	removalOverheadBytes = 16
	minRemovalLifeMicros = 120_000_000
)

// maxConcurrentDelay is half of the ten minutes for which all owners keep a tombstone.
const maxConcurrentDelay = 5 * time.Minute

// maxUpdateDelay is half of the least life of a removal, so that forgetting one puts no concurrent update in doubt.
const maxUpdateDelay = time.Minute

// No writer has generationName. The stamp of its removal is the generation of a counter.
const generationName = "\x00"

// Nor has one birthName. The stamp of its removal is maxStamp less the time of a counter's first write, so that a
// merge keeps the earliest.
const (
	birthName = "\x01"
	maxStamp  = 1<<53 - 1
)

// entries is the visible content of a set, map or counter, as values by name.
type entries map[string]string

// mergedValue is the merge of some siblings. All SDKs follow the rules in merged_value.proto, so that
// they write the same bytes.
type mergedValue struct {
	// changes holds the latest change of each name, in which a removal has no value.
	changes        map[string]*kvpb.MergedValue_Entry
	forgottenStamp uint64
	// inDoubt has the names that have a value, although a sibling may have removed them and forgotten that.
	// Those of a counter may be from before a delete.
	inDoubt map[string]bool
}

func mergeSiblings(kind kvpb.MergedValue_Kind, siblings ...[]byte) (*mergedValue, error) {
	v := &mergedValue{changes: map[string]*kvpb.MergedValue_Entry{}, inDoubt: map[string]bool{}}
	var decoded []*kvpb.MergedValue
	for _, data := range siblings {
		stored := &kvpb.MergedValue{}
		if err := proto.Unmarshal(data, stored); err != nil || stored.GetKind() != kind {
			return nil, errors.New("the value is of another type, or has a string that is not UTF-8")
		}
		for _, entry := range stored.GetEntries() {
			if old, ok := v.changes[entry.GetName()]; !ok || supersedes(entry, old) {
				v.changes[entry.GetName()] = entry
			}
		}
		v.forgottenStamp = max(v.forgottenStamp, stored.GetForgottenStamp())
		decoded = append(decoded, stored)
	}
	for _, stored := range decoded {
		if kind == kvpb.MergedValue_KIND_COUNTER {
			v.noteDeletedSums(stored)
		} else if len(siblings) > 1 && stored.GetForgottenStamp() > 0 {
			v.noteDoubts(stored)
		}
	}
	return v, nil
}

func (v *mergedValue) noteDoubts(sibling *kvpb.MergedValue) {
	lacking := maps.Clone(v.changes)
	for _, entry := range sibling.GetEntries() {
		delete(lacking, entry.GetName())
	}
	for name, entry := range lacking {
		if entry.Value != nil && entry.GetStamp() < sibling.GetForgottenStamp() {
			v.inDoubt[name] = true
		}
	}
}

func (v *mergedValue) noteDeletedSums(counter *kvpb.MergedValue) {
	isCurrent := func(entry *kvpb.MergedValue_Entry) bool {
		return entry.GetName() == generationName && entry.GetStamp() == v.generation()
	}
	if v.generation() == 0 || slices.ContainsFunc(counter.GetEntries(), isCurrent) {
		return
	}
	for _, entry := range counter.GetEntries() {
		if entry.Value != nil {
			v.inDoubt[entry.GetName()] = true
		}
	}
}

func (v *mergedValue) generation() uint64 {
	return v.changes[generationName].GetStamp()
}

func emptyCounter(generation uint64) *mergedValue {
	removal := &kvpb.MergedValue_Entry{Name: new(generationName), Stamp: generation}
	return &mergedValue{changes: map[string]*kvpb.MergedValue_Entry{generationName: removal}}
}

// supersedes prefers the higher stamp, then a value to a removal, and then the higher value.
func supersedes(entry, old *kvpb.MergedValue_Entry) bool {
	if entry.GetStamp() != old.GetStamp() {
		return entry.GetStamp() > old.GetStamp()
	}
	return old.Value == nil || entry.GetValue() > old.GetValue()
}

func (v *mergedValue) live() entries {
	live := entries{}
	for name, entry := range v.changes {
		if entry.Value != nil {
			live[name] = entry.GetValue()
		}
	}
	return live
}

// changeTo records a change for each name that differs from the wanted entries or is in doubt.
func (v *mergedValue) changeTo(wanted entries, nowMicros uint64) {
	// A change must supersede what it has read, even if this client's clock is behind.
	change := func(name string, value *string) {
		stamp := max(nowMicros, v.changes[name].GetStamp()+1, v.forgottenStamp+1)
		v.changes[name] = &kvpb.MergedValue_Entry{Name: &name, Stamp: stamp, Value: value}
	}
	before := v.live()
	for name, value := range wanted {
		if old, ok := before[name]; !ok || old != value || v.inDoubt[name] {
			change(name, &value)
		}
	}
	for name := range before {
		if _, ok := wanted[name]; !ok {
			change(name, nil)
		}
	}
	v.forgetOldRemovals(nowMicros)
}

// forgetOldRemovals keeps the newest removals that fit, and in any case the recent ones.
func (v *mergedValue) forgetOldRemovals(nowMicros uint64) {
	newestFirst := func(a, b *kvpb.MergedValue_Entry) int {
		return cmp.Or(cmp.Compare(b.GetStamp(), a.GetStamp()), cmp.Compare(a.GetName(), b.GetName()))
	}
	room := maxRemovalBytes
	for _, entry := range slices.SortedFunc(maps.Values(v.changes), newestFirst) {
		if entry.Value != nil {
			continue
		}
		room -= removalOverheadBytes + len(entry.GetName())
		if room < 0 && entry.GetStamp()+minRemovalLifeMicros <= nowMicros {
			delete(v.changes, entry.GetName())
			v.forgottenStamp = max(v.forgottenStamp, entry.GetStamp())
		}
	}
}

// removeAll turns the values into what a delete leaves. The stamps rise by one and no more, so that each
// change wins which the delete has not seen.
func (v *mergedValue) removeAll() {
	for name := range v.live() {
		v.changes[name] = &kvpb.MergedValue_Entry{Name: &name, Stamp: v.changes[name].GetStamp() + 1}
	}
}

// withDeletes returns what the merge of an answer takes, whose siblings are oldest first. It adds the delete of
// which the answer has only the time, and the birth of a counter. It leaves out the deletes from long before that birth.
func withDeletes(kind kvpb.MergedValue_Kind, siblings []*kvpb.Sibling, tombstones *kvpb.Tombstones) [][]byte {
	var cutoff time.Time
	stored := make([][]byte, len(siblings))
	for i, sibling := range siblings {
		var birth time.Time
		stored[i], birth = withBirth(kind, sibling)
		if earliest := birth.Add(-maxConcurrentDelay); !birth.IsZero() && (cutoff.IsZero() || earliest.Before(cutoff)) {
			cutoff = earliest
		}
	}
	deleteTime := tombstones.GetLatestTime().AsTime()
	var values [][]byte
	for i, sibling := range siblings {
		if !sibling.GetUpdateTime().AsTime().Before(cutoff) {
			values = append(values, withFormerDelete(kind, stored[i], siblings))
		}
	}
	if tombstones.GetLatestTime() == nil || deleteTime.Before(cutoff) {
		return values
	}
	concurrent := writtenUntil(deleteTime.Add(maxConcurrentDelay), siblings)
	return append(values, unknownDelete(kind, uint64(deleteTime.UnixMicro()), concurrent))
}

func writtenUntil(last time.Time, siblings []*kvpb.Sibling) []*kvpb.Sibling {
	return slices.DeleteFunc(slices.Clone(siblings), func(sibling *kvpb.Sibling) bool {
		return sibling.GetUpdateTime().AsTime().After(last)
	})
}

// withFormerDelete raises the forgotten stamp of a value. In a map that was created again, that is the time of a
// delete, which may also have removed names from a clock that is ahead.
func withFormerDelete(kind kvpb.MergedValue_Kind, value []byte, siblings []*kvpb.Sibling) []byte {
	if kind == kvpb.MergedValue_KIND_COUNTER || len(siblings) == 1 {
		return value
	}
	v, err := mergeSiblings(kind, value)
	if err != nil {
		return value // The merge of all siblings reports it.
	}
	concurrent := writtenUntil(time.UnixMicro(int64(v.forgottenStamp)).Add(maxUpdateDelay), siblings)
	// Protobuf merges messages that follow each other.
	return slices.Concat(value, unknownDelete(kind, v.forgottenStamp, concurrent))
}

// withBirth returns the value of a sibling with its birth, and that time. It is zero for one that has no sums.
func withBirth(kind kvpb.MergedValue_Kind, sibling *kvpb.Sibling) ([]byte, time.Time) {
	if kind != kvpb.MergedValue_KIND_COUNTER {
		return sibling.GetValue(), time.Time{}
	}
	written := sibling.GetUpdateTime().AsTime()
	v, err := mergeSiblings(kind, sibling.GetValue())
	if err != nil {
		return sibling.GetValue(), written // The merge of all siblings reports it.
	}
	if len(v.live()) == 0 {
		return sibling.GetValue(), time.Time{}
	}
	stamp := max(v.changes[birthName].GetStamp(), maxStamp-uint64(written.UnixMicro()))
	v.changes[birthName] = &kvpb.MergedValue_Entry{Name: new(birthName), Stamp: stamp}
	data, _ := v.encode(kind) // Its strings were decoded, and so are UTF-8.
	return data, time.UnixMicro(maxStamp - int64(stamp))
}

// unknownDelete returns the stored value that stands for a delete of which the answer has only the time. It may
// have removed any name of the siblings that did not begin after it, even one from a clock that is ahead.
func unknownDelete(kind kvpb.MergedValue_Kind, micros uint64, siblings []*kvpb.Sibling) []byte {
	if kind == kvpb.MergedValue_KIND_COUNTER {
		data, _ := emptyCounter(micros).encode(kind) // Its only string is UTF-8.
		return data
	}
	unknown := mergedValue{forgottenStamp: micros}
	for _, sibling := range siblings {
		// The merge of all siblings reports one that is unreadable.
		if v, err := mergeSiblings(kind, sibling.GetValue()); err == nil && !v.beganAfter(micros, sibling) {
			for name := range v.live() {
				unknown.forgottenStamp = max(unknown.forgottenStamp, v.changes[name].GetStamp()+1)
			}
		}
	}
	data, _ := unknown.encode(kind) // It has no strings.
	return data
}

// beganAfter does not trust a forgotten stamp beyond the sibling's own time. That is from a clock that is ahead, and
// may be older than the delete.
func (v *mergedValue) beganAfter(deleteMicros uint64, sibling *kvpb.Sibling) bool {
	// The time of a delete is rounded up, and that of a write down.
	writtenMicros := uint64(sibling.GetUpdateTime().AsTime().Add(time.Millisecond).UnixMicro())
	return deleteMicros <= v.forgottenStamp && v.forgottenStamp <= max(deleteMicros, writtenMicros)
}

// encode fails if a name or a value is not UTF-8.
func (v *mergedValue) encode(kind kvpb.MergedValue_Kind) ([]byte, error) {
	stored := &kvpb.MergedValue{Kind: kind, ForgottenStamp: v.forgottenStamp}
	for _, name := range slices.Sorted(maps.Keys(v.changes)) {
		stored.Entries = append(stored.Entries, v.changes[name])
	}
	return proto.Marshal(stored)
}
