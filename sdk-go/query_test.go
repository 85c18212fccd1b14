package quorate

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"quorate.dev/sdk-go/internal/kvpb"
)

func withSeparator(topology *kvpb.Topology) {
	topology.Buckets[0].Separator = []byte("/")
}

// queryNode has the keys a/1, a/2 and a/6. The page between them covers only deleted keys. It records the
// after and the limit of each request.
func queryNode(requests chan<- string) fakeNode {
	pages := map[string]*kvpb.QueryResponse{
		"":    {Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/1")}, {Key: []byte("a/2")}}, ResumeAfter: []byte("a/2")},
		"a/2": {ResumeAfter: []byte("a/5")},
		"a/5": {Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/6")}}, ResumeAfter: []byte("a/6")},
	}
	return fakeNode{describe: withSeparator, query: func(request *kvpb.QueryRequest) (*kvpb.QueryResponse, error) {
		requests <- fmt.Sprintf("%s %d", request.GetAfter(), request.GetLimit())
		if page, ok := pages[string(request.GetAfter())]; ok {
			return page, nil
		}
		return nil, status.Error(codes.Unimplemented, "Method not found")
	}}
}

func expectRequests(t *testing.T, requests <-chan string, want ...string) {
	t.Helper()
	var got []string
	for len(requests) > 0 {
		got = append(got, <-requests)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the requests %q, want %q", got, want)
	}
}

func TestAQueryFetchesPagesAsNeededAndOnlyWhatItsLimitLeaves(t *testing.T) {
	requests := make(chan string, 100)
	heard := make(chan string, 100)
	config := Config{Listener: func(_ context.Context, call CallInfo) { heard <- string(call.Operation) + " " + call.Key }}
	query := queryNode(requests).start(t, config).Query(t.Context(), "a/", QueryOptions{Limit: 3, PageSize: 2})
	for _, err := range query {
		noError(t, err)
		break
	}
	expectRequests(t, requests, " 2")
	expectRequests(t, heard, "query a/")
	expectKeys(t, query, []string{"a/1", "a/2", "a/6"})
	expectRequests(t, requests, " 2", "a/2 1", "a/5 1")
}

func TestACountAddsUpWhatNodesCountAndWhatTheyListUpToItsLimit(t *testing.T) {
	requests := make(chan string, 100)
	pages := map[string]*kvpb.QueryResponse{
		"":    {Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/1")}, {Key: []byte("a/2")}}, ResumeAfter: []byte("a/2")},
		"a/2": {Count: 5000, ResumeAfter: []byte("a/5")},
		"a/5": {Count: 7},
	}
	node := fakeNode{describe: withSeparator, query: func(request *kvpb.QueryRequest) (*kvpb.QueryResponse, error) {
		requests <- fmt.Sprint(request.GetCountOnly(), request.GetKeysOnly())
		return pages[string(request.GetAfter())], nil
	}}
	room := node.start(t, Config{}).Partition("a")
	expectCount := func(limit, want int, sent ...string) {
		t.Helper()
		count, err := room.Count(t.Context(), PartitionOptions{Limit: limit})
		noError(t, err)
		expectEqual(t, count, want)
		expectRequests(t, requests, sent...)
	}
	expectCount(0, 5009, "true true", "true true", "true true")
	expectCount(1001, 1001, "true true", "true true")
	expectCount(2, 2, "false true")
}

func TestALoopBeginsAQueryAnewAfterItsEndAndAfterAnError(t *testing.T) {
	requests := make(chan string, 100)
	bucket := queryNode(requests).start(t, Config{})
	ending := bucket.Query(t.Context(), "a/", QueryOptions{Limit: 2})
	failing := bucket.Query(t.Context(), "a/", QueryOptions{After: "a/5"})
	for range 2 {
		expectKeys(t, ending, []string{"a/1", "a/2"})
		_, err := collectKeys(failing)
		expectRefusal(t, err, ReasonNotBuilt)
		expectRequests(t, requests, " 2", "a/5 1000", "a/6 1000")
	}
}

func TestANodeThatDoesNotKnowQueriesIsNotAskedAgain(t *testing.T) {
	requests := make(chan string, 100)
	_, err := collectKeys(queryNode(requests).start(t, Config{}).Query(t.Context(), "a/", QueryOptions{After: "a/9"}))
	expectRefusal(t, err, ReasonNotBuilt)
	expectRequests(t, requests, "a/9 1000")
}

func TestAQueryWithInvalidOptionsSendsNothing(t *testing.T) {
	requests := make(chan string, 100)
	bucket := queryNode(requests).start(t, Config{})
	for _, options := range []QueryOptions{{Limit: -1}, {PageSize: -1}} {
		_, err := collectKeys(bucket.Query(t.Context(), "a/", options))
		expectRefusal(t, err, ReasonRequestInvalid)
	}
	_, err := collectKeys(bucket.With(Options{Touch: 1e9}).Query(t.Context(), "a/", QueryOptions{}))
	expectRefusal(t, err, ReasonRequestInvalid)
	expectRequests(t, requests)
}

func TestDeleteRangeUsesTheContextsOfTheQueryAndReadsAPartialKeyAgain(t *testing.T) {
	deletes := make(chan string, 100)
	node := fakeNode{describe: withSeparator}
	node.query = func(request *kvpb.QueryRequest) (*kvpb.QueryResponse, error) {
		entry := &kvpb.ScanResponse_Entry{Key: []byte("a/1"), Partial: true}
		if !request.GetKeysOnly() {
			entry.Context = []byte("listed")
		}
		return &kvpb.QueryResponse{Entries: []*kvpb.ScanResponse_Entry{entry}}, nil
	}
	node.perform = func(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
		if operation.GetGet() != nil {
			rest := &kvpb.GetResponse{Siblings: []*kvpb.Sibling{{}, {}}, Context: []byte("read")}
			answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: rest}
			return
		}
		deletes <- string(operation.GetDelete().GetContext())
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Delete{Delete: &kvpb.DeleteResponse{}}
	}
	bucket := node.start(t, Config{})

	_, err := bucket.With(Options{IfCurrent: true}).DeleteRange(t.Context(), "a/", QueryOptions{})
	expectRefusal(t, err, ReasonRequestInvalid)
	deleted, err := bucket.DeleteRange(t.Context(), "a/", QueryOptions{KeysOnly: true})
	noError(t, err)
	if deleted != 1 {
		t.Errorf("got the count %d, want 1", deleted)
	}
	expectRequests(t, deletes, "listed", "read")
}

func TestTheContextOfAKeyAloneServesNoWrite(t *testing.T) {
	node := fakeNode{describe: withSeparator}
	node.query = func(*kvpb.QueryRequest) (*kvpb.QueryResponse, error) {
		return &kvpb.QueryResponse{Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/1")}}}, nil
	}
	node.perform = func(_ *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
		t.Error("a write was sent")
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Delete{Delete: &kvpb.DeleteResponse{}}
	}
	bucket := node.start(t, Config{})

	var job Versioned[string]
	for entry, err := range bucket.Query(t.Context(), "a/", QueryOptions{KeysOnly: true}) {
		noError(t, err)
		job = entry
	}
	claim := bucket.With(Options{Context: job.Context})
	expectRefusal(t, claim.Delete(t.Context(), "a/1"), ReasonRequestInvalid)
	expectRefusal(t, claim.Put(t.Context(), "a/1", "mine"), ReasonRequestInvalid)
}

func TestOnlyAShortPageTravelsInAStreamThatOffersIt(t *testing.T) {
	page := &kvpb.QueryResponse{Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/1")}}}
	ways := make(chan string, 100)
	node := fakeNode{
		describe: withSeparator,
		query: func(*kvpb.QueryRequest) (*kvpb.QueryResponse, error) {
			ways <- "unary"
			return page, nil
		},
		perform: func(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
			ways <- fmt.Sprint("stream ", operation.GetQuery().GetLimit())
			answer.Outcome = &kvpb.PipelineResponse_Outcome_Query{Query: page}
		},
	}
	expectKeys(t, node.start(t, Config{}).Query(t.Context(), "a/", QueryOptions{Limit: 1}), []string{"a/1"})
	expectRequests(t, ways, "unary")

	node.offersQueries = true
	bucket := node.start(t, Config{})
	for _, limit := range []int{128, 129} {
		expectKeys(t, bucket.Query(t.Context(), "a/", QueryOptions{Limit: limit}), []string{"a/1"})
	}
	_, err := bucket.count(t.Context(), "a/", QueryOptions{PageSize: 5})
	noError(t, err)
	expectRequests(t, ways, "stream 128", "unary", "unary")
}
