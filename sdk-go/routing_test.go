package quorate

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestANodeGetsTheKeysWhoseDrawIsBelowItsShare(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		bucket := f.client.Bucket(typeLinearizable)
		for _, share := range []uint32{0, 30, 100} {
			f.nodes[0].announce(share)
			for i := range 20 {
				key, want := fmt.Sprint("key", i), "1"
				if keyDraw(key) < int(share) {
					want = "0"
				}
				_, err := bucket.Read(t.Context(), key)
				noError(t, err)
				noError(t, bucket.Put(t.Context(), key, "value"))
				f.expectSeen(want, want+"#1")
			}
		}
	})
}

func TestAMessageWithoutAShareRestoresTheFullOne(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].announce(0)
		f.nodes[0].set(func(b *behaviour) { b.share = nil })
		f.nodes[0].streams[0](&kvpb.PipelineResponse{})
		f.pass(0)
		f.get()
		f.expectSeen("0")
	})
}

func TestNoCallMovesWhenAllNodesLimp(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.announce(0)
			m.takes(300 * ms)
		}
		f.get()
		f.expectSeen("0")
	})
}

func TestChoosingANodeAllocatesNothing(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		get := call{client: f.client, bucket: typeSiblings, key: "key"}
		for _, share := range []uint32{100, 50} {
			f.nodes[0].announce(share)
			expectEqual(t, testing.AllocsPerRun(100, func() { get.chooseNode() }), 0)
		}
	})
}

func TestARefusedCallAsksTheOtherOwnersWithoutDelayOrBudget(t *testing.T) {
	for _, reason := range []string{ReasonNotEnoughReplicasAlive, ReasonNodeDraining, ReasonNodeStarting} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.useUpBudget()
			f.nodes[0].refuse(reason)
			f.nodes[1].refuse(reason)
			began, bucket := time.Now(), f.client.Bucket(typeSiblings)
			noError(t, bucket.Put(t.Context(), "key", "value"))
			expectEqual(t, time.Since(began), 0)
			f.expectSeen("0#1", "1#1", "2#1")

			f.nodes[2].refuse(reason)
			expectRefusal(t, bucket.Put(t.Context(), "key", "value"), reason)
			f.expectSeen("0#1", "1#1", "2#1")
		})
	}
}

func TestACallThatAllOwnersHaveRefusedBacksOff(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.refuse(ReasonNotEnoughReplicasAlive)
		}
		began := time.Now()
		expectRefusal(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"), ReasonNotEnoughReplicasAlive)
		expectEqual(t, time.Since(began), (10+20+40+80)*ms)
		expectEqual(t, len(f.seen()), 2+maxFailures)
	})
}

func TestAnOverloadedClusterGetsATenthMoreAttemptsAtMost(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.refuse(ReasonOverloaded)
			m.takeDials()
		}
		// A node that also lags invites hedges.
		f.nodes[0].set(func(b *behaviour) { b.distance = 200 * ms })
		const calls = 1000
		var callers sync.WaitGroup
		for i := range calls {
			callers.Go(func() {
				_, err := f.client.Bucket(typeLatest).Read(t.Context(), fmt.Sprint(i))
				expectRefusal(t, err, ReasonOverloaded)
			})
			<-time.After(ms)
		}
		callers.Wait()
		if attempts := len(f.seen()); attempts > calls+calls/callsPerRetry+retryReserve {
			t.Errorf("got %d attempts", attempts)
		}
		for _, m := range f.nodes {
			expectEqual(t, m.takeDials(), 0)
		}
	})
}

func TestAnUnsentWriteLeavesANodeThatNeverGreetsWithoutBudget(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.useSeed(f.nodes[1].address())
		f.useUpBudget()
		f.nodes[0].freeze(time.Second)
		_, err := f.client.Bucket(typeCounter).Increment(t.Context(), "key", 1)
		noError(t, err)
		f.pass(time.Second)
		f.expectSeen("1#1")
	})
}

func TestACallIsNotSentAfterItsDeadline(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		n := f.client.ring.Load().nodes[0]
		a := newAttempt(n, &kvpb.PutRequest{}, time.Now(), nil)
		n.send(a)
		<-a.done
		expectEqual(t, a.outcome.failure(), failedAttempt{reason: ReasonDeadline})
		f.expectSeen()
	})
}

func TestADeadNodeGetsOneConnectionASecondAndItsKeysBackAfterwards(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.useSeed(f.nodes[1].address())
		f.nodes[0].set(func(b *behaviour) { b.dead = true })
		for range 300 {
			expectEqual(t, f.get(), 0)
			f.pass(10 * ms)
		}
		expectEqual(t, f.nodes[0].takeDials(), 3)
		f.nodes[0].set(func(b *behaviour) { b.dead = false })
		f.get()
		f.seen()
		f.get()
		f.expectSeen("0")
	})
}

func TestCallsShareTheConnectionsToAClusterThatRefusesThem(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.dead = true })
		began := time.Now()
		for range 1000 {
			expectRefusal(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"), ReasonConnectFailed)
			f.pass(ms)
		}
		expectEqual(t, time.Since(began), time.Second)
		if dials := f.nodes[0].takeDials(); dials > 1+int(time.Second/connectPause) {
			t.Errorf("got %d connections in a second", dials)
		}
	})
}

func behindBalancer(t *testing.T, test func(*testing.T, *fakeCluster)) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.balanced = true
		f.useSeed(balancerAddress)
		f.get()
		f.pass(time.Second)
		f.expectSeen("0")
		test(t, f)
	})
}

func TestBehindALoadBalancerALimpingNodeIsLeftAndFinishesItsCalls(t *testing.T) {
	behindBalancer(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(500 * ms)
		written := make(chan error)
		go func() { written <- f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value") }()
		f.expectSeen("0#1")
		f.nodes[0].announce(0)
		f.pass(pingAfter)
		expectEqual(t, f.get(), 0)
		noError(t, <-written)
		f.expectSeen("1")
	})
}

func TestBehindALoadBalancerAReadLeavesAFrozenNode(t *testing.T) {
	behindBalancer(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Hour)
		expectWithin(t, f.get(), 30*ms, 50*ms)
		f.get()
		f.expectSeen("0", "1", "1")
	})
}

func TestBehindALoadBalancerAWriteWaitsForTheReplacementOfAFrozenNode(t *testing.T) {
	for name, test := range map[string]struct {
		successorFrozen, takes time.Duration
		at                     string
	}{
		"the next node greets late":  {300 * ms, 200 * ms, "1#1"},
		"the next node never greets": {time.Hour, 930 * ms, "2#1"},
	} {
		t.Run(name, func(t *testing.T) {
			behindBalancer(t, func(t *testing.T, f *fakeCluster) {
				f.nodes[0].freeze(time.Hour)
				f.nodes[1].freeze(test.successorFrozen)
				go f.client.Bucket(typeSiblings).Put(t.Context(), "other", "value")
				f.pass(100 * ms)
				f.expectSeen("0#1")
				began := time.Now()
				noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
				expectWithin(t, time.Since(began), test.takes, test.takes+pingAfter)
				f.expectSeen(test.at)
			})
		})
	}
}

func TestBehindALoadBalancerAWaitingWriteGoesToANodeThatRecovers(t *testing.T) {
	behindBalancer(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(200 * ms)
		f.nodes[1].freeze(time.Hour)
		go f.client.Bucket(typeSiblings).Put(t.Context(), "other", "value")
		f.pass(100 * ms)
		began := time.Now()
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		expectWithin(t, time.Since(began), 100*ms, 250*ms)
		f.expectSeen("0#1", "0#1")
	})
}

func TestBehindALoadBalancerTheClientReconnectsOnceASecondAtMost(t *testing.T) {
	behindBalancer(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.announce(0)
		}
		for range 300 {
			f.get()
			f.pass(10 * ms)
		}
		expectEqual(t, f.balancerHad, 1+3)
	})
}

func TestAClientThatReachesTheMembersKeepsItsConnections(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.announce(0)
		}
		f.nodes[0].takeDials()
		f.get()
		expectEqual(t, f.nodes[0].takeDials(), 0)
	})
}

func TestNothingIsSentToAnotherClusterThatHasTheAddressOfAnOwner(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.foreign = true })
		f.useSeed(f.nodes[1].address())
		f.warmUp()
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		f.expectSeen("1#1")
	})
}
