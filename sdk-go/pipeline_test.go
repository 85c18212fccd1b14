package quorate

import (
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestAStreamThatNeverGreetsIsAFailureToConnect(t *testing.T) {
	frozen := newGate(t)
	bucket := fakeNode{admits: func(string) bool {
		frozen.pass()
		return true
	}}.start(t, Config{})
	bucket.client.streamTimeouts.greeting = 20 * time.Millisecond
	expectRefusal(t, bucket.Put(t.Context(), "key", "value"), ReasonConnectFailed)
}

func TestASuccessorThatNeverGreetsLeavesTheStreamInUse(t *testing.T) {
	frozen := newGate(t)
	bucket := fakeNode{admits: func(token string) bool {
		if token == "new" {
			frozen.pass()
		}
		return true
	}}.start(t, Config{Token: "old"})
	bucket.client.streamTimeouts.successorGreeting = 20 * time.Millisecond
	tokenInUse(t, bucket)
	noError(t, bucket.client.RotateToken("new"))
	if got := tokenInUse(t, bucket); got != "old" {
		t.Errorf("got the token %q, want the old one", got)
	}
}

func TestAFrozenStreamOnALiveConnectionIsReplaced(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		overdue := newAttempt(f.client.ring.Load().nodes[0], &kvpb.PutRequest{}, time.Now().Add(time.Second), nil)
		overdue.node.send(overdue)
		<-overdue.done
		expectEqual(t, overdue.outcome.failure(), failedAttempt{reason: ReasonConnectionLost, sent: true})
		f.pass(time.Minute)
		f.get()
		f.seen()
		f.get()
		f.expectSeen("0")
	})
}
