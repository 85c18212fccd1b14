package quorate

import (
	"strconv"
	"testing"
	"time"

	"google.golang.org/grpc/status"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestARestartedNodeGetsEachKeyBackOnce(t *testing.T) {
	var restarted, other pace
	restarted.greeted(1, 0)
	restarted.greeted(1, 0)
	expectEqual(t, restarted.share(0), 1)
	restarted.greeted(2, 0)
	for now, want := range map[time.Duration]int{0: 0, rampTime / 2: 25, rampTime: 100} {
		kept := 0
		for i := range 100 {
			if draw := keyDraw("key" + strconv.Itoa(i)); !restarted.yieldsTo(&other, false, draw, now) {
				kept++
				expectEqual(t, restarted.yieldsTo(&other, false, draw, now+time.Second), false)
			}
		}
		if kept < want-5 || kept > want+5 {
			t.Errorf("after %v the node has %d keys, not about %d", now, kept, want)
		}
	}
	other.beginRamp(time.Second)
	expectEqual(t, restarted.yieldsTo(&other, false, 0.9, 2*time.Second), false)
	expectEqual(t, other.yieldsTo(&restarted, false, 0.9, 2*time.Second), true)
}

func TestOnlyReadsLeaveASlowNodeUntilItAnswersFast(t *testing.T) {
	var slow, other pace
	now := time.Minute
	slow.startTiming(now)
	slow.measured(40 * time.Millisecond)
	expectEqual(t, slow.yieldsTo(&other, true, 0.5, now), false)
	other.measured(time.Millisecond)
	expectEqual(t, slow.yieldsTo(&other, true, 0.5, now), true)
	expectEqual(t, slow.yieldsTo(&other, false, 0.5, now), false)
	expectEqual(t, slow.yieldsTo(&other, true, 0.5, now+recheckInterval), false)
	slow.measured(slowMargin)
	expectEqual(t, slow.yieldsTo(&other, true, 0.5, now), false)
}

func TestARefusalDoesNotMakeANodeSeemFast(t *testing.T) {
	bucket := fakeNode{
		// Only the reads of a key with several owners are timed.
		describe: func(topology *kvpb.Topology) {
			topology.Owners, topology.RowWidth, topology.Buckets[0].N = []uint32{0, 0}, 2, 2
		},
		perform: func(_ *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
			answer.Outcome = &kvpb.PipelineResponse_Outcome_Error{Error: status.Convert(refusal(ReasonOverloaded)).Proto()}
		},
	}.start(t, Config{})
	var latency time.Duration
	for end := time.Now().Add(time.Minute); latency == 0 && time.Now().Before(end); {
		_, err := bucket.Read(t.Context(), "key")
		expectEqual(t, refused(err, ReasonOverloaded), true)
		latency = time.Duration(bucket.client.ring.Load().nodes[0].pace.latency.Load())
	}
	if latency < patience/4 {
		t.Errorf("the node seems to answer in %v", latency)
	}
}
