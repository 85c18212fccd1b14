package quorate

import (
	"strconv"
	"testing"
	"time"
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
