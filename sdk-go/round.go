package quorate

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// patience is how long a hedge, or a write that is repeated and not hedged, waits for a node that has stalled,
// and how long a get or a query waits for one that seems healthy.
const patience = 500 * time.Millisecond

// patiencePerKey makes a transaction overdue later. A healthy node takes longer for more keys, and a needless
// second attempt doubles its work.
const patiencePerKey = 10 * time.Millisecond

// round is one attempt of a call, together with its hedge if it gets one. The first success that
// attemptWindows accepts wins. A failure counts only when both have ended, because the other attempt may
// still apply the write.
type round struct {
	call *call
	// first and hedge are nil unless they are open.
	first, hedge *attempt
	// began is the start of the round, and patientUntil the end of the patience with first.
	began, patientUntil time.Time
	// repeatAt is the time from which a hedge that has failed may be repeated, or else zero.
	repeatAt time.Time
	// failure is the one that decides what follows the round.
	failure outcome
	// followsHedge is true if the call was hedged in an earlier round.
	followsHedge bool
}

// ask makes one round, which begins at the call's node.
func (c *call) ask(ctx context.Context) outcome {
	r := round{call: c, began: time.Now(), followsHedge: c.hedged}
	r.patientUntil = c.endOfPatience(r.began, 0)
	c.attempts++
	// In this order, no alarm can come without closing rousing too, and none about this attempt is missed.
	rousing := c.node.nextRousing()
	alarm := c.node.alarm.Load()
	r.first = c.launch(c.node, c.request)
	if !c.node.isConnected() {
		return r.await(ctx, nil, min(pingAfter, r.patientUntil.Sub(r.began)))
	}

	if r.patientUntil.Sub(r.began) >= rousePeriod {
		// Nearly every answer comes before the node rouses its calls, and then needs no timer of its own.
		select {
		case <-r.first.done:
			if r.first.outcome.err == nil {
				return r.won(r.first, nil)
			}
			r.failed(r.first.outcome)
			return r.failure
		case <-ctx.Done():
		case <-rousing:
		}
	}
	return r.await(ctx, *alarm, time.Until(r.patientUntil))
}

// await waits for the end of the round. It first looks at the attempts after the delay, or at the alarm.
func (r *round) await(ctx context.Context, alarm <-chan struct{}, delay time.Duration) outcome {
	c := r.call
	timer := time.NewTimer(delay)
	defer timer.Stop()

	for r.first != nil || r.hedge != nil {
		if c.refusal != nil {
			return r.abandon(c.refusal)
		}
		select {
		case <-r.first.ended():
			if r.first.outcome.err == nil {
				return r.won(r.first, r.hedge)
			}
			r.failed(r.first.outcome)
			r.first = nil
			continue
		case <-r.hedge.ended():
			if r.hedge.outcome.err == nil {
				return r.won(r.hedge, r.first)
			}
			r.hedgeFailed()
			timer.Reset(r.untilNextLook())
			continue
		case <-ctx.Done():
			return r.abandon(c.client.interruption(ctx))
		case <-alarm:
		case <-timer.C:
		}
		alarm = nil
		if !time.Now().Before(c.deadline) {
			return r.abandon(nil)
		}
		r.look()
		timer.Reset(r.untilNextLook())
	}
	return r.failure
}

// endOfPatience keeps half of the time for another node, if the call has little.
func (c *call) endOfPatience(from time.Time, extraMillis int64) time.Time {
	return from.Add(min(patience+time.Duration(extraMillis)*time.Millisecond, c.deadline.Sub(from)/2))
}

func (c *call) launch(n *node, request proto.Message) *attempt {
	a := newAttempt(n, c.numbered(request), c.deadline, c.pinnedTo)
	a.windows, a.departure, a.needsProof = c.windows, c.departure, c.needsProof()
	a.halfTime, a.size, a.bypassesLimit = c.halfTime, c.size, c.ofLease || isUnlimited(request)
	a.began, a.doubtSince = c.began, c.doubtSince
	n.send(a)
	return a
}

// won returns the outcome of the winner. The loser may be nil.
func (r *round) won(winner, loser *attempt) outcome {
	if loser != nil {
		loser.abandon(nil)
	}
	result := winner.outcome
	winner.recycle()
	return result
}

// failed prefers a final failure to a temporary one, since a retry would only meet it again. An unapplied
// repetition gives way to any other final failure, which tells more.
func (r *round) failed(result outcome) {
	r.call.recordFailure(result)
	if known := r.failure.err; known == nil || known.Retryable || r.call.isUnappliedRepetition(known) && !result.err.Retryable {
		r.failure = result
	}
}

// hedgeFailed lets the hedge go on while the first attempt is open, whose node may never answer. It goes
// to an untried owner at once if the failure was that node's own, and else is repeated like any attempt.
func (r *round) hedgeFailed() {
	c, hedge := r.call, r.hedge
	r.hedge = nil
	r.failed(hedge.outcome)
	if r.first == nil {
		return
	}
	var next *node
	failure := hedge.outcome.failure()
	switch {
	case failure.unreachable():
		next = c.betterNode(r.first, nil)
	case hedge.outcome.missedWindow:
		next = hedge.node
	case failure.sendsAway():
		next = c.redirect(r.first.node)
	}
	if next != nil {
		c.attempts++
		r.hedge = c.launch(next, hedge.request)
	} else if retryable(failure.reason) {
		if c.failures++; c.failures < maxFailures || c.terms.persistent {
			r.repeatAt = time.Now().Add(c.pause(max(failure.retryAfter, backoff(c.failures))))
		}
	}
}

// abandon ends the open attempts with this error, or for lack of time if it is nil.
func (r *round) abandon(cause *Error) outcome {
	var success outcome
	for _, a := range []*attempt{r.hedge, r.first} {
		if a == nil {
			continue
		}
		err := cause
		if err == nil {
			err = a.unanswered()
		}
		if result := a.abandon(err); result.err == nil {
			success = result
		} else {
			r.failed(result)
		}
	}
	if success.response != nil {
		return success
	}
	return r.failure
}

// look moves the unsent attempts if their node ails, and hedges the sent ones as far as that is needed and safe.
func (r *round) look() {
	c, now := r.call, time.Now()
	c.checkConnections(r.first)
	c.checkConnections(r.hedge)
	if c.pinnedTo != nil || now.Sub(r.began) < pingAfter {
		return
	}
	if r.hedge.isUnsent() {
		r.hedge = r.moved(r.hedge)
	}
	if r.first.isUnsent() {
		r.first = r.moved(r.first)
		return
	}
	if a := r.replaceable(); a != nil && !now.Before(c.stuckFrom(a)) {
		better := c.nodeAfterStall(a, r.first)
		// A node whose success came too late can serve the write again.
		eligible := better != nil && (c.tried[better].count == 0 || c.windows.inUse() || better == a.node)
		if eligible && !r.waitsAt(better) {
			r.sendHedge(better, a)
		}
		return
	}
	if r.first != nil {
		// The time in a queue does not count, since no node could work on the attempt then.
		r.patientUntil = c.endOfPatience(r.first.sentTime(), r.first.extraMillis.Load())
	}
	hedges, repeats := c.mayHedge(), !r.repeatAt.IsZero() && !now.Before(r.repeatAt)
	if r.first == nil || c.hedged && !repeats || !hedges && now.Before(r.patientUntil) {
		return
	}
	if !hedges && !c.mayRepeatWhileOpen() {
		return
	}
	better := c.nodeAfterStall(r.first, nil)
	if better == nil && r.first.isOverdue(c.client.now()) {
		better = c.untriedOwner(r.first.node)
	}
	if better != nil && (c.tried[better].count == 0 || repeats || better == r.first.node) {
		r.sendHedge(better, nil)
	}
}

// nodeAfterStall is like betterNode, but for an attempt that was sent.
func (c *call) nodeAfterStall(a, other *attempt) *node {
	stream := a.stream.Load()
	if !stream.isStalled(c.client.now()) {
		return nil
	}
	better := c.betterNode(a, other)
	if better == nil || better == a.node || c.hasWaitedEnough(stream, better) {
		return better
	}
	return nil
}

// hasWaitedEnough reports whether a stalled stream is worth leaving. Connections take turns on a full line, so
// a short silence counts only beside a node that answers promptly, and only for a call that is hedged at once.
func (c *call) hasWaitedEnough(stream *pulse, better *node) bool {
	now := c.client.now()
	if stream.isSilent(now) || stream.share.Load() == 0 {
		return true
	}
	if !c.mayHedge() || !better.knowsLag(now) {
		return false
	}
	owedFor, _ := stream.pongOwedFor(now)
	otherLag := c.candidate(better, c.client.ring.Load(), now).lag
	return owedFor-stream.roundTrip() > lagFloor+2*otherLag
}

// replaceable returns the newest attempt of a hedged call, if it is at a node and may be given up for another
// owner. With five owners, it can meet a second node that ails while a majority is fit. And an attempt with
// a window has kept the earlier ones from ending the call. After a final failure the call only waits to learn
// its outcome, so the result is nil.
func (r *round) replaceable() *attempt {
	newest := r.hedge
	if newest == nil && r.followsHedge {
		newest = r.first
	}
	if newest == nil || newest.isUnsent() || r.failure.err != nil && !r.failure.err.Retryable {
		return nil
	}
	if !r.call.mayHedge() && !r.call.windows.inUse() {
		return nil
	}
	return newest
}

// stuckFrom returns the time from which a replaceable attempt is given up, if its stream has stalled.
func (c *call) stuckFrom(a *attempt) time.Time {
	if c.windows.inUse() {
		return c.endOfPatience(a.sentTime(), a.extraMillis.Load())
	}
	return a.sentTime().Add(patience)
}

// waitsAt reports whether the first attempt is open at that node, and not on a connection that it has left.
func (r *round) waitsAt(n *node) bool {
	return r.first != nil && r.first.node == n && !r.first.isStranded(n.client.now())
}

// moved returns the attempt that takes the place of one that has not left the process. That costs no budget.
func (r *round) moved(a *attempt) *attempt {
	better := r.call.betterNode(a, nil)
	if better == nil || r.waitsAt(better) || !a.withdraw() {
		return a
	}
	return r.call.launch(better, a.request)
}

// sendHedge gives the attempt stuck up as an unknown outcome, unless that is nil.
func (r *round) sendHedge(n *node, stuck *attempt) {
	c, now := r.call, r.call.client.now()
	if n.isInDoubt(now) {
		return
	}
	free := cmp.Or(stuck, r.first).stream.Load().isSilent(now) && c.moveFree(n)
	if !free && !c.client.budget.spend() {
		return
	}
	if stuck != nil {
		if c.windows.inUse() && !c.windows.giveUpLast() {
			return
		}
		stuck.state.Store(attemptAbandoned)
		r.failed(outcome{node: stuck.node, err: stuck.unanswered(), sent: true, sentAt: stuck.sentTime()})
		if stuck == r.first {
			r.first = nil
		}
	}
	c.client.Counters.Retries.Add(1)
	c.hedged, r.repeatAt = true, time.Time{}
	c.attempts++
	request := c.request
	if isWrite(request) {
		request = withNextAttempt(request)
		if r.first != nil {
			c.doubt(r.first.sentTime())
		}
	}
	r.hedge = c.launch(n, request)
}

// untilNextLook grows with the wait, so that many calls at a slow node do not keep the client busy.
func (r *round) untilNextLook() time.Duration {
	c, now := r.call, time.Now()
	left, waited := c.deadline.Sub(now), now.Sub(r.began)
	delay := max(pingAfter, waited/3)
	if waitOf(c.request) > 0 {
		// The node may freeze late in a long wait.
		delay = min(delay, patience/3)
	}
	switch newest := r.replaceable(); {
	case c.pinnedTo != nil && !r.first.isUnsent():
		return left
	case waited < pingAfter:
		delay = pingAfter - waited
	case r.first.isUnsent() || r.hedge.isUnsent():
	case now.Before(r.repeatAt):
		delay = r.repeatAt.Sub(now)
	case newest != nil:
		if untilStuck := c.stuckFrom(newest).Sub(now); untilStuck > 0 {
			delay = untilStuck
		}
	case c.hedged && r.repeatAt.IsZero():
		return left
	case c.mayHedge():
	case !c.mayRepeatWhileOpen():
		return left
	case now.Before(r.patientUntil):
		delay = min(doubtLimit, r.patientUntil.Sub(now))
	}
	if r.first != nil && !c.hedged {
		delay = min(delay, r.first.untilOverdueLook(c.client.now()))
	}
	if a := cmp.Or(r.first, r.hedge); a != nil {
		if stream := a.stream.Load(); stream != nil {
			delay = min(delay, stream.untilVerdict(c.client.now()))
		}
	}
	return min(delay, left)
}

// untilOverdueLook returns the delay until the attempt is overdue, or afterwards until its ping may have returned.
func (a *attempt) untilOverdueLook(now time.Duration) time.Duration {
	switch overdueAt := time.Duration(a.overdueAt.Load()); {
	case overdueAt == 0:
		return never
	case now < overdueAt:
		return overdueAt - now
	default:
		return max(pingAfter, (now-overdueAt)/3)
	}
}

// mayHedge reports whether two attempts at once do no harm. That holds for reads, and for linearizable
// writes that name a version: a version never returns, so at most one attempt finds it.
func (c *call) mayHedge() bool {
	write, ok := c.request.(writeRequest)
	if !ok {
		return true
	}
	return c.client.ring.Load().typeOf(c.bucket) == typeLinearizable && !c.terms.keyAbsent && namesVersion(write)
}

// namesVersion reports whether a write is a compare-and-set if its bucket is linearizable.
func namesVersion(write writeRequest) bool {
	var context []byte
	switch write := write.(type) {
	case *kvpb.PutRequest:
		context = write.GetContext()
	case *kvpb.DeleteRequest:
		context = write.GetContext()
	}
	return len(context) > 0 && !write.GetOptions().GetCarried() && !write.GetOptions().GetIfAbsent()
}

// mayRepeatWhileOpen reports whether a write may go to a second node once its patience is over. It waits
// that long, because a slow first attempt could undo the caller's next write. A linearizable write waits
// for its node, since another owner could only confirm it.
func (c *call) mayRepeatWhileOpen() bool {
	return c.mayRepeatAnywhere() && c.client.ring.Load().typeOf(c.bucket) != typeLinearizable
}
