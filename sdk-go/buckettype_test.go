package quorate

import (
	"math"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"quorate.dev/sdk-go/internal/kvpb"
)

// answerLost stands in a plan for a write that is applied, but answered with OUTCOME_UNKNOWN.
const answerLost = "answer lost"

// typedNode holds one key for all its buckets.
type typedNode struct {
	mu       sync.Mutex
	upgraded bool
	siblings []*kvpb.Sibling
	// plan has the reasons for which the next writes fail.
	plan []string
	puts chan *kvpb.PutRequest
}

// startTyped returns a client whose ring is older than the cluster's upgrade and its typed buckets.
func startTyped(t *testing.T) (*typedNode, *Client) {
	n := &typedNode{puts: make(chan *kvpb.PutRequest, 100)}
	bucket := fakeNode{describe: n.describe, perform: n.perform}.start(t, Config{})
	_, err := bucket.Increment(t.Context(), "key", 1)
	expectRefusal(t, err, ReasonNotBuilt)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.upgraded = true
	return n, bucket.client
}

func (n *typedNode) hold(siblings ...*kvpb.Sibling) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.siblings = siblings
}

func (n *typedNode) fail(times int, reason string, then ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.plan = append(slices.Repeat([]string{reason}, times), then...)
}

func (n *typedNode) describe(topology *kvpb.Topology) {
	n.mu.Lock()
	defer n.mu.Unlock()
	topology.Level = oldestLevel - 1
	if n.upgraded {
		topology.Level = oldestLevel
		topology.Buckets = append(topology.Buckets,
			&kvpb.Topology_Bucket{Name: "carts", N: 1, Type: kvpb.BucketType_BUCKET_TYPE_SET},
			&kvpb.Topology_Bucket{Name: "names", N: 1, Type: kvpb.BucketType_BUCKET_TYPE_LINEARIZABLE})
	}
}

func (n *typedNode) perform(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case operation.GetGet() != nil:
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: &kvpb.GetResponse{Siblings: n.siblings}}
	case len(n.plan) > 0:
		reason := n.plan[0]
		n.plan = n.plan[1:]
		if reason == answerLost {
			n.put(operation.GetPut())
			reason = ReasonOutcomeUnknown
		}
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Error{Error: status.Convert(refusal(reason)).Proto()}
	case operation.GetPut() != nil:
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Put{Put: n.put(operation.GetPut())}
	case operation.GetIncrement() != nil:
		response := &kvpb.IncrementResponse{Value: new(operation.GetIncrement().GetAmount())}
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Increment{Increment: response}
	case operation.GetDelete() != nil:
		n.siblings = nil
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Delete{Delete: &kvpb.DeleteResponse{}}
	}
}

func (n *typedNode) put(request *kvpb.PutRequest) *kvpb.PutResponse {
	version := uint64(len(n.puts) + 1)
	n.puts <- request
	n.siblings = []*kvpb.Sibling{{Value: request.GetValue(), Version: version}}
	return &kvpb.PutResponse{Version: version}
}

func expectEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func appendB(old string) (string, error) { return old + "b", nil }

func TestAnIncrementNoticesTheUpgrade(t *testing.T) {
	_, client := startTyped(t)
	number, err := client.Bucket("names").Increment(t.Context(), "key", math.MinInt64)
	noError(t, err)
	expectEqual(t, number, math.MinInt64)
}

func TestWrongOptionsAndTypesWriteNothing(t *testing.T) {
	n, client := startTyped(t)
	ctx, carts := t.Context(), client.Bucket("carts")
	for _, options := range []Options{{Context: []byte("read")}, {TTL: 60}, {Touch: time.Hour}} {
		expectRefusal(t, carts.With(options).Add(ctx, "key", "book"), ReasonRequestInvalid)
	}
	_, err := carts.Update(ctx, "key", appendB)
	expectRefusal(t, err, ReasonWrongBucketType)
	_, err = client.Bucket("default").Members(ctx, "key")
	expectRefusal(t, err, ReasonWrongBucketType)
	_, err = client.Bucket("default").Lease(ctx, "key", time.Hour)
	expectRefusal(t, err, ReasonWrongBucketType)
	_, err = client.Bucket("names").Lease(ctx, "key", 30)
	expectRefusal(t, err, ReasonRequestInvalid)
	noError(t, carts.Add(ctx, "key"))
	expectEqual(t, len(n.puts), 0)
}

func TestMembersAreSortedAndDistinct(t *testing.T) {
	n, client := startTyped(t)
	pen := &kvpb.Sibling{Value: []byte("pen")}
	n.hold(pen, &kvpb.Sibling{Value: []byte("book")}, pen)
	items, err := client.Bucket("carts").Members(t.Context(), "key")
	noError(t, err)
	expectEqual(t, items, []string{"book", "pen"})
}

func TestAnAtomicUpdateOutlastsRivalsAndKeepsTheExpiry(t *testing.T) {
	n, client := startTyped(t)
	n.hold(&kvpb.Sibling{Value: []byte("a"), ExpireTime: &timestamppb.Timestamp{Seconds: 1 << 32}})
	n.fail(maxUpdateRounds+1, ReasonPreconditionFailed)
	value, err := client.Bucket("names").Update(t.Context(), "key", appendB)
	noError(t, err)
	expectEqual(t, value, "ab")
	expectEqual(t, (<-n.puts).GetOptions().GetKeptExpiry().GetExpireTime().GetSeconds(), 1<<32)
}

func TestAnAtomicUpdateIsNotRepeatedAfterAnUnknownOutcome(t *testing.T) {
	n, client := startTyped(t)
	n.fail(1, answerLost)
	_, err := client.Bucket("names").Update(t.Context(), "key", appendB)
	expectEqual(t, outcomeUnknown(err), true)
	expectEqual(t, len(n.puts), 1)
}

func TestARefusalSettlesOneOpenAttemptButNotTwo(t *testing.T) {
	n, client := startTyped(t)
	names := client.Bucket("names").With(Options{Context: []byte{}})
	n.fail(1, ReasonQuorumNotMet, ReasonPreconditionFailed)
	expectRefusal(t, names.Put(t.Context(), "key", "a"), ReasonPreconditionFailed)
	n.fail(2, ReasonQuorumNotMet, ReasonPreconditionFailed)
	expectEqual(t, outcomeUnknown(names.Put(t.Context(), "key", "a")), true)
}

func TestAWiderRingAddsOwnersButALinearizableKeyStaysAtItsFirst(t *testing.T) {
	client := New(Config{Datacenter: "c"})
	defer client.Close()
	for _, size := range []struct{ width, n uint32 }{{1, 1}, {3, 1}, {3, 3}} {
		topology := &kvpb.Topology{
			HashSeed:  fakeHashSeed,
			Log2Slots: 4,
			RowWidth:  size.width,
			Owners:    slices.Repeat([]uint32{0, 1, 2}[:size.width], 16),
			Buckets: []*kvpb.Topology_Bucket{
				{Name: "default", N: size.n},
				{Name: "names", N: 1, Type: kvpb.BucketType_BUCKET_TYPE_LINEARIZABLE},
			},
		}
		for _, name := range []string{"a", "b", "c"} {
			topology.Nodes = append(topology.Nodes, &kvpb.Topology_Node{ClientAddress: name, Datacenter: name})
		}
		r := newRing(client, topology, client.ring.Load().nodes)
		client.ring.Store(r)
		expectEqual(t, r.owners("default", "key"), r.nodes[:size.n])
		for bucket, want := range map[string]string{"default": "c", "names": "a"} {
			expectEqual(t, (&call{client: client, bucket: bucket, key: "key"}).chooseNode().address, want)
		}
	}
}
