package quorate

import (
	"context"
	"fmt"
	"testing"
	"time"
)

// withTimes lets the nodes' timestamps stand at 100,000, far ahead of their time, so that the windows do not
// depend on the moment.
func withTimes(t *testing.T, test func(*testing.T, *fakeCluster)) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.set(func(b *behaviour) { b.timeMillis, b.leadMillis = 1, 99_999 })
		}
		f.warmUp()
		test(t, f)
	})
}

func (f *fakeCluster) expectWindows(want ...string) {
	f.t.Helper()
	var got []string
	for _, each := range f.received() {
		window := each.request.(writeRequest).GetOptions().GetWindow()
		got = append(got, fmt.Sprint(window.GetAfterMillis(), "-", window.GetUntilMillis()))
	}
	expectEqual(f.t, got, want)
}

func TestARepeatedWriteComesAfterTheOpenAttempt(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		noError(t, f.client.Bucket(typeLatest).Delete(t.Context(), "key"))
		f.expectWindows("0-100500", "100500-101000")
	})
}

func TestOnlyTheSuccessOfTheLastAttemptCounts(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(800 * ms)
		f.nodes[1].takes(time.Second)
		began := time.Now()
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		expectWithin(t, time.Since(began), 1500*ms, 1600*ms)
	})
}

func TestAHedgeThatHangsIsRepeatedWithALaterWindow(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(800 * ms)
		time.AfterFunc(patience-ms, func() { f.nodes[1].freeze(time.Hour) })
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectWindows("0-100500", "100500-101000", "101000-101500")
	})
}

func TestAHedgeThatHangsMayReturnToTheFirstNode(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.client.config.Timeout = time.Minute
		f.nodes[0].freeze(800 * ms)
		time.AfterFunc(patience-ms, func() { f.nodes[1].freeze(time.Hour) })
		f.nodes[2].freeze(time.Hour)
		noError(t, f.client.Bucket(typeSet).Add(t.Context(), "key", "item"))
		f.expectSeen("0#1", "1#2", "0#4")
	})
}

func TestAMissedWindowIsRepeatedForFreeWithALongerOne(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.useUpBudget()
		f.nodes[0].refuse(ReasonOverloaded + "@200000")
		f.nodes[1].refuse(ReasonQuorumNotMet + "@300000")
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectWindows("0-100500", "0-201000", "201000-302000")
	})
}

func TestEachAttemptToChangeASetHasAWindow(t *testing.T) {
	for name, write := range map[string]func(context.Context, Bucket[string]) error{
		"add":    func(ctx context.Context, b Bucket[string]) error { return b.Add(ctx, "key", "item") },
		"remove": func(ctx context.Context, b Bucket[string]) error { return b.Remove(ctx, "key", "item") },
		"delete": func(ctx context.Context, b Bucket[string]) error { return b.Delete(ctx, "key") },
	} {
		t.Run(name, func(t *testing.T) {
			withTimes(t, func(t *testing.T, f *fakeCluster) {
				f.nodes[0].refuse(ReasonOverloaded + "@200000")
				f.nodes[1].refuse(ReasonQuorumNotMet + "@300000")
				noError(t, write(t.Context(), f.client.Bucket(typeSet)))
				f.expectWindows("0-100500", "0-201000", "201000-302000")
			})
		})
	}
}

func TestTheTimeOfASilentNodeIsCarriedForward(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.leadMillis = 0 })
		f.nodes[0].announce(fullShare)
		f.pass(3 * time.Second)
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectWindows("0-3501")
	})
}

func TestOtherTypesAndEarlierNodesGetNoWindow(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.timeMillis = 0 })
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		noError(t, f.client.Bucket(typeSet).Add(t.Context(), "key", "item"))
		f.expectWindows("0-0", "0-0", "0-0")
	})
}
