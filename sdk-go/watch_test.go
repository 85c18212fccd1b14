package quorate

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestAWatchWithAWrongCursorOrPartEndsWithOneError(t *testing.T) {
	wrong := []WatchOptions{{Part: 4, Parts: 4}, {Part: -1, Parts: 4}, {Part: 1}}
	for _, text := range []string{" ", "é", "no cursor", "Zg", "cwAA", "cwAAAAB4", "cwAAAAJ4", "c_____94", "cHg"} {
		wrong = append(wrong, WatchOptions{Cursor: text})
	}
	for _, options := range wrong {
		var failures []error
		for _, err := range (Bucket[string]{}).Watch(t.Context(), options) {
			failures = append(failures, err)
		}
		if len(failures) != 1 || !refused(failures[0], ReasonRequestInvalid) {
			t.Errorf("%+v gave %v", options, failures)
		}
	}
}

func TestAWatchOutlastsARefusedTopology(t *testing.T) {
	var refuses atomic.Bool
	bucket := fakeNode{
		describe:        withSeparator,
		refusesTopology: refuses.Load,
		changes: func(*kvpb.ChangesRequest) (*kvpb.ChangesResponse, error) {
			refuses.Store(true)
			return &kvpb.ChangesResponse{Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("a/b")}}}, nil
		},
	}.start(t, Config{})
	for page, err := range bucket.Watch(t.Context(), WatchOptions{}) {
		noError(t, err)
		expectEqual(t, page.Entries[0].PartitionKey, "a")
		break
	}
}

func TestAWatchWaitsLongerOnlyAfterACallThatHasWaitedInVain(t *testing.T) {
	idle := &kvpb.ChangesResponse{Cursor: []byte("feed"), CaughtUp: true}
	changed := &kvpb.ChangesResponse{Cursor: idle.Cursor, CaughtUp: true, Entries: []*kvpb.ScanResponse_Entry{{Key: []byte("k")}}}
	behind := &kvpb.ChangesResponse{Cursor: idle.Cursor}
	pages := []*kvpb.ChangesResponse{idle, idle, idle, changed, behind, idle}
	waits := make(chan string, 100)
	bucket := fakeNode{changes: func(request *kvpb.ChangesRequest) (*kvpb.ChangesResponse, error) {
		waits <- waitOf(request).String()
		return pages[len(waits)-1], nil
	}}.start(t, Config{})
	for _, err := range bucket.Watch(t.Context(), WatchOptions{}) {
		noError(t, err)
		if len(waits) == len(pages) {
			break
		}
	}
	expectRequests(t, waits, "0s", "200ms", "2s", "2s", "200ms", "200ms")
}

func TestTheEndOfItsContextCancelsTheCallOfAWatch(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancelled := make(chan struct{})
	bucket := fakeNode{withholdsChanges: func(call context.Context) {
		cancel()
		<-call.Done()
		close(cancelled)
	}}.start(t, Config{})
	for _, err := range bucket.Watch(ctx, WatchOptions{}) {
		expectEqual(t, refused(err, ReasonInterrupted), true)
	}
	select {
	case <-cancelled:
	case <-time.After(30 * time.Second):
		t.Error("the call is still open at the node")
	}
}

func TestALongWaitCostsOnePingInHalfASecondWhichRevealsAFrozenNode(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		request := &kvpb.ChangesRequest{Wait: durationpb.New(idleChangesWait)}
		page := newAttempt(f.client.ring.Load().nodes[0], request, time.Now().Add(time.Minute), nil)
		page.node.send(page)
		f.pass(2*patience + 100*ms)
		expectEqual(t, f.nodes[0].takePings(), 2)
		f.nodes[0].freeze(time.Minute)
		f.pass(patience)
		expectEqual(t, page.node.ails(f.client.now()), true)
	})
}
