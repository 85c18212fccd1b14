package quorate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestTheListenerHearsAnUpdateInTheCallersContext(t *testing.T) {
	type spanKey struct{}
	var heard []string
	bucket := fakeNode{}.start(t, Config{Listener: func(ctx context.Context, call CallInfo) {
		heard = append(heard, fmt.Sprintf("%v: %s %s %d %v", ctx.Value(spanKey{}), call.Operation, call.Key, call.Attempts, call.Err))
	}})
	ctx := context.WithValue(t.Context(), spanKey{}, "parent")
	_, err := bucket.Update(ctx, "key", func(string) (string, error) { return "value", nil })
	noError(t, err)
	if want := []string{"parent: get key 1 <nil>", "parent: put key 1 <nil>"}; !slices.Equal(heard, want) {
		t.Errorf("got %q, want %q", heard, want)
	}
}

func TestAPanicOfTheListenerIsLoggedAndFailsNoCall(t *testing.T) {
	logged := captureLog(t)
	bucket := fakeNode{}.start(t, Config{Listener: func(context.Context, CallInfo) { panic("broken exporter") }})
	noError(t, bucket.Put(t.Context(), "key", "value"))
	if !strings.Contains(logged.String(), "broken exporter") {
		t.Errorf("got the log %q, want the panic", logged)
	}
}

func TestTheListenerHearsAWriteWhoseTurnNeverCame(t *testing.T) {
	var heard CallInfo
	bucket := fakeNode{}.start(t, Config{Listener: func(_ context.Context, call CallInfo) { heard = call }})
	_, leave, err := bucket.client.enterLane(t.Context(), bucketKey{"default", "key"})
	noError(t, err)
	defer leave()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	err = bucket.Delete(ctx, "key")
	expectRefusal(t, err, ReasonInterrupted)
	if heard.Operation != OperationDelete || heard.Attempts != 0 || heard.Err != err {
		t.Errorf("got %+v, want the failed delete", heard)
	}
}
