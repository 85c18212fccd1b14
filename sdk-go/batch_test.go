package quorate

import (
	"fmt"
	"sync"
	"testing"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestReusedOperationsAndAttemptsGiveEachCallItsOwnAnswer(t *testing.T) {
	bucket := fakeNode{perform: func(operation *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
		siblings := []*kvpb.Sibling{{Value: operation.GetGet().GetKey()}}
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: &kvpb.GetResponse{Siblings: siblings}}
	}}.start(t, Config{})
	var callers sync.WaitGroup
	for caller := range 50 {
		callers.Go(func() {
			for call := range caller {
				key := fmt.Sprint(caller, "/", call)
				if got, _, err := bucket.Get(t.Context(), key); got != key {
					t.Errorf("got %q and %v, want %q", got, err, key)
				}
			}
		})
	}
	callers.Wait()
}
