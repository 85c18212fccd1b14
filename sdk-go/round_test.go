package quorate

import (
	"context"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
)

func compareAndSet(ctx context.Context, c *Client) error {
	return c.Bucket(typeLinearizable).With(Options{Context: []byte("version")}).Put(ctx, "key", "value")
}

func TestWhatBecomesOfAWriteAtAFrozenNode(t *testing.T) {
	type write func(context.Context, *Client) error
	put := func(bucket string, options Options) write {
		return func(ctx context.Context, c *Client) error {
			return c.Bucket(bucket).With(options).Put(ctx, "key", "value")
		}
	}
	increment := func(bucket string) write {
		return func(ctx context.Context, c *Client) error {
			_, err := c.Bucket(bucket).Increment(ctx, "key", 1)
			return err
		}
	}
	const hedged, waits = 30 * ms, 2 * time.Second
	for name, test := range map[string]struct {
		write write
		takes time.Duration
	}{
		"a compare-and-set": {compareAndSet, hedged},
		"a linearizable delete of a version": {func(ctx context.Context, c *Client) error {
			return c.Bucket(typeLinearizable).With(Options{Context: []byte("version")}).Delete(ctx, "key")
		}, hedged},
		"a latest value": {put(typeLatest, Options{}), patience},
		"an add": {func(ctx context.Context, c *Client) error {
			return c.Bucket(typeSet).Add(ctx, "key", "item")
		}, patience},
		"a plain linearizable put":     {put(typeLinearizable, Options{}), waits},
		"a linearizable put if absent": {put(typeLinearizable, Options{IfAbsent: true, Context: []byte("absent")}), waits},
		"a linearizable increment":     {increment(typeLinearizable), waits},
		"a sibling":                    {put(typeSiblings, Options{}), waits},
		"a sibling with a context":     {put(typeSiblings, Options{Context: []byte("seen")}), waits},
		"an increment of a counter":    {increment(typeCounter), waits},
		"a put of a counter":           {put(typeCounter, Options{}), waits},
	} {
		t.Run(name, func(t *testing.T) {
			inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
				// A carried context names no version.
				f.client.contexts.put(bucketKey{typeLinearizable, "key"}, []byte("carried"))
				f.nodes[0].freeze(time.Hour)
				began := time.Now()
				err := test.write(t.Context(), f.client)
				expectWithin(t, time.Since(began), test.takes, test.takes+ms)
				if test.takes == waits {
					expectUnknown(t, err, ReasonDeadline)
					f.expectSeen("0#1")
					return
				}
				noError(t, err)
				got := f.received()
				for _, each := range got {
					each.request.(writeRequest).GetOptions().Window = nil // Each attempt has its own.
				}
				if len(got) != 2 || got[1].node != 1 || !proto.Equal(got[1].request, withCallAge(withNextAttempt(got[0].request), time.Since(began))) {
					t.Errorf("got %v, want the same write as attempt 2 at the second owner", got)
				}
			})
		})
	}
}

func TestAnUpdateAtANodeThatLimpsAfterItsRead(t *testing.T) {
	limpAfterRead := func(f *fakeCluster, bucket string, change func(string) string) error {
		first := true
		_, err := NewBucket(f.client, bucket, Text(Latest[string])).Update(f.t.Context(), "key", func(old string) (string, error) {
			if first {
				first = false
				f.nodes[0].freeze(time.Hour)
			}
			return change(old), nil
		})
		return err
	}
	constant := func(string) string { return "value" }
	t.Run("waits, since its write could return as a sibling", func(t *testing.T) {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			expectUnknown(t, limpAfterRead(f, typeSiblings, constant), ReasonDeadline)
			f.expectSeen("0", "0#1")
		})
	})
	t.Run("waits if it changes a map", func(t *testing.T) {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			_, err := NewBucket(f.client, typeSiblings, Map()).Update(t.Context(), "key", func(old map[string]string) (map[string]string, error) {
				f.nodes[0].freeze(time.Hour)
				return map[string]string{"city": "Oslo"}, nil
			})
			expectUnknown(t, err, ReasonDeadline)
			f.expectSeen("0", "0#1")
		})
	})
	t.Run("is not hedged if it creates a linearizable key", func(t *testing.T) {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			expectUnknown(t, limpAfterRead(f, typeLinearizable, constant), ReasonDeadline)
			f.expectSeen("0", "0#1")
		})
	})
}

func TestAReadIsHedgedWhenItsNodeAnnouncesTheShareZero(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(time.Hour)
		took := make(chan time.Duration)
		go func() { took <- f.get() }()
		f.pass(55 * ms)
		f.nodes[0].announce(0)
		expectWithin(t, <-took, 55*ms, 65*ms)
		f.expectSeen("0", "1")
		expectEqual(t, f.client.Counters.Retries.Load(), 1)
	})
}

func TestAWaitEndsOnTimeWheneverTheNodeRousesItsCalls(t *testing.T) {
	for _, timeout := range []time.Duration{rousePeriod / 2, 2 * rousePeriod, 3 * rousePeriod, 4 * patience} {
		for _, pause := range []time.Duration{0, rousePeriod / 2, rousePeriod - ms, rousePeriod} {
			t.Run(fmt.Sprint(timeout, " after ", pause), func(t *testing.T) {
				inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
					f.pass(time.Second)
					f.get()
					f.pass(pause)
					f.nodes[0].takes(time.Hour)
					f.client.config.Timeout = timeout
					expectEqual(t, f.get(), min(patience, timeout/2))
					f.expectSeen("0", "0", "1")
				})
			})
		}
	}
}

func TestAHedgeNeedsBudgetAndStaysAtANodeThatAnswersPings(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.useUpBudget()
		f.nodes[0].freeze(silenceLimit - ms)
		expectEqual(t, f.get(), silenceLimit-ms)
		f.expectSeen("0")
	})
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Second)
		f.nodes[1].takes(time.Hour)
		expectEqual(t, f.get(), time.Second)
		f.expectSeen("0", "1")
	})
}

func TestReadsSurviveALostConnectionAfterHedgesHaveUsedUpTheBudget(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		const reads, hedges = 5, 3
		f.client.budget.debt.Store((retryReserve - hedges) * callsPerRetry)
		f.nodes[0].freeze(time.Hour)
		results := make(chan error, reads)
		for range reads {
			go func() {
				_, _, err := f.client.Bucket(typeSiblings).Get(t.Context(), "key")
				results <- err
			}()
		}
		f.pass(100 * ms)
		expectEqual(t, len(results), hedges)

		f.nodes[0].set(func(b *behaviour) { b.dead = true })
		f.nodes[0].server.Stop()
		for range reads {
			noError(t, <-results)
		}
		expectEqual(t, f.client.Counters.Retries.Load(), reads)
	})
}

func TestAHedgeAtASecondFrozenNodeIsGivenUpForTheThirdOwner(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Hour)
		f.nodes[1].freeze(time.Hour)
		expectWithin(t, f.get(), patience+30*ms, patience+31*ms)
		f.expectSeen("0", "1", "2")
		expectEqual(t, f.client.Counters.Retries.Load(), 2)
	})
}

func TestWhatBecomesOfAWriteWhoseHedgeIsStuck(t *testing.T) {
	const refused = ReasonPreconditionFailed
	for name, test := range map[string]struct {
		firstAnswersAfter time.Duration
		first, third      string
		unknown           bool
		seen              []string
	}{
		"the third owner succeeds":     {time.Hour, "", "", false, []string{"0#1", "1#2", "2#3"}},
		"the first was overloaded":     {100 * ms, ReasonOverloaded, "", false, []string{"0#1", "1#2", "2#3"}},
		"the first can still win":      {time.Second, "", refused, false, []string{"0#1", "1#2", "2#3"}},
		"no refusal is believed":       {time.Second, refused, refused, true, []string{"0#1", "1#2", "2#3"}},
		"it gets no new request id":    {time.Second, unappliedRepetition, unappliedRepetition, true, []string{"0#1", "1#2", "2#3"}},
		"the first has failed finally": {100 * ms, refused, "", true, []string{"0#1", "1#2"}},
	} {
		t.Run(name, func(t *testing.T) {
			inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
				f.nodes[0].freeze(test.firstAnswersAfter)
				f.nodes[0].refuse(test.first)
				f.nodes[1].freeze(time.Hour)
				f.nodes[2].refuse(test.third)
				if err := compareAndSet(t.Context(), f.client); test.unknown {
					expectUnknown(t, err, ReasonDeadline)
				} else {
					noError(t, err)
				}
				f.expectSeen(test.seen...)
			})
		})
	}
}

func TestTheFailureOfAHedgeCountsOnlyWhenTheFirstAttemptHasEnded(t *testing.T) {
	const refused = ReasonPreconditionFailed
	for name, test := range map[string]struct {
		first, hedge, want string
		unknown            bool
	}{
		"the first succeeds":             {"", refused, "", false},
		"both are refused":               {refused, refused, refused, false},
		"the first is unknown":           {ReasonQuorumNotMet, refused, ReasonQuorumNotMet, true},
		"the race is lost":               {refused, unappliedRepetition, refused, false},
		"the first is taken for a retry": {unappliedRepetition, refused, refused, false},
		"only the hedge is unapplied":    {ReasonQuorumNotMet, unappliedRepetition, ReasonQuorumNotMet, true},
		"only the first is unapplied":    {unappliedRepetition, ReasonOutcomeUnknown, ReasonOutcomeUnknown, true},
		"the hedge is unknown":           {refused, ReasonOutcomeUnknown, ReasonOutcomeUnknown, true},
	} {
		t.Run(name, func(t *testing.T) {
			inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
				f.nodes[0].freeze(time.Second)
				f.nodes[0].refuse(test.first)
				f.nodes[1].refuse(test.hedge)
				began := time.Now()
				switch err := compareAndSet(t.Context(), f.client); {
				case test.want == "":
					noError(t, err)
				case test.unknown:
					expectUnknown(t, err, test.want)
				default:
					expectRefusal(t, err, test.want)
				}
				expectEqual(t, time.Since(began), time.Second)
				f.expectSeen("0#1", "1#2")
			})
		})
	}
}

func TestAWriteGoesOnOnceAsANewRequestIfBothAttemptsStayUnapplied(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Second)
		for _, m := range f.nodes {
			m.refuse(unappliedRepetition)
		}
		expectUnknown(t, compareAndSet(t.Context(), f.client), ReasonOutcomeUnknown)
		got := f.received()
		if len(got) != 3 {
			t.Fatalf("got %v, want three attempts", got)
		}
		first, last := got[0].request.(writeRequest).GetOptions(), got[2].request.(writeRequest).GetOptions()
		expectEqual(t, last.GetAttempt(), 1)
		expectEqual(t, string(last.GetRequestId()) == string(first.GetRequestId()), false)
	})
}

func TestAnUnappliedHedgeSaysNothingOfAFirstAttemptThatNeverEnds(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Hour)
		f.nodes[1].refuse(unappliedRepetition)
		expectUnknown(t, compareAndSet(t.Context(), f.client), ReasonDeadline)
		f.expectSeen("0#1", "1#2")
	})
}

func TestAReadIsHedgedAtANodeThatAnswersPingsAndAWriteWithoutAWindowIsNot(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(time.Second)
		expectEqual(t, f.get(), patience)
		f.expectSeen("0", "1")
		expectEqual(t, f.client.Counters.Retries.Load(), 1)

		noError(t, compareAndSet(t.Context(), f.client))
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		f.expectSeen("0#1", "0#1")
	})
}

func TestARefusedHedgeLeavesTheOutcomeUnknownIfTheFirstAttemptNeverEnds(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Hour)
		f.nodes[1].refuse(ReasonPreconditionFailed)
		expectUnknown(t, compareAndSet(t.Context(), f.client), ReasonDeadline)
	})
}

func TestAHedgeGoesOnAfterItWasSentAwayOrLost(t *testing.T) {
	for reason, last := range map[string]string{ReasonNodeDraining: "2#2", ReasonQuorumNotMet: "2#3"} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.nodes[0].freeze(time.Hour)
			f.nodes[1].refuse(reason)
			noError(t, compareAndSet(t.Context(), f.client))
			f.expectSeen("0#1", "1#2", last)
		})
	}
}

func TestAHedgeIsRepeatedAfterATemporaryRefusalOfAllOtherOwners(t *testing.T) {
	for _, reason := range []string{ReasonOverloaded, ReasonNotEnoughReplicasAlive} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.nodes[0].freeze(time.Hour)
			f.nodes[1].refuse(reason)
			f.nodes[2].refuse(reason)
			write := start(func() (WriteResult, error) { return WriteResult{}, compareAndSet(t.Context(), f.client) })
			f.pass(45 * ms)
			f.nodes[1].refuse("")
			noError(t, write.wait())
		})
	}
}

func TestTheRepetitionsOfAnOverloadedHedgeAreBoundedAndLeaveTheOutcomeToTheFirstAttempt(t *testing.T) {
	for _, first := range []string{"", ReasonPreconditionFailed} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.nodes[0].freeze(time.Second)
			f.nodes[0].refuse(first)
			f.nodes[1].refuse(ReasonOverloaded)
			f.nodes[2].refuse(ReasonOverloaded)
			write := start(func() (WriteResult, error) { return WriteResult{}, compareAndSet(t.Context(), f.client) })
			f.pass(35 * ms)
			f.expectSeen("0#1", "1#2")
			if first == "" {
				noError(t, write.wait())
			} else {
				expectRefusal(t, write.wait(), first)
			}
			f.expectSeen("2#2", "1#2", "2#2", "1#2")
			expectEqual(t, f.client.Counters.Retries.Load(), maxFailures)
		})
	}
}

func TestAFetchThatWasUnderWayIsTooOldForALaterCall(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		known, begun := f.client.ring.Load(), f.client.fetchesBegun.Load()
		for _, node := range f.nodes {
			node.freeze(5 * ms)
		}
		for range 3 {
			go func() { _ = f.client.fetchRing(t.Context(), known, nil) }()
			f.pass(ms)
		}
		f.pass(10 * ms)
		expectEqual(t, f.client.fetchesBegun.Load()-begun, 2)
	})
}

func TestThePatienceOfAWriteBeginsWhenItIsSent(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.useSeed(f.nodes[1].address())
		f.nodes[0].freeze(time.Hour)
		_ = f.client.fetchRing(t.Context(), f.client.ring.Load(), nil)
		f.pass(time.Second)
		f.nodes[1].freeze(time.Hour)
		// The write waits for the first owner's greeting until its patience would be over, and then moves.
		write := startPut(t.Context(), f.client.Bucket(typeLatest), "value")
		for len(f.received()) == 0 {
			f.pass(ms)
		}
		f.pass(patience - 2*ms)
		f.expectSeen()
		noError(t, write.wait())
		f.expectSeen("2#2")
	})
}

func TestALeaseOfTwoSecondsSurvivesAFaultOfItsFirstOwner(t *testing.T) {
	for name, fault := range map[string]func(*member){
		"frozen":            func(m *member) { m.freeze(time.Hour) },
		"cut off, refusing": func(m *member) { m.refuse(ReasonNotEnoughReplicasAlive) },
		"cut off during a renewal": func(m *member) {
			m.takes(time.Hour)
			m.cluster.pass(800 * ms)
			m.announce(0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, f *fakeCluster) {
				f.warmUp()
				lease, err := f.client.Bucket(typeLinearizable).Lease(t.Context(), "key", 2*time.Second)
				noError(t, err)
				fault(f.nodes[0])
				f.pass(time.Minute)
				expectEqual(t, lease.Held(), true)
			})
		})
	}
}
