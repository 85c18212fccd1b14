package quorate

import (
	"slices"
	"testing"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestACounterBeyondInt64IsNotCutOff(t *testing.T) {
	for _, share := range []string{"9223372036854775807", "9223372036854775808", "many"} {
		state := mergedValue{}
		state.changeTo(entries{"a": share, "b": "1"}, 1)
		stored, err := state.encode(kvpb.MergedValue_KIND_COUNTER)
		if err != nil {
			t.Fatal(err)
		}
		if count, err := Counter().Decode(stored); err == nil {
			t.Errorf("%s and 1 gave %d", share, count)
		}
	}
}

func TestAChangeSupersedesAnEntryOfAClockThatIsAhead(t *testing.T) {
	state := mergedValue{}
	state.changeTo(entries{"city": "Oslo"}, 9000)
	state.changeTo(entries{"city": "Rome"}, 1000)
	expectEqual(t, state["city"].GetStamp(), 9001)
}

func TestASetRefusesAnItemThatIsNotUTF8(t *testing.T) {
	if _, data, err := Set().encodeChange(nil, []string{"\xff"}, "writer"); err == nil {
		t.Errorf("got %x, want an error", data)
	}
}

// A key may hold any bytes when a program reads it as a set.
func FuzzMergingAValueWithItselfChangesNothing(f *testing.F) {
	f.Add([]byte("\x08\x01\x12\x07\x0a\x01a\x10\x01\x1a\x00"))
	f.Add([]byte("\x08\x01\x12\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Add([]byte("\x08\x01\x09\x01"))
	f.Fuzz(func(t *testing.T, stored []byte) {
		items, err := Set().Decode(stored)
		merged, mergeErr := Set().decodeMerged([]*kvpb.Sibling{{Value: stored}, {Value: stored}})
		if (err == nil) != (mergeErr == nil) || !slices.Equal(items, merged) {
			t.Errorf("%q (%v) became %q (%v)", items, err, merged, mergeErr)
		}
	})
}
