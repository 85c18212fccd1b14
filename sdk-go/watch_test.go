package quorate

import (
	"sync/atomic"
	"testing"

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
