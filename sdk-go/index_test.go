package quorate

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func atIndexLevel(topology *kvpb.Topology) {
	topology.Level = indexesLevel
}

// indexNode finds the keys 1, 2 and 6. The page between them covers only stale entries. It records the position, the
// token and the limit of each request.
func indexNode(requests chan<- string) fakeNode {
	entry := func(key string) *kvpb.ScanResponse_Entry {
		return &kvpb.ScanResponse_Entry{Key: []byte(key), Siblings: []*kvpb.Sibling{{Value: []byte("v" + key), Version: 7}}}
	}
	pages := map[string]*kvpb.QueryIndexResponse{
		"":   {Entries: []*kvpb.ScanResponse_Entry{entry("1"), entry("2")}, NextPageToken: []byte("t2")},
		"t2": {NextPageToken: []byte("t5")},
		"t5": {Entries: []*kvpb.ScanResponse_Entry{entry("6")}},
	}
	return fakeNode{describe: atIndexLevel, queryIndex: func(request *kvpb.QueryIndexRequest) (*kvpb.QueryIndexResponse, error) {
		requests <- fmt.Sprintf("%s%s %d", request.GetAfter().GetValue(), request.GetPageToken(), request.GetLimit())
		page := pages[string(request.GetPageToken())]
		if request.GetCountOnly() {
			return &kvpb.QueryIndexResponse{Count: uint64(len(page.GetEntries())), NextPageToken: page.GetNextPageToken()}, nil
		}
		return page, nil
	}}
}

func TestOperandsAreSentWithAllTheirDigits(t *testing.T) {
	type status string
	type digest []byte
	for want, operand := range map[string]Operand{
		"":                          []byte(nil),
		"\xff":                      digest{0xff},
		"<open>":                    status("<open>"),
		"false":                     false,
		"0.1":                       float32(0.1),
		"18446744073709551615":      uint64(math.MaxUint64),
		"1180591620717411303424":    new(big.Int).Lsh(big.NewInt(1), 70),
		"0.10000000000000000000001": json.Number("0.10000000000000000000001"),
		"1970-01-01T00:00:00Z":      time.Unix(0, 0).UTC(),
	} {
		got, err := encodeOperand("Start", operand)
		noError(t, err)
		expectEqual(t, got, []byte(want))
	}
	for _, operand := range []Operand{nil, math.NaN(), math.Inf(-1), new(big.Float).SetInf(false), (*big.Int)(nil), []string{"a"}, IndexOptions{}} {
		_, err := encodeOperand("Start", operand)
		expectRefusal(t, err, ReasonRequestInvalid)
	}
}

func TestATokenReplacesThePositionInAnIndex(t *testing.T) {
	requests, heard := make(chan string, 100), make(chan string, 100)
	config := Config{Listener: func(_ context.Context, call CallInfo) { heard <- string(call.Operation) + " " + call.Key }}
	index := indexNode(requests).start(t, config).Index("by-city")
	options := IndexOptions{Limit: 3, PageSize: 2}
	for entry, err := range index.Query(t.Context(), options, "Oslo") {
		noError(t, err)
		options.After = entry.Position()
		break
	}
	expectRequests(t, requests, " 2")
	expectRequests(t, heard, "query by-city Oslo")
	var keys []string
	for entry, err := range index.Query(t.Context(), options, "Oslo") {
		noError(t, err)
		keys = append(keys, entry.Key)
	}
	expectEqual(t, keys, []string{"1", "2", "6"})
	expectRequests(t, requests, "v1 2", "t2 1", "t5 1")
}

func TestTheCursorOfAnIndexLeadsToTheNextPageAndACountAddsUpAllPages(t *testing.T) {
	index := indexNode(make(chan string, 100)).start(t, Config{}).Index("by-city")
	first, err := index.Page(t.Context(), IndexOptions{Limit: 2}, "", "Oslo")
	noError(t, err)
	last, err := index.Page(t.Context(), IndexOptions{Limit: 2}, first.Cursor, "Oslo")
	noError(t, err)
	written, err := json.Marshal(last)
	noError(t, err)
	expectEqual(t, string(written), `{"entries":[{"key":"6","value":"v6","version":"7"}]}`)
	count, err := index.Count(t.Context(), IndexOptions{}, "Oslo")
	noError(t, err)
	expectEqual(t, count, 3)
}

func TestOnlyAShortPageOfAnIndexTravelsInTheStream(t *testing.T) {
	requests := make(chan string, 100)
	node := indexNode(requests)
	node.offersQueries = true
	node.perform = func(operation *kvpb.PipelineRequest_Operation, outcome *kvpb.PipelineResponse_Outcome) {
		requests <- fmt.Sprint("streamed ", operation.GetQueryIndex().GetLimit())
		outcome.Outcome = &kvpb.PipelineResponse_Outcome_QueryIndex{QueryIndex: &kvpb.QueryIndexResponse{}}
	}
	index := node.start(t, Config{}).Index("by-city")
	for _, limit := range []int{128, 129} {
		for _, err := range index.Query(t.Context(), IndexOptions{Limit: limit}, "Oslo") {
			noError(t, err)
			break
		}
	}
	expectRequests(t, requests, "streamed 128", " 129")
}

func TestAnIndexThatCannotAnswerIsNotAskedAgain(t *testing.T) {
	requests := make(chan string, 100)
	bucket := fakeNode{describe: atIndexLevel, queryIndex: func(request *kvpb.QueryIndexRequest) (*kvpb.QueryIndexResponse, error) {
		requests <- request.GetIndex()
		return nil, refusal(request.GetIndex())
	}}.start(t, Config{})
	for _, reason := range []string{ReasonIndexNotFound, ReasonIndexNotReady} {
		_, err := bucket.Index(reason).Count(t.Context(), IndexOptions{})
		expectRefusal(t, err, reason)
		expectRequests(t, requests, reason)
	}
}

func TestAWrongQueryOfAnIndexIsNotSent(t *testing.T) {
	requests := make(chan string, 100)
	node := indexNode(requests)
	node.describe = nil
	bucket := node.start(t, Config{})
	page := func(name string, options IndexOptions, cursor string) error {
		_, err := bucket.Index(name).Page(t.Context(), options, cursor, "Oslo")
		return err
	}
	expectRefusal(t, page("by-city", IndexOptions{}, ""), ReasonNotBuilt)
	expectRefusal(t, page("\xff", IndexOptions{}, ""), ReasonRequestInvalid)
	expectRefusal(t, page("by-city", IndexOptions{}, "!"), ReasonRequestInvalid)
	expectRefusal(t, page("by-city", IndexOptions{Limit: 1001}, ""), ReasonRequestInvalid)
	expectRefusal(t, page("by-city", IndexOptions{End: math.NaN()}, ""), ReasonRequestInvalid)
	expectRequests(t, requests)
}
