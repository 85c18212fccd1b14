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
	bucket := fakeNode{beforePut: newGate(t).pass}.start(t, Config{})
	bucket.client.streamTimeouts.overdue = 20 * time.Millisecond
	overdue := newAttempt(&kvpb.PutRequest{}, time.Now(), nil)
	bucket.client.ring.Load().nodes[0].send(overdue)
	<-overdue.done
	if got := overdue.outcome; !got.sent || got.err.Reason != ReasonConnectionLost {
		t.Errorf("got %+v, want a lost connection", got)
	}
	_, err := bucket.Read(t.Context(), "key")
	noError(t, err)
}
