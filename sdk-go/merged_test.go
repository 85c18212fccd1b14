package quorate

import (
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestACounterBeyondInt64IsNotCutOff(t *testing.T) {
	for _, share := range []string{"9223372036854775807", "9223372036854775808", "many"} {
		state, _ := mergeSiblings(kvpb.MergedValue_KIND_COUNTER)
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
	state, _ := mergeSiblings(kvpb.MergedValue_KIND_MAP)
	state.changeTo(entries{"city": "Oslo"}, 9000)
	state.changeTo(entries{"city": "Rome"}, 1000)
	expectEqual(t, state.changes["city"].GetStamp(), 9001)
}

func TestMapsFollowTheSharedVectors(t *testing.T) {
	repeat := regexp.MustCompile(`\((\w+)\*(\d+)\)`)
	expand := func(text string) string {
		return repeat.ReplaceAllStringFunc(text, func(part string) string {
			fields := repeat.FindStringSubmatch(part)
			return strings.Repeat(fields[1], numbers(t, fields[2])[0])
		})
	}
	for _, row := range vectors(t, "map-vectors.csv") {
		var siblings [][]byte
		for digits := range strings.FieldsSeq(expand(row[1])) {
			sibling, err := hex.DecodeString(digits)
			noError(t, err)
			siblings = append(siblings, sibling)
		}
		wanted := entries{}
		for name := range strings.FieldsSeq(row[3]) {
			wanted[name] = "v"
		}
		state, err := mergeSiblings(kvpb.MergedValue_KIND_MAP, siblings...)
		noError(t, err)
		inDoubt := strings.Join(slices.Sorted(maps.Keys(state.inDoubt)), " ")
		state.changeTo(wanted, uint64(numbers(t, row[2])[0]))
		written, err := state.encode(kvpb.MergedValue_KIND_MAP)
		if err != nil || inDoubt != row[4] || hex.EncodeToString(written) != expand(row[5]) {
			t.Errorf("%s: %q in doubt, and %x written (%v)", row[0], inDoubt, written, err)
		}
	}
}

func fromHex(t *testing.T, digits string) []byte {
	t.Helper()
	data, err := hex.DecodeString(digits)
	noError(t, err)
	return data
}

func TestACounterFromBeforeItsDeleteIsAConflict(t *testing.T) {
	old, fresh := fromHex(t, "080312080a017710011a0135"), fromHex(t, "080312060a010010e80712080a017710021a0131")
	deleted, err := Counter().tombstoneValue([][]byte{old})
	noError(t, err)
	for _, other := range [][]byte{deleted, fresh, unknownDelete(kvpb.MergedValue_KIND_COUNTER, 1000, nil)} {
		if total, err := Counter().decodeMerged([][]byte{old, other}, nil); !isMapConflict(err) {
			t.Errorf("got %d (%v) beside %x, want a conflict", total, err, other)
		}
	}
	total, err := Counter().decodeMerged([][]byte{fresh, deleted}, nil)
	noError(t, err)
	expectEqual(t, total, 1)
}

func TestAnUnknownDeleteDoubtsALaterStampUnlessTheMapBeganAfterIt(t *testing.T) {
	const ahead = "080212090a017810d00f1a0176"
	inDoubt := func(digits string, micros int64) bool {
		sibling := &kvpb.Sibling{Value: fromHex(t, digits), UpdateTime: timestamppb.New(time.UnixMicro(micros))}
		deleted := unknownDelete(kvpb.MergedValue_KIND_MAP, 1000, []*kvpb.Sibling{sibling})
		_, err := Map().decodeMerged([][]byte{sibling.GetValue(), deleted}, nil)
		return isMapConflict(err)
	}
	expectEqual(t, inDoubt(ahead, 0), true)
	expectEqual(t, inDoubt(ahead+"18e807", 0), false)
	expectEqual(t, inDoubt(ahead+"18e907", 1), false)
	expectEqual(t, inDoubt(ahead+"18e907", 0), true)
}

func TestAMapThatBeganAfterADeleteDoubtsTheOlderMapsOfTheNextMinute(t *testing.T) {
	const kind, ahead = kvpb.MergedValue_KIND_MAP, "080212090a017810d00f1a0176"
	inDoubt := func(digits string, seconds int64) bool {
		late := &kvpb.Sibling{Value: fromHex(t, digits), UpdateTime: &timestamppb.Timestamp{Seconds: seconds}}
		state, err := mergeSiblings(kind, withDeletes(kind, []*kvpb.Sibling{{Value: fromHex(t, "080218e807")}, late}, nil)...)
		noError(t, err)
		return len(state.inDoubt) > 0
	}
	expectEqual(t, inDoubt(ahead, 60), true)
	expectEqual(t, inDoubt(ahead, 61), false)
	expectEqual(t, inDoubt(ahead+"18e807", 60), false)
}

func TestADeleteDoubtsNoNewValueThatIsWrittenOverFiveMinutesLater(t *testing.T) {
	deleted := &kvpb.Tombstones{LatestTime: timestamppb.New(time.UnixMilli(1))}
	tombstone := &kvpb.Sibling{Value: fromHex(t, "080312050a01001001"), UpdateTime: deleted.GetLatestTime()}
	inDoubt := func(kind kvpb.MergedValue_Kind, tombstones *kvpb.Tombstones, siblings ...*kvpb.Sibling) bool {
		state, err := mergeSiblings(kind, withDeletes(kind, siblings, tombstones)...)
		noError(t, err)
		return len(state.inDoubt) > 0
	}
	for millis, want := range map[int64]bool{300_001: true, 300_002: false} {
		written := func(digits string) *kvpb.Sibling {
			return &kvpb.Sibling{Value: fromHex(t, digits), UpdateTime: timestamppb.New(time.UnixMilli(millis))}
		}
		sums := written("080312080a017710011a0135")
		expectEqual(t, inDoubt(kvpb.MergedValue_KIND_COUNTER, deleted, sums), want)
		expectEqual(t, inDoubt(kvpb.MergedValue_KIND_COUNTER, nil, tombstone, sums), want)
		expectEqual(t, inDoubt(kvpb.MergedValue_KIND_MAP, deleted, written("080212090a017810d00f1a0176")), want)
		expectEqual(t, inDoubt(kvpb.MergedValue_KIND_MAP, deleted, written("080212080a017810011a0176")), true)
	}
}

func TestACounterThatIsOlderThanItsDeleteIsAConflictHoweverLateItsUpdate(t *testing.T) {
	const kind = kvpb.MergedValue_KIND_COUNTER
	at := func(seconds int64) *timestamppb.Timestamp { return &timestamppb.Timestamp{Seconds: seconds} }
	siblings := []*kvpb.Sibling{{Value: fromHex(t, "080312080a017710011a0135"), UpdateTime: at(1)}}
	for _, late := range []int64{3600, 7200} {
		read, err := mergeSiblings(kind, withDeletes(kind, siblings, nil)...)
		noError(t, err)
		read.changeTo(entries{"w": "6"}, 2)
		value, err := read.encode(kind)
		noError(t, err)
		expectEqual(t, value, fromHex(t, "0803120c0a010110bffbc2ffffffff0f12080a017710021a0136"))

		siblings = []*kvpb.Sibling{{Value: value, UpdateTime: at(late)}}
		state, err := mergeSiblings(kind, withDeletes(kind, siblings, &kvpb.Tombstones{LatestTime: at(2)})...)
		noError(t, err)
		expectEqual(t, state.inDoubt["w"], true)
	}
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
		merged, mergeErr := Set().decodeMerged([][]byte{stored, stored}, nil)
		if (err == nil) != (mergeErr == nil) || !slices.Equal(items, merged) {
			t.Errorf("%q (%v) became %q (%v)", items, err, merged, mergeErr)
		}
	})
}
