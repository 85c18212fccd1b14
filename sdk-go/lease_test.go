package quorate

import (
	"context"
	"errors"
	"strings"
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
	n.fail(1, ReasonPreconditionFailed)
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
	names.client.leaseClock = func() moment { return moment{monotonic: time.Duration(min(puts.Load(), 1)) * time.Hour} }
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
	var passed atomic.Int64
	client.leaseClock = func() moment { return moment{monotonic: time.Duration(passed.Load())} }
	lease, err := client.Bucket("names").Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	<-n.puts
	passed.Store(int64(time.Hour / 3))
	select {
	case renewal := <-n.puts:
		expectEqual(t, renewal.GetOptions().GetIfCurrent(), true)
	case <-lease.Context().Done():
		t.Error("the lease has ended without a renewal")
	}
}

func (n *typedNode) awaitNoValue(t *testing.T) {
	t.Helper()
	for giveUp := time.After(time.Minute); ; {
		n.mu.Lock()
		count := len(n.siblings)
		n.mu.Unlock()
		if count == 0 {
			return
		}
		select {
		case <-giveUp:
			t.Fatal("the key still has its value")
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func TestAReleaseIgnoresTheEndOfItsContext(t *testing.T) {
	n, client := startTyped(t)
	ctx, cancel := context.WithCancel(t.Context())
	lease, err := client.Bucket("names").Lease(ctx, "key", time.Hour)
	noError(t, err)
	work, stop := lease.WorkContext(ctx)
	defer stop()
	cancel()
	expectEqual(t, work.Err(), context.Canceled)
	expectEqual(t, lease.Held(), true)
	noError(t, lease.Release(ctx))
	n.awaitNoValue(t)
	expectEqual(t, errors.Is(lease.Renew(t.Context()), ErrLeaseLost), false)
}

func TestAFailedReleaseIsTriedAgain(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	lease, err := client.Bucket("names").Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	n.fail(maxLeaseTries, ReasonOutcomeUnknown)
	expectEqual(t, outcomeUnknown(lease.Release(t.Context())), true)
	n.awaitNoValue(t)
}

func TestAPutThatLandsAfterTheCallHasFailedIsTakenBack(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	n.fail(maxLeaseTries, ReasonOutcomeUnknown)
	var late *claim
	_, err := client.Bucket("names").acquire(t.Context(), "key", time.Hour, func(c *claim) error {
		late = c
		return c.take(t.Context())
	})
	expectEqual(t, outcomeUnknown(err), true)
	n.hold(&kvpb.Sibling{Value: late.value, Version: 1})
	n.awaitNoValue(t)
}

func TestAnEarlierPutThatLandsAfterTheReleaseIsTakenBack(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	n.fail(1, ReasonOutcomeUnknown)
	lease, err := client.Bucket("names").Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	noError(t, lease.Release(t.Context()))
	n.hold(&kvpb.Sibling{Value: lease.claim.value, Version: 9})
	n.awaitNoValue(t)
}

func TestTimeInSuspendCountsForGood(t *testing.T) {
	t.Parallel()
	n, client := startTyped(t)
	var suspended atomic.Int64
	client.leaseClock = func() moment {
		return moment{client.now(), time.Now().Round(0).Add(time.Duration(suspended.Load()))}
	}
	lease, err := client.Bucket("names").Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	work, cancel := lease.WorkContext(t.Context())
	defer cancel()
	losses := make(chan error, 1)
	lease.OnLost(func(err error) { losses <- err })

	suspended.Store(int64(time.Hour))
	expectEqual(t, errors.Is(<-losses, ErrLeaseLost), true)
	<-work.Done()
	expectEqual(t, errors.Is(context.Cause(work), ErrLeaseLost), true)
	suspended.Store(0)
	expectEqual(t, lease.Held(), false)
	noError(t, lease.Release(t.Context()))
	n.awaitNoValue(t)
}

func TestARefusalNamesTheHolder(t *testing.T) {
	n, client := startTyped(t)
	names := client.Bucket("names")
	_, err := names.With(Options{Holder: "web 1"}).Lease(t.Context(), "key", time.Hour)
	noError(t, err)
	n.fail(1, ReasonPreconditionFailed)
	_, err = names.Lease(t.Context(), "key", time.Hour)
	expectEqual(t, errors.Is(err, ErrLeaseHeld), true)
	expectEqual(t, strings.Contains(err.Error(), `has another holder, "web 1"`), true)
	_, err = names.With(Options{Holder: strings.Repeat("é", 129)}).Lease(t.Context(), "key", time.Hour)
	expectRefusal(t, err, ReasonRequestInvalid)
}
