package quorate

import (
	"context"
	"fmt"
	"strings"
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

func (f *fakeCluster) expectAges(want ...uint32) {
	f.t.Helper()
	var got []uint32
	for _, each := range f.received() {
		got = append(got, each.request.(writeRequest).GetOptions().GetCallAgeMillis())
	}
	expectEqual(f.t, got, want)
}

func TestARepetitionTellsTheTimeSinceTheFirstAttemptThatMayHaveBeenApplied(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(3 * ms)
		f.nodes[0].refuse(ReasonOverloaded + "@200000")
		f.nodes[1].takes(5*ms + time.Microsecond)
		f.nodes[1].refuse(ReasonQuorumNotMet + "@300000")
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectAges(0, 0, 6)
	})
}

func TestTheAgeOfAHedgeCountsFromTheOpenAttempt(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		began := time.Now()
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectAges(0, uint32((time.Since(began) + ms - 1).Milliseconds()))
	})
}

func TestTheNumbersOfAttemptsKeepRisingAfterAHedge(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		f.nodes[1].refuse(ReasonNotEnoughReplicasAlive)
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		f.expectSeen("0#1", "1#2", "2#3")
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

func TestAWindowCoversTheRoundTripAndTheTransferOfItsMessage(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.timeMillis, b.leadMillis, b.distance = 1, 99_999, 600*ms })
		f.warmUp()
		f.pass(time.Second)
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", strings.Repeat("v", 30_000)))
		f.expectWindows(fmt.Sprint("0-", 100_500+600+30))
	})
}

func TestALargeMessageSharesTheLineWithTheOtherRequests(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		bucket, value := f.client.Bucket(typeLatest), strings.Repeat("v", 100_000)
		f.nodes[0].takes(5 * ms)
		other := startPut(t.Context(), bucket, value)
		f.nodes[0].announce(0)
		noError(t, bucket.Put(t.Context(), "second", value))
		noError(t, other.wait())
		noError(t, bucket.Put(t.Context(), "third", value))
		f.expectWindows("0-100600", "0-100700", "0-100600")
	})
}

func TestTheTransferOfAMessage(t *testing.T) {
	expectEqual(t, transferMillis(60_000, 9_000_000, 3), 60)
	expectEqual(t, transferMillis(100_000, 9_000_000, 3), 300)
	expectEqual(t, transferMillis(100_000, 0, 0), 100)
	expectEqual(t, transferMillis(1_000_000, 9_000_000, 5), maxTransferMillis)
}

func TestAfterALostConnectionARepetitionWaitsUntilANodeWouldWaitForItsWindow(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{2 * time.Second: 500 * ms, 415 * ms: 205 * ms} {
		withTimes(t, func(t *testing.T, f *fakeCluster) {
			f.client.config.Timeout = timeout
			f.nodes[0].set(func(b *behaviour) { b.dead, b.work = true, time.Hour })
			time.AfterFunc(5*ms, f.nodes[0].server.Stop)
			began := time.Now()
			noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", strings.Repeat("v", 1_000_000)))
			expectEqual(t, time.Since(began), want)
		})
	}
}

func TestAWriteWhoseWindowIsOverAtAPromptNodeGetsOneMoreAttempt(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		f.client.config.Timeout = time.Minute
		for _, m := range f.nodes {
			m.takes(3 * time.Second)
		}
		began := time.Now()
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", "value"))
		expectEqual(t, time.Since(began), patience+3*time.Second)
		f.expectSeen("0#1", "1#2")
	})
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

func TestOtherTypesGetNoWindow(t *testing.T) {
	withTimes(t, func(t *testing.T, f *fakeCluster) {
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		f.expectWindows("0-0")
	})
}
