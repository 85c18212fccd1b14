package quorate

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func tokenInUse(t *testing.T, bucket Bucket[string]) string {
	t.Helper()
	token, _, err := bucket.Get(t.Context(), "key")
	noError(t, err)
	return token
}

func TestANewTokenAppliesAtOnceAndLeavesAWriteUnderWayAlone(t *testing.T) {
	held := newGate(t)
	bucket := fakeNode{beforePut: held.pass}.start(t, Config{Token: "old"})
	written := make(chan error, 1)
	go func() { written <- bucket.Put(t.Context(), "key", "value") }()
	<-held.reached

	noError(t, bucket.client.RotateToken("\ufeffnew\r\n"))
	if got := tokenInUse(t, bucket); got != "new" {
		t.Errorf("got the token %q, want the new one", got)
	}
	held.open()
	noError(t, <-written)
	if retries := bucket.client.Counters.Retries.Load(); retries != 0 {
		t.Errorf("got %d retries, want none", retries)
	}
}

func TestANodeGetsTheEarlierTokenUntilItKnowsTheNewOne(t *testing.T) {
	logged := captureLog(t)
	var known atomic.Bool
	node := fakeNode{admits: func(token string) bool { return token == "old" || known.Load() }}
	bucket := node.start(t, Config{Token: "old"})
	tokenInUse(t, bucket)

	noError(t, bucket.client.RotateToken("secret"))
	if got := tokenInUse(t, bucket); got != "old" {
		t.Errorf("got the token %q, want the old one", got)
	}
	known.Store(true)
	for began := time.Now(); tokenInUse(t, bucket) != "secret"; {
		if time.Since(began) > time.Minute {
			t.Fatal("the new token was not presented again")
		}
	}
	if text := logged.String(); strings.Count(text, "WARN") != 1 || strings.Contains(text, "secret") {
		t.Errorf("got the log %q, want one warning without the token", text)
	}
}

func TestTheRefusalOfAnEarlierTokenFailsNoCall(t *testing.T) {
	held := newGate(t)
	bucket := fakeNode{admits: func(token string) bool {
		held.pass()
		return token == "new"
	}}.start(t, Config{Token: "revoked"})
	written := make(chan error, 1)
	go func() { written <- bucket.Put(t.Context(), "key", "value") }()
	<-held.reached

	noError(t, bucket.client.RotateToken("new"))
	held.open()
	noError(t, <-written)
}

func TestATextThatCannotBeATokenChangesNothing(t *testing.T) {
	bucket := fakeNode{}.start(t, Config{Token: "old"})
	for _, text := range []string{"", " \n", "two words", "é", strings.Repeat("x", maxTokenLength+1)} {
		expectRefusal(t, bucket.client.RotateToken(text), ReasonRequestInvalid)
	}
	if got := tokenInUse(t, bucket); got != "old" {
		t.Errorf("got the token %q, want the old one", got)
	}
}

func TestANewTokenNeedsTLSBeyondLoopback(t *testing.T) {
	// This is the fake node's port, at an address that is not known to be loopback.
	seed := strings.Replace(fakeNode{}.start(t, Config{}).client.config.Seeds[0], "127.0.0.1", "0.0.0.0", 1)
	client := New(Config{Seeds: []string{seed}})
	defer client.Close()
	expectRefusal(t, client.RotateToken("new"), ReasonRequestInvalid)
}
