package quorate

import (
	"context"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestAStreamAsksForSharesAndGetsOnePingAfterItsGreeting(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.get()
		expectEqual(t, f.nodes[0].takePings(), 1)
		expectEqual(t, f.nodes[0].routing, []string{"share"})
	})
}

func TestAClientWithQuickAnswersOrWithoutCallsSendsNoPingsAndHasNoTimer(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(9 * ms)
		for range 100 {
			f.get()
		}
		f.pass(pingAfter)
		expectEqual(t, f.client.ring.Load().nodes[0].connection.pipeline.watchdog.Stop(), false)
		f.pass(10 * time.Second)
		expectEqual(t, f.nodes[0].takePings(), 0)
	})
}

func TestASlowWriteCausesTenPingsASecondAndNoHedge(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(time.Second)
		began := time.Now()
		noError(t, compareAndSet(t.Context(), f.client))
		expectEqual(t, time.Since(began), time.Second)
		expectEqual(t, f.nodes[0].takePings(), 10)
		f.expectSeen("0#1")
	})
}

func TestAnAbandonedCallCausesNoPings(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 5*ms)
		defer cancel()
		expectUnknown(t, f.client.Bucket(typeSiblings).Put(ctx, "key", "value"), ReasonDeadline)
		f.pass(10 * time.Second)
		expectEqual(t, f.nodes[0].takePings(), 0)
	})
}

func TestAFrozenNodeGetsOnePingAndItsKeysBackWhenItAnswersPromptly(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Second)
		expectWithin(t, f.get(), 30*ms, 31*ms)
		f.expectSeen("0", "1")
		f.pass(500 * ms)
		expectEqual(t, f.get(), 0)
		f.expectSeen("1")
		expectEqual(t, f.nodes[0].takePings(), 1)

		// The late pong leaves the node late, until routing has caused another ping.
		f.pass(time.Second)
		f.get()
		f.expectSeen("1")
		f.get()
		f.expectSeen("0")
	})
}

func TestADistantNodeIsNotLate(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.distance = 80 * ms })
		f.warmUp()
		f.get()
		f.get()
		f.expectSeen("0", "0")
	})
}

func TestADistantNodeIsNotLateDuringItsFirstPing(t *testing.T) {
	p := newPulse(time.Second)
	p.greet(time.Second + 80*ms)
	expectEqual(t, p.lags(time.Second+160*ms), false)
	expectEqual(t, p.lag(time.Second+190*ms), 30*ms)
}

func TestAStreamThatIsRetiredForANewTokenOpensNoPing(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(300 * ms)
		slow := newAttempt(f.client.ring.Load().nodes[0], &kvpb.PutRequest{}, time.Now().Add(time.Minute), nil)
		slow.node.send(slow)
		f.pass(ms)
		retired := slow.node.connection.pipeline
		retired.retire()
		f.pass(200 * ms)
		expectEqual(t, retired.pulse.ails(f.client.now()), false)
	})
}

func TestAPageCountsAsAWaitingCallOnlyAfterHalfASecond(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		page := newAttempt(f.client.ring.Load().nodes[0], &kvpb.ChangesRequest{}, time.Now().Add(time.Minute), nil)
		page.node.send(page)
		f.pass(patience - ms)
		expectEqual(t, f.nodes[0].takePings(), 0)
		expectEqual(t, page.node.ails(f.client.now()), false)
		f.pass(30 * ms)
		expectEqual(t, page.node.ails(f.client.now()), true)
	})
}

func TestOnlyAPongEndsAPing(t *testing.T) {
	p := newPulse(0)
	p.greet(0)
	p.hear(true, false, 2*ms)
	p.expect(time.Second)
	p.watch(time.Second + pingAfter)
	p.hear(false, true, time.Second+40*ms)
	expectEqual(t, p.lag(time.Second+50*ms), 38*ms)
	p.hear(true, false, time.Second+60*ms)
	expectEqual(t, p.lag(time.Second+70*ms), 48*ms)
}
