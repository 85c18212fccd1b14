package quorate

import (
	"sync/atomic"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestALeaseSurvivesLostAnswersAndKeepsItsFence(t *testing.T) {
	n, client := startTyped(t)
	n.fail(1, answerLost)
	lease, err := client.Bucket("names").Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	n.fail(1, answerLost)
	noError(t, lease.Renew(t.Context()))
	expectEqual(t, lease.Held(), true)
	expectEqual(t, lease.Fence(), 1)

	noError(t, lease.Release(t.Context()))
	_, found, err := client.Bucket("names").Get(t.Context(), "key")
	noError(t, err)
	expectEqual(t, found || lease.Held(), false)
}

func TestALeaseIsAwaitedAndNeverTakesTheValueOfAnother(t *testing.T) {
	n, client := startTyped(t)
	ctx, names := t.Context(), client.Bucket("names")
	n.fail(2, ReasonPreconditionFailed)
	lease, err := names.AwaitLease(ctx, "key", time.Hour)
	noError(t, err)

	n.hold(&kvpb.Sibling{Value: []byte("rival"), Version: 9})
	n.fail(2, ReasonPreconditionFailed)
	expectRefusal(t, lease.Renew(ctx), ReasonPreconditionFailed)
	expectEqual(t, lease.Held(), false)
	noError(t, lease.Release(ctx))
	n.fail(maxLeaseTries, ReasonOutcomeUnknown)
	_, err = names.Lease(ctx, "key", time.Hour)
	expectEqual(t, outcomeUnknown(err), true)
	value, _, _ := names.Get(ctx, "key")
	expectEqual(t, value, "rival")
}

func TestALeaseThatWasGrantedLateIsRenewedBeforeItsUse(t *testing.T) {
	t.Parallel()
	var puts atomic.Uint64
	names := fakeNode{
		describe: func(topology *kvpb.Topology) {
			topology.Buckets[0].Type = kvpb.BucketType_BUCKET_TYPE_LINEARIZABLE
		},
		perform: func(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
			if operation.GetGet() != nil {
				answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: &kvpb.GetResponse{}}
				return
			}
			answer.Outcome = &kvpb.PipelineResponse_Outcome_Put{Put: &kvpb.PutResponse{Version: puts.Add(1)}}
		},
	}.start(t, Config{})
	// The first put takes an hour.
	names.client.leaseClock = func() time.Time { return time.Now().Add(time.Duration(min(puts.Load(), 1)) * time.Hour) }
	lease, err := names.Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	expectEqual(t, lease.Held(), true)
	expectEqual(t, puts.Load(), 2)
}

func TestALeaseEndsWhenItCannotBeRenewed(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	lease, err := client.Bucket("names").AwaitLease(t.Context(), "key", time.Second)
	noError(t, err)
	n.fail(1000, ReasonStorageFull)
	<-lease.Context().Done()
	expectRefusal(t, lease.Renew(t.Context()), ReasonPreconditionFailed)
}

func TestALeaseIsRenewedInTheBackground(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	lease, err := client.Bucket("names").Lease(t.Context(), "key", 9*time.Second)
	noError(t, err)
	<-n.puts
	select {
	case renewal := <-n.puts:
		expectEqual(t, renewal.GetOptions().GetIfCurrent(), true)
	case <-lease.Context().Done():
		t.Error("the lease has ended without a renewal")
	}
}
