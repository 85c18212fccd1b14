package quorate

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestKeysAndCursorsAreThoseOfTheVectors(t *testing.T) {
	text, err := os.ReadFile("../integration-tests/sdk-conformance/partition-vectors.csv")
	noError(t, err)
	rows := strings.Split(strings.TrimSpace(string(text)), "\n")[1:]
	if len(rows) <= 40 {
		t.Fatalf("got only %d vectors", len(rows))
	}
	unhex := func(digits string) string {
		decoded, err := hex.DecodeString(digits)
		noError(t, err)
		return string(decoded)
	}
	for _, row := range rows {
		cells := strings.Split(row, ",")
		keys, key, note := newPartitionKeys("default", unhex(cells[1]), unhex(cells[0])[0]), unhex(cells[4]), cells[7]
		var sortKey SortKey
		if cells[2] == "number" {
			number, err := strconv.ParseInt(cells[3], 10, 64)
			noError(t, err)
			sortKey = NumberKey(number)
		} else {
			sortKey = TextKey(unhex(cells[3]))
		}
		if stored, err := sortKey.stored(""); err != nil || keys.prefix+stored != key || keys.sortKey(key) != sortKey {
			t.Errorf("%s: got %q, %#v and %v", note, keys.prefix+stored, keys.sortKey(key), err)
		}
		if name, got := splitKey(key, unhex(cells[0])); name != unhex(cells[1]) || got != sortKey {
			t.Errorf("%s: got the parts %q and %#v", note, name, got)
		}
		for reverse, cursor := range map[bool]string{false: cells[5], true: cells[6]} {
			if behind, err := keys.keyIn(cursor, reverse); err != nil || behind != key || keys.cursor(key, reverse) != cursor {
				t.Errorf("%s: got %q, %q and %v", note, behind, keys.cursor(key, reverse), err)
			}
		}
	}
}

// roomWith answers each query with these keys of the partition key a, and records the keys that are deleted.
func roomWith(t *testing.T, deletes chan<- string, sortKeys ...string) Partition[string] {
	page := &kvpb.QueryResponse{}
	for _, sortKey := range sortKeys {
		page.Entries = append(page.Entries, &kvpb.ScanResponse_Entry{Key: []byte("a/" + sortKey), Context: []byte("listed")})
	}
	return fakeNode{
		describe: withSeparator,
		query:    func(*kvpb.QueryRequest) (*kvpb.QueryResponse, error) { return page, nil },
		perform: func(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
			deletes <- string(operation.GetDelete().GetKey())
			answer.Outcome = &kvpb.PipelineResponse_Outcome_Delete{Delete: &kvpb.DeleteResponse{}}
		},
	}.start(t, Config{}).Partition("a")
}

func TestZeroValuesDeleteNothing(t *testing.T) {
	deletes := make(chan string, 100)
	room := roomWith(t, deletes, "1")
	for _, bound := range []SortKey{{}, TextKey(""), NumberKey(-1)} {
		_, err := room.DeleteBefore(t.Context(), bound)
		expectRefusal(t, err, ReasonRequestInvalid)
	}
	_, err := room.Trim(t.Context(), 0)
	expectRefusal(t, err, ReasonRequestInvalid)
	expectRefusal(t, room.Delete(t.Context(), SortKey{}), ReasonRequestInvalid)
	expectRequests(t, deletes)
}

func TestATextAsTheBoundDeletesNoNumber(t *testing.T) {
	deletes := make(chan string, 100)
	_, err := roomWith(t, deletes, "00000000000000000003", "00000000000000000017", "4").DeleteBefore(t.Context(), TextKey("5"))
	noError(t, err)
	expectRequests(t, deletes, "a/4")
}

func TestTrimDeletesNothingFromAShortPartition(t *testing.T) {
	deletes := make(chan string, 100)
	_, err := roomWith(t, deletes, "9").Trim(t.Context(), 2)
	noError(t, err)
	expectRequests(t, deletes)
}

func TestOnlySoManyCallsWaitForTheSeparator(t *testing.T) {
	ringArrives := make(chan struct{})
	bucket := fakeNode{describe: func(topology *kvpb.Topology) {
		<-ringArrives
		withSeparator(topology)
	}}.start(t, Config{})
	outcomes := make(chan error)
	for range maxSearches + 1 {
		go func() {
			_, err := bucket.Partition("a").Key(t.Context(), NumberKey(1))
			outcomes <- err
		}()
	}
	expectRefusal(t, <-outcomes, ReasonOverloaded)
	close(ringArrives)
	for range maxSearches {
		noError(t, <-outcomes)
	}

	_, err := NewBucket(bucket.client, "other", Text(nil)).Partition("a").Key(t.Context(), NumberKey(1))
	expectRefusal(t, err, ReasonBucketNotFound)
	if refused := bucket.client.Counters.QueueFull.Load(); refused != 1 {
		t.Errorf("got %d refused calls, want 1", refused)
	}
}

func TestAnEntryCanBePrintedAndReturnedAsJSON(t *testing.T) {
	one := NewVersioned("a/7", State[string]{Siblings: []string{""}, Version: 1 << 60, ExpiresAt: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)})
	listed := &PartitionEntry[string]{one, NumberKey(7)}
	const whole = `{"key":"a/7","sortKey":7,"value":"","version":"1152921504606846976","expiresAt":"2030-01-01T00:00:00.000Z"}`
	if text, err := json.Marshal(listed); err != nil || string(text) != whole || fmt.Sprint(listed) != whole {
		t.Errorf("got %s, %v and %v, want %s", text, listed, err, whole)
	}
	for want, entryJSON := range map[string]func() (json.RawMessage, error){
		whole: listed.EntryJSON,
		`{"key":"bob","siblings":["/w==","YQ=="]}`: NewVersioned("bob", State[[]byte]{Siblings: [][]byte{{255}, {'a'}}}).EntryJSON,
		`{"key":"gone"}`: NewVersioned("gone", State[int]{}).EntryJSON,
	} {
		if text, err := entryJSON(); err != nil || string(text) != want {
			t.Errorf("got %s and %v, want %s", text, err, want)
		}
	}
}

func TestAStructThatEmbedsAVersionedKeepsAllFieldsEvenIfTheCodecFails(t *testing.T) {
	row := struct {
		Versioned[int64]
		Owner string
	}{newVersioned(Integer(), "views", &kvpb.GetResponse{Context: []byte("seen"), Siblings: []*kvpb.Sibling{{Value: []byte("1_000")}}}), "alice"}
	text, err := json.Marshal(row)
	noError(t, err)
	if string(text) != `{"Key":"views","Context":"c2Vlbg==","Partial":false,"Owner":"alice"}` || !strings.Contains(fmt.Sprint(row), "alice") {
		t.Errorf("got %s and %v", text, row)
	}
}

func TestAContextSurvivesJSON(t *testing.T) {
	text, err := json.Marshal(Versioned[string]{Key: "key", Context: []byte("seen"), Partial: true})
	noError(t, err)
	var read Versioned[string]
	noError(t, json.Unmarshal(text, &read))
	if read.Key != "key" || string(read.Context) != "seen" || !read.Partial {
		t.Errorf("got %#v from %s", read, text)
	}
}

func TestAnEntryThatCannotBeDecodedCanStillBePrinted(t *testing.T) {
	broken := PartitionEntry[int64]{Versioned: newVersioned(Integer(), "views", &kvpb.GetResponse{Siblings: []*kvpb.Sibling{{Value: []byte("1_000")}}})}
	_, err := json.Marshal(broken)
	expectRefusal(t, err, ReasonCodecFailed)
	if shown := broken.String(); !strings.Contains(shown, "views") || !strings.Contains(shown, ReasonCodecFailed) {
		t.Errorf("got %s", shown)
	}
}

func TestEntriesOfScansAndWatchesHaveThePartsOfTheirKeys(t *testing.T) {
	keys := []string{"a%2Fb%252F/00000000000000000017", "100%/x/y", "/", "whole"}
	page, _ := pages(keys)(nil)
	var recreated atomic.Bool
	bucket := fakeNode{
		describe: func(topology *kvpb.Topology) {
			if recreated.Load() {
				withSeparator(topology)
			}
		},
		scan: pages(keys),
		changes: func(*kvpb.ChangesRequest) (*kvpb.ChangesResponse, error) {
			return &kvpb.ChangesResponse{Entries: page.Entries, Cursor: []byte("feed")}, nil
		},
	}.start(t, Config{})
	expectParts := func(want ...any) (entries []Versioned[string]) {
		for page, err := range bucket.Watch(t.Context(), WatchOptions{}) {
			noError(t, err)
			entries = page.Entries
			break
		}
		for entry, err := range bucket.Scan(t.Context(), "") {
			noError(t, err)
			entries = append(entries, entry)
		}
		var got []any
		for _, entry := range entries {
			got = append(got, entry.PartitionKey, entry.SortKey)
		}
		expectEqual(t, got, append(want, want...))
		return entries
	}
	var none SortKey
	expectParts("", none, "", none, "", none, "", none)
	recreated.Store(true)
	entries := expectParts("a/b%2F", NumberKey(17), "100%", TextKey("x/y"), "", TextKey(""), "", none)
	text, err := entries[1].EntryJSON()
	noError(t, err)
	expectEqual(t, string(text), `{"key":"100%/x/y","partitionKey":"100%","sortKey":"x/y"}`)
}
