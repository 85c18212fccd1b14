package quorate

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"quorate.dev/sdk-go/internal/kvpb"
)

// fakeNode is a cluster of one node, for orders of events that a real node cannot be made to follow.
// The value of every key is the token of the stream that reads it. All functions are optional.
type fakeNode struct {
	admits          func(token string) bool
	beforePut       func()
	refusesTopology func() bool
	scan            func(*kvpb.ScanRequest) (*kvpb.ScanResponse, error)
	query           func(*kvpb.QueryRequest) (*kvpb.QueryResponse, error)
	queryIndex      func(*kvpb.QueryIndexRequest) (*kvpb.QueryIndexResponse, error)
	changes         func(*kvpb.ChangesRequest) (*kvpb.ChangesResponse, error)
	// withholdsChanges gets the context of each call for changes, which then fails.
	withholdsChanges func(context.Context)
	// describe changes the topology, and perform replaces the answers.
	describe func(*kvpb.Topology)
	perform  func(*kvpb.PipelineRequest_Operation, *kvpb.PipelineResponse_Outcome)
	// offersQueries is what its greeting says. Only perform answers those of the stream.
	offersQueries bool

	address string
}

const fakeBucketID = 1

var fakeHashSeed = make([]byte, 16)

// start serves until the end of the test, and returns the bucket of a new client.
func (f fakeNode) start(t testing.TB, config Config) Bucket[string] {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f.address = listener.Addr().String()
	server := grpc.NewServer(grpc.UnknownServiceHandler(f.handle))
	go server.Serve(listener)
	t.Cleanup(server.Stop)

	config.Seeds, config.Timeout = []string{f.address}, time.Minute
	client := New(config)
	client.streamTimeouts.successorGreeting = time.Minute
	t.Cleanup(client.Close)
	return NewBucket(client, "default", Text(nil))
}

func (f fakeNode) handle(_ any, stream grpc.ServerStream) error {
	switch method, _ := grpc.MethodFromServerStream(stream); method {
	case topologyMethod:
		if f.refusesTopology != nil && f.refusesTopology() {
			return refusal(ReasonOverloaded)
		}
		topology := &kvpb.Topology{
			Epoch:    1,
			Level:    oldestLevel,
			HashSeed: fakeHashSeed,
			Nodes:    []*kvpb.Topology_Node{{ClientAddress: f.address}},
			Owners:   []uint32{0},
			RowWidth: 1,
			Buckets:  []*kvpb.Topology_Bucket{{Name: "default", Id: fakeBucketID, N: 1}},
		}
		if f.describe != nil {
			f.describe(topology)
		}
		return stream.SendMsg(&kvpb.GetTopologyResponse{Topology: topology})
	case scanMethod:
		return servePage(stream, f.scan)
	case changesMethod:
		if f.withholdsChanges != nil {
			f.withholdsChanges(stream.Context())
			return stream.Context().Err()
		}
		return servePage(stream, f.changes)
	case queryMethod:
		return servePage(stream, f.query)
	case indexMethod:
		return servePage(stream, f.queryIndex)
	}
	return f.servePipeline(stream)
}

func servePage[Request, Response any](stream grpc.ServerStream, read func(*Request) (*Response, error)) error {
	var request Request
	if err := stream.RecvMsg(&request); err != nil {
		return err
	}
	page, err := read(&request)
	if err != nil {
		return err
	}
	return stream.SendMsg(page)
}

func (f fakeNode) servePipeline(stream grpc.ServerStream) error {
	header := strings.Join(metadata.ValueFromIncomingContext(stream.Context(), "authorization"), "")
	token := strings.TrimPrefix(header, "Bearer ")
	if f.admits != nil && !f.admits(token) {
		return refusal(ReasonTokenUnknown)
	}
	response := &kvpb.PipelineResponse{Greeting: &kvpb.PipelineResponse_Greeting{Boot: 1, Pings: true, Queries: f.offersQueries}}
	for {
		if err := stream.SendMsg(response); err != nil {
			return err
		}
		var request kvpb.PipelineRequest
		if err := stream.RecvMsg(&request); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		response = &kvpb.PipelineResponse{Pong: len(request.GetOperations()) == 0}
		for _, operation := range request.GetOperations() {
			response.Outcomes = append(response.Outcomes, f.answer(operation, token))
		}
	}
}

func (f fakeNode) answer(operation *kvpb.PipelineRequest_Operation, token string) *kvpb.PipelineResponse_Outcome {
	answer := &kvpb.PipelineResponse_Outcome{Id: operation.GetId()}
	if f.perform != nil {
		f.perform(operation, answer)
		return answer
	}
	if operation.GetGet() != nil {
		siblings := []*kvpb.Sibling{{Value: []byte(token)}}
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: &kvpb.GetResponse{Siblings: siblings}}
		return answer
	}
	if f.beforePut != nil {
		f.beforePut()
	}
	answer.Outcome = &kvpb.PipelineResponse_Outcome_Put{Put: &kvpb.PutResponse{}}
	return answer
}

func refusal(reason string) error {
	info := &errdetails.ErrorInfo{Reason: reason}
	// A reason such as "OVERLOADED@5000" says that the attempt has missed its window, and needs that time.
	if name, needed, missed := strings.Cut(reason, "@"); missed {
		info = &errdetails.ErrorInfo{Reason: name, Metadata: map[string]string{"needed_millis": needed}}
	}
	// A reason such as "REQUEST_INVALID?action=1" has details, written as in a URL.
	if name, query, detailed := strings.Cut(reason, "?"); detailed {
		info = &errdetails.ErrorInfo{Reason: name, Metadata: map[string]string{}}
		details, _ := url.ParseQuery(query)
		for detail := range details {
			info.Metadata[detail] = details.Get(detail)
		}
	}
	if reason == unappliedRepetition {
		info = &errdetails.ErrorInfo{Reason: ReasonOutcomeUnknown, Metadata: map[string]string{"only_earlier_attempts": "true"}}
	}
	s, err := status.New(codes.FailedPrecondition, "refused").WithDetails(info)
	if err != nil {
		return err
	}
	return s.Err()
}

// unappliedRepetition makes refusal return the unknown outcome of an attempt that has itself written nothing.
const unappliedRepetition = "unapplied repetition"

// gate holds the goroutines that pass it until the test opens it, or ends.
type gate struct {
	reached    <-chan struct{}
	pass, open func()
}

func newGate(t *testing.T) gate {
	reached, reach := context.WithCancel(t.Context())
	opened, open := context.WithCancel(t.Context())
	return gate{reached: reached.Done(), open: open, pass: func() {
		reach()
		<-opened.Done()
	}}
}

func captureLog(t *testing.T) *strings.Builder {
	var text strings.Builder
	original := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&text, nil)))
	t.Cleanup(func() { slog.SetDefault(original) })
	return &text
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
