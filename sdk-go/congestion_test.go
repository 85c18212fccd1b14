package quorate

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestTheSendLimitAgreesWithTheVectors(t *testing.T) {
	var limit sendLimit
	var roundTrip time.Duration
	for _, row := range vectors(t, "limit-vectors.csv") {
		column := func(i int) int {
			number, _ := strconv.Atoi(row[i])
			return number
		}
		event, now, size, keys := row[0], time.Duration(column(1))*ms, column(4), max(1, column(6))
		if event == "new" {
			limit, roundTrip = sendLimit{}, now
			continue
		}
		limit.advance(now, roundTrip)
		switch event {
		case "fits":
			if got := limit.fits(size); got != (row[5] == "1") {
				t.Errorf("%v: got %t", row, got)
			}
		case "pinged":
			limit.pinged()
		case "released":
			limit.release()
		}
		for number := uint64(max(1, column(2))); number <= uint64(column(3)); number++ {
			if event == "sent" {
				expectEqual(t, limit.sent(keys, size), number)
			} else {
				limit.answered(number, keys, size, event == "succeeded")
			}
		}
	}
}

// burst is a number of concurrent gets.
type burst struct {
	callers sync.WaitGroup
	failed  atomic.Int64
	began   time.Time
}

func (f *fakeCluster) gets(count int, key string, timeout time.Duration) *burst {
	b := &burst{began: time.Now()}
	ctx, cancel := context.WithTimeout(f.t.Context(), timeout)
	f.t.Cleanup(cancel)
	for range count {
		b.callers.Go(func() {
			if _, err := f.client.Bucket(typeSiblings).Read(ctx, key); err != nil {
				b.failed.Add(1)
			}
		})
	}
	f.pass(0)
	return b
}

// wait returns the time that the burst has taken.
func (b *burst) wait() time.Duration {
	b.callers.Wait()
	return time.Since(b.began)
}

// counts returns the number of requests at each node since the last time.
func (f *fakeCluster) counts() (counts [3]int) {
	for _, each := range f.received() {
		counts[each.node]++
	}
	return counts
}

func (m *member) isBusy(work time.Duration) {
	m.set(func(b *behaviour) { b.backlog, b.work = true, work })
}

func TestTheBacklogOfABusyNodeWaitsInTheClient(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(400 * ms)
		gets := f.gets(200, "key", 5*time.Second)
		f.pass(390 * ms)
		expectEqual(t, f.counts(), [3]int{minLimitCalls, 0, 0})
		expectEqual(t, f.nodes[0].takePings(), 4)
		gets.wait()
		expectEqual(t, gets.failed.Load(), 0)
		expectEqual(t, f.counts(), [3]int{200 - minLimitCalls, 0, 0})
	})
}

func TestTheLimitGrowsWithSuccessesAndNotWithRefusals(t *testing.T) {
	for reason, want := range map[string]time.Duration{"": 70 * ms, ReasonKeyTooLarge: 320 * ms} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.nodes[0].isBusy(10 * ms)
			f.nodes[0].refuse(reason)
			expectWithin(t, f.gets(2000, "key", 5*time.Second).wait(), want-10*ms, want)
		})
	}
}

func TestLargeRequestsWaitForEachOther(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(400 * ms)
		gets := f.gets(3, strings.Repeat("k", 30_000), 5*time.Second)
		expectEqual(t, f.counts(), [3]int{2, 0, 0})
		gets.wait()
	})
}

func TestAnAbandonedAttemptCountsUntilItsAnswer(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(400 * ms)
		f.gets(minLimitCalls, "key", 100*ms).wait()
		f.nodes[0].takes(0)
		expectEqual(t, f.get(), 300*ms)
	})
}

func TestACallBehindAbandonedAttemptsLeavesAFrozenNodeWithoutBudget(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.useUpBudget()
		f.nodes[0].isBusy(time.Hour)
		f.gets(minLimitCalls, "key", 5*ms).wait()
		f.seen()
		put := startPut(t.Context(), f.client.Bucket(typeSiblings), "value")
		f.pass(50 * ms)
		f.nodes[0].freeze(time.Hour)
		noError(t, put.wait())
		f.expectSeen("1#1")
	})
}

func TestCallsThatWaitForALockedKeyHoldUpNoOthers(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.distance, b.workOf = ms, map[string]time.Duration{"locked": 400 * ms} })
		locked := f.gets(1000, "locked", 5*time.Second)
		expectEqual(t, f.get(), (1+1000/minLimitCalls)*ms)
		locked.wait()
	})
}

func TestLeasesAndUnaryCallsWaitForNoBacklog(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.backlog, b.workOf = true, map[string]time.Duration{"key": 400 * ms} })
		gets := f.gets(200, "key", 5*time.Second)
		lease, err := f.client.Bucket(typeLinearizable).Lease(t.Context(), "lease", time.Minute)
		noError(t, err)
		noError(t, lease.Release(t.Context()))
		noError(t, f.client.fetchRing(t.Context(), nil, f.client.ring.Load().nodes[0]))
		expectEqual(t, time.Since(gets.began), 0)
		gets.wait()
	})
}

func TestTheNewestCallGoesFirstOnceTheOldestHasUsedHalfOfItsTime(t *testing.T) {
	for timeout, place := range map[time.Duration]int{800 * ms: minLimitCalls, time.Second: minLimitCalls + 10} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.nodes[0].isBusy(450 * ms)
			old := f.gets(minLimitCalls+10, "old", timeout)
			f.pass(420 * ms)
			f.gets(1, "new", 5*time.Second).wait()
			old.wait()
			expectEqual(t, string(f.received()[place].request.(*kvpb.GetRequest).GetKey()), "new")
		})
	}
}

func TestAWriteThatHasOnlyWaitedInTheClientHasAKnownOutcome(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(400 * ms)
		gets := f.gets(minLimitCalls, "key", 5*time.Second)
		f.client.config.Timeout = 100 * ms
		expectRefusal(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"), ReasonDeadline)
		gets.wait()
		expectEqual(t, f.counts(), [3]int{minLimitCalls, 0, 0})
	})
}

func TestAnOverdueGetIsNotRepeatedWhileItsNodeHasABacklog(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(1500 * ms)
		expectEqual(t, f.get(), 1500*ms)
		f.expectSeen("0")
	})
}

func TestAnOverdueGetOnALivelyStreamIsRepeatedAfterAPing(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.distance = 4 * ms })
		f.warmUp()
		f.nodes[0].takes(time.Hour)
		get := f.gets(1, "key", 5*time.Second)
		for range 100 {
			f.pass(5 * ms)
			f.nodes[0].notify()
		}
		f.pass(3 * ms)
		expectEqual(t, f.nodes[0].takePings(), 0)
		expectEqual(t, get.wait(), patience+4*ms+pingAfter)
		f.expectSeen("0", "1")
	})
}

func TestSilenceBeginsAfterTheRoundTrip(t *testing.T) {
	const roundTrip = 600 * ms
	p := newPulse(0)
	p.greet(0)
	p.hear(true, false, roundTrip)
	p.pingForRoom(time.Second)
	p.hearBytes(1000, 2*time.Second)
	quietFrom := 2*time.Second + roundTrip
	expectEqual(t, p.isStalled(quietFrom+lagFloor), false)
	expectEqual(t, p.isStalled(quietFrom+lagFloor+ms), true)
	expectEqual(t, p.isSilent(quietFrom+silenceLimit-ms), false)
	expectEqual(t, p.isSilent(quietFrom+silenceLimit), true)
}

func TestAPauseBeforeARetryLastsUpToTwiceItsLength(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{time.Second: 19 * ms, 14 * ms: 11800 * time.Microsecond} {
		inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
			f.client.config.Timeout, f.client.random = timeout, func() float64 { return 0.9 }
			f.nodes[0].refuse(ReasonOverloaded)
			expectEqual(t, f.get(), want)
		})
	}
}

// behindSlowLines puts each node behind a line of 10 Mbit/s with a round trip of 80 ms.
func behindSlowLines(t *testing.T, test func(*testing.T, *fakeCluster)) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.set(func(b *behaviour) { b.distance, b.bytesPerMilli, b.timeMillis = 80*ms, 1250, 1 })
		}
		f.client.config.Timeout = 5 * time.Second
		f.warmUp()
		test(t, f)
	})
}

func TestALargePutIsSentOnce(t *testing.T) {
	behindSlowLines(t, func(t *testing.T, f *fakeCluster) {
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", strings.Repeat("v", 1_000_000)))
		f.pass(2 * time.Second)
		f.expectSeen("0#1")
	})
}

func TestALargeGetAndThoseBehindItAreSentOnce(t *testing.T) {
	behindSlowLines(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.value = make([]byte, 1_000_000) })
		f.gets(1, "key", 5*time.Second)
		gets := f.gets(2, "key", 5*time.Second)
		expectWithin(t, gets.wait(), 2400*ms, 2600*ms)
		expectEqual(t, gets.failed.Load(), 0)
		f.expectSeen("0", "0", "0")
	})
}

func TestAGetIsNotHedgedWhenTheWholeLineStallsAfterALargeAnswer(t *testing.T) {
	behindSlowLines(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.value = make([]byte, 300_000) })
		f.get()
		for _, m := range f.nodes {
			m.freeze(200 * ms)
		}
		before := f.client.Counters.Retries.Load()
		f.get()
		expectEqual(t, f.client.Counters.Retries.Load(), before)
	})
}

func TestANodeThatFreezesDuringAnUploadIsLeftWhenTheWindowIsOver(t *testing.T) {
	behindSlowLines(t, func(t *testing.T, f *fakeCluster) {
		time.AfterFunc(300*ms, func() { f.nodes[0].freeze(time.Hour) })
		began := time.Now()
		noError(t, f.client.Bucket(typeLatest).Put(t.Context(), "key", strings.Repeat("v", 1_000_000)))
		const window, upload = 1580 * ms, 880 * ms
		expectWithin(t, time.Since(began), window+upload, window+upload+100*ms)
		expectEqual(t, f.client.Counters.FreeMoves.Load(), 1)
	})
}

// gRPC reads some kinds of sockets without their method Read, which only a real one can show.
func TestThePartsOfALongAnswerOnARealSocketAreSeenAndSmallFramesAreNot(t *testing.T) {
	var answerBytes atomic.Int64
	bucket := fakeNode{describe: func(topology *kvpb.Topology) {
		topology.HashSeed = make([]byte, answerBytes.Load())
	}}.start(t, Config{})
	var parts atomic.Int64
	security := observedCredentials{insecure.NewCredentials(), func(int) { parts.Add(1) }}
	channel, err := grpc.NewClient(bucket.client.config.Seeds[0], append(dialOptions(), grpc.WithTransportCredentials(security))...)
	noError(t, err)
	defer channel.Close()
	for size, seen := range []bool{false, true} {
		answerBytes.Store(int64(size) << 20)
		noError(t, channel.Invoke(t.Context(), topologyMethod, &kvpb.GetTopologyRequest{}, &kvpb.GetTopologyResponse{}))
		if got := parts.Load(); seen && got < 2 || !seen && got > 0 {
			t.Errorf("got %d parts of an answer of %d MiB", got, size)
		}
	}
}
