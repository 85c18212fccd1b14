package quorate

import (
	"context"
	"fmt"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

// inQuietCluster is like inWarmCluster, but the last answers are too old for a write that cannot be repeated.
func inQuietCluster(t *testing.T, test func(*testing.T, *fakeCluster)) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.pass(proofLifetime)
		test(t, f)
	})
}

func (f *fakeCluster) freezeAll(length time.Duration) {
	for _, m := range f.nodes {
		m.freeze(length)
	}
}

func TestAQuietClientSendsAFrozenNodeNoWriteThatMustStayThere(t *testing.T) {
	for _, bucket := range []string{typeSiblings, typeCounter, typeLinearizable, "future", "unlisted"} {
		inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
			f.useUpBudget()
			// A notice proves nothing.
			f.nodes[0].announce(fullShare)
			f.nodes[0].freeze(time.Hour)
			f.nodes[1].freeze(time.Hour)
			began := time.Now()
			noError(t, f.client.Bucket(bucket).Put(t.Context(), "key", "value"))
			expectWithin(t, time.Since(began), 2*lagFloor, 60*ms)
			f.expectSeen("2#1")
		})
	}
}

func TestHeldWritesShareAPingAndOtherCallsPassThem(t *testing.T) {
	inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(5 * ms)
		ctx, bucket := t.Context(), f.client.Bucket
		writes := append(startPuts(ctx, bucket(typeSiblings), "a", "b"), startPut(ctx, bucket(typeCounter), "1"),
			startPut(ctx, bucket(typeLatest), "latest"), startAdd(ctx, bucket(typeSet), "item"),
			startPut(ctx, bucket(typeLinearizable).With(Options{Context: []byte("version")}), "compared"))
		go f.get()
		f.expectWritten("latest", "item", "compared", "")
		expectSuccess(t, writes...)
		f.expectWritten("a", "1", "b")
		expectEqual(t, f.nodes[0].takePings(), 1)
		expectEqual(t, f.client.Counters.WritesHeld.Load(), 2)
	})
}

func TestAWriteIsHeldAfterASecondOnEitherClock(t *testing.T) {
	began := moment{0, time.Unix(100, 0)}
	for _, test := range []struct {
		monotonic, wall time.Duration
		sent            bool
	}{
		{time.Second, time.Second, true},
		{0, time.Second + ms, false},
		{time.Second + ms, -time.Hour, false},
	} {
		p := newPulse(0)
		p.greet(0)
		p.hear(true, false, 0)
		p.prove(began)
		expectEqual(t, p.demandProof(proofLifetime, moment{test.monotonic, began.wall.Add(test.wall)}), test.sent)
		expectEqual(t, p.pingOpen, !test.sent)
	}
}

func TestASteadyWriterIsNeverHeld(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for range 5 {
			noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
			f.pass(900 * ms)
		}
		expectEqual(t, f.nodes[0].takePings(), 0)
	})
}

func TestAHeldWriteThatEndsHasWrittenNothing(t *testing.T) {
	for _, reason := range []string{ReasonDeadline, ReasonInterrupted, ReasonClientClosed} {
		inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
			f.freezeAll(3 * time.Second)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			put := startPut(ctx, f.client.Bucket(typeSiblings), "value")
			f.pass(time.Second)
			switch reason {
			case ReasonInterrupted:
				cancel()
			case ReasonClientClosed:
				f.client.Close()
			}
			expectRefusal(t, put.wait(), reason)
			f.pass(5 * time.Second)
			f.expectSeen()
		})
	}
}

func TestAPutThatLeavesAHeldGroupIsNotSent(t *testing.T) {
	inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
		f.client.contexts.put(bucketKey{typeSiblings, "key"}, []byte("before"))
		f.freezeAll(300 * ms)
		put := func(value string, timeout time.Duration) *started {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			t.Cleanup(cancel)
			return startPut(ctx, f.client.Bucket(typeSiblings), value)
		}
		a, b, c, d := put("a", 100*ms), put("b", time.Second), put("c", time.Second), put("d", 200*ms)
		expectRefusal(t, a.wait(), ReasonDeadline)
		expectRefusal(t, d.wait(), ReasonDeadline)
		expectSuccess(t, b, c)
		f.expectWritten("c")
	})
}

func TestHeldWritesAreBounded(t *testing.T) {
	inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(5 * ms)
		ctx, cancel := context.WithCancel(t.Context())
		put := func(ctx context.Context, key int) *started {
			return start(func() (WriteResult, error) {
				return f.client.Bucket(typeSiblings).PutWithResult(ctx, fmt.Sprint(key), "value")
			})
		}
		n := f.client.ring.Load().nodes[0]
		var others []*attempt
		for range maxQueued - 1 {
			a := newAttempt(n, &kvpb.PutRequest{}, time.Now().Add(time.Second), nil)
			a.needsProof = true
			n.send(a)
			others = append(others, a)
		}
		put(ctx, 0)
		put(ctx, 1)
		for _, a := range others {
			a.withdraw()
		}
		cancel()
		f.pass(ms)
		noError(t, put(t.Context(), 0).wait())
		expectEqual(t, f.client.Counters.QueueFull.Load(), 1)
		f.expectSeen("0#1")
	})
}

func TestAStreamThatOwesOnlyAPongIsGivenUp(t *testing.T) {
	inQuietCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Hour)
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		f.pass(defaultStreamTimeouts.overdue + time.Second)
		expectEqual(t, f.client.ring.Load().nodes[0].down.Load(), true)
	})
}

func TestAnswersThatMayHaveLainInTheSocketProveNothing(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(slowestProof + time.Second)
		f.get()
		f.pass(slowestProof + time.Second)
		pulse := f.client.ring.Load().nodes[0].pulse.Load()
		expectEqual(t, pulse.demandProof(proofLifetime, f.client.moment()), false)
		f.pass(0)
		expectEqual(t, pulse.demandProof(proofLifetime, f.client.moment()), true)
	})
}

func TestASlowPongReleasesTheWriteThatHasWaitedForIt(t *testing.T) {
	withOneNode(t, func(t *testing.T, f *fakeCluster) {
		f.client.config.Timeout = time.Minute
		f.pass(proofLifetime)
		// The node refuses new connections, whose greeting would release the write too.
		f.nodes[0].set(func(b *behaviour) { b.dead, b.distance = true, slowestProof+time.Second })
		began := time.Now()
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		expectEqual(t, time.Since(began), 2*(slowestProof+time.Second))
	})
}
