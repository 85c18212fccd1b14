package quorate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	// patience is how long a call waits for one node before it considers another.
	patience = 500 * time.Millisecond

	// maxRequestBytes keeps a batch below the 4 MiB that a node accepts in one message.
	maxRequestBytes = 2 << 20
)

var timers = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}

// retryTerms says what a call may do beyond the usual retries.
type retryTerms struct {
	// idempotent is true if applying the write twice does no harm, so that any node may get it.
	idempotent bool
	// persistent is true if only the deadline and the budget limit the number of attempts.
	persistent bool
	// restartable, if set, reports whether the update of this write can safely begin again.
	restartable func() bool
}

func (t retryTerms) canRestart() bool {
	return t.restartable != nil && t.restartable()
}

// call is one request with all its attempts. It carries out the decisions of decideRetry, and
// belongs to the caller's goroutine.
type call struct {
	client      *Client
	bucket, key string
	// request is never modified, because the sender of an abandoned attempt may still read it.
	request proto.Message
	terms   retryTerms
	// localOnly keeps the call in the client's datacenter.
	localOnly bool
	// node gets the current attempt. If it is set at the start, it is asked first.
	node *node

	// deadline is a plain time, because a context of its own would cost as much as the rest of a get.
	deadline time.Time
	tried    map[*node]tries
	attempts int
	failures int
	// timedSince is the start of the current attempt if that is measured for its node's pace, or else zero.
	timedSince time.Duration
	// redirected is true once the call has had its free attempt after a node that stops or starts.
	redirected bool
	// unsettled is the first failure after which the write may have been applied.
	unsettled *Error
	// pinnedTo is the only start of a node that may still get the write. It is nil if any may.
	pinnedTo *bootID
	// restart is true if the call has ended so that its update can begin again.
	restart bool
}

// run makes a call and returns its response, which has the type R.
func run[R proto.Message](ctx context.Context, c *call) (R, error) {
	began := time.Now()
	response, err := c.do(ctx)
	c.client.notify(ctx, CallInfo{
		Operation: operationOf(c.request),
		Bucket:    c.bucket,
		Key:       c.key,
		Start:     began,
		Attempts:  c.attempts,
		Err:       err,
	})
	typed, _ := response.(R)
	return typed, err
}

func (c *call) do(ctx context.Context) (proto.Message, error) {
	c.deadline = c.client.deadline(ctx)
	if err := c.prepare(ctx); err != nil {
		return nil, c.finalError(ctx, err)
	}
	c.client.budget.earn()
	if c.node == nil {
		c.node = c.chooseNode(nil)
	}

	var last *Error
	for c.node != nil && c.client.interruption(ctx) == nil {
		a := newAttempt(c.request, c.deadline, c.pinnedTo)
		c.attempts++
		c.node.send(a)
		result := c.await(ctx, a)
		if c.timedSince != 0 {
			c.endTiming(result)
		}
		if result.err == nil {
			a.recycle()
			return result.response, nil
		}
		last = result.err
		c.node = c.nextNode(ctx, c.recordFailure(result))
	}
	noNodes := newError(ReasonConnectFailed,
		"Config.Seeds is empty, or a local quorum finds no node in Config.Datacenter")
	return nil, c.finalError(ctx, cmp.Or(last, c.client.interruption(ctx), noNodes))
}

// endTiming counts a failure as slow. Otherwise a node that refuses at once would attract all reads.
func (c *call) endTiming(result outcome) {
	took := time.Since(programStart) - c.timedSince
	if result.err != nil {
		took = max(took, patience)
	}
	c.node.pace.measured(took)
	c.timedSince = 0
}

// prepare fetches the first ring, and refuses a request that must not be sent.
func (c *call) prepare(ctx context.Context) *Error {
	if _, ok := c.request.(*kvpb.GetTopologyRequest); ok {
		return nil
	}
	// Either of these two mistakes would end the stream, and with it the calls of other goroutines.
	if !utf8.ValidString(c.bucket) {
		return newError(ReasonRequestInvalid, "the bucket name %q is not UTF-8; see 'kvctl bucket ls'", c.bucket)
	}
	if size := proto.Size(c.request); size > maxRequestBytes {
		return newError(ReasonValueTooLarge, "the request has %d bytes; nodes take at most 1 MiB", size)
	}
	needed, feature := levelFor(c.request)
	// A client whose calls are all refused here would never hear of an upgrade, so it asks again.
	if known := c.client.ring.Load(); known.epoch == 0 || known.level < needed {
		if err, failed := errors.AsType[*Error](c.client.fetchRing(ctx, known, nil)); failed {
			return err
		}
	}
	level := c.client.ring.Load().level
	if level < needed {
		return newError(ReasonNotBuilt,
			"%s need cluster level %d, not %d; run 'kvctl cluster upgrade'", feature, needed, level)
	}
	if level < expiryLevel && needsExpiryLevel(c.request) {
		return newError(ReasonNotBuilt,
			"TTL, Touch and IfCurrent need cluster level %d, not %d; run 'kvctl cluster upgrade'", expiryLevel, level)
	}
	return nil
}

// await waits until the attempt ends, or until the call abandons it.
func (c *call) await(ctx context.Context, a *attempt) outcome {
	timer := timers.Get().(*time.Timer)
	defer timers.Put(timer)
	defer timer.Stop()

	// A call with little time keeps half of it for another node.
	period := min(patience, time.Until(c.deadline)/2)
	for {
		timer.Reset(period)
		heard := c.node.messages.Load()
		select {
		case <-a.done:
			return a.outcome
		case <-ctx.Done():
			return a.abandon(c.client.interruption(ctx))
		case <-timer.C:
		}
		if c.node.messages.Load() == heard {
			c.node.avoid()
		}
		period = min(period, time.Until(c.deadline))
		if period <= 0 || c.leavesSlowNode(a) {
			return a.abandon(newError(ReasonDeadline, "%s has not answered in time", c.node.address))
		}
	}
}

// leavesSlowNode reports whether asking another node is both promising and safe.
func (c *call) leavesSlowNode(a *attempt) bool {
	if !c.hasBetterNode() || c.pinnedTo != nil || !c.client.budget.available() {
		return false
	}
	// Another owner may be unable to tell the outcome of a linearizable write, so that
	// waits for a node that is only busy.
	if isWrite(c.request) && !c.node.avoided.Load() && c.client.ring.Load().typeOf(c.bucket) == typeLinearizable {
		return a.withdraw()
	}
	return a.withdraw() || !isWrite(c.request) || c.mayRepeatAnywhere() || c.terms.canRestart()
}

// mayRepeatAnywhere reports whether any node may get a write that may have been applied. That does no
// harm to a latest value or a set, and the owners of a linearizable key never apply a write twice.
func (c *call) mayRepeatAnywhere() bool {
	kind := c.client.ring.Load().typeOf(c.bucket)
	return c.terms.idempotent || kind == typeLatest || kind == typeSet || kind == typeLinearizable
}

// recordFailure notes what a failed attempt says about the write and about the node.
func (c *call) recordFailure(result outcome) failedAttempt {
	failure := failedAttempt{reason: result.err.Reason, sent: result.sent, retryAfter: result.err.retryAfter}
	if c.tried == nil {
		c.tried = map[*node]tries{}
	}
	c.tried[c.node] = tries{count: c.tried[c.node].count + 1, unreachable: failure.unreachable()}
	if result.err.hasReason(ReasonNodeStarting, ReasonNodeDraining) {
		c.node.avoid()
		failure.redirect = !c.redirected && c.unsettled == nil
		c.redirected = true
	}
	if result.err.hasReason(ReasonNodeDraining) {
		// The last answers of the node must not bring the calls back.
		c.node.pace.beginRamp(time.Since(programStart))
	}
	if !failure.free() {
		c.failures++
	}
	if isWrite(c.request) && failure.mayHaveApplied() {
		c.unsettled = cmp.Or(c.unsettled, result.err)
		c.request = withNextAttempt(c.request)
		if !c.mayRepeatAnywhere() {
			c.pinnedTo = new(result.boot)
		}
	}
	if result.err.hasReason(ReasonPreconditionFailed) && c.isFirstLinearizableRetry() {
		// A node refuses such a retry only if the first attempt was refused. With more attempts, another
		// one may have been applied.
		c.unsettled = nil
	}
	return failure
}

func (c *call) isFirstLinearizableRetry() bool {
	write, ok := c.request.(writeRequest)
	return ok && write.GetOptions().GetAttempt() == 2 && c.client.ring.Load().typeOf(c.bucket) == typeLinearizable
}

// nextNode waits until the next attempt is due, and returns its node. It returns nil to end the call.
func (c *call) nextNode(ctx context.Context, failure failedAttempt) *node {
	pinned := c.pinnedTo != nil
	decision := decideRetry(retryState{
		pinned:      pinned,
		restartable: pinned && c.terms.canRestart(),
		persistent:  c.terms.persistent,
		failures:    c.failures,
		timeLeft:    time.Until(c.deadline),
	}, failure)

	if decision.costsBudget {
		if !c.client.budget.spend() {
			c.client.Counters.RetriesRefused.Add(1)
			return nil
		}
		c.client.Counters.Retries.Add(1)
	}
	if decision.delay > 0 && !c.client.sleep(ctx, decision.delay) {
		return nil
	}
	switch decision.action {
	case retryAnyNode:
		return c.chooseNode(nil)
	case retrySameNode:
		// A node that does not own the key could forward the write to a different coordinator.
		if slices.Contains(c.client.ring.Load().owners(c.bucket, c.key), c.node) {
			return c.node
		}
	case restartUpdate:
		c.restart = true
	}
	return nil
}

// finalError returns the error for the caller. It is a copy, because many calls share the error of
// a lost connection.
func (c *call) finalError(ctx context.Context, last *Error) *Error {
	final := *cmp.Or(c.unsettled, last)
	// What a node has said tells the caller more than that the deadline has passed.
	if end := c.client.interruption(ctx); end != nil && !end.hasReason(ReasonDeadline) {
		final = *end
	}
	final.Key = c.key
	final.OutcomeUnknown = c.unsettled != nil
	final.cause = ctx.Err()
	if final.cause == nil && time.Until(c.deadline) <= 0 {
		final.cause = context.DeadlineExceeded
	}
	return &final
}
