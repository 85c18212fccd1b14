package quorate

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	// maxRequestBytes keeps a batch below the 4 MiB that a node accepts in one message.
	maxRequestBytes = 2 << 20

	// keylessRedirects limits the free attempts of a call whose owners the client does not know.
	keylessRedirects = 2
)

// retryTerms says what a call may do beyond the usual retries.
type retryTerms struct {
	// idempotent is true if applying the write twice does no harm, so that any node may get it.
	idempotent bool
	// persistent is true if only the deadline and the budget limit the number of attempts.
	persistent bool
	// keyAbsent is true if the context is that of an absent key, and so names no version.
	keyAbsent bool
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
	// ofLease is true for the calls of a lease, which must not wait behind a backlog.
	ofLease bool
	// extraTime is added to the timeout.
	extraTime time.Duration
	// departure is nil unless several writes share the request.
	departure *departure
	// node gets the next round, and in the end is the one that has answered. If it is set at the start,
	// it is asked first.
	node *node

	// deadline is a plain time, because a context of its own would cost as much as the rest of a get.
	deadline time.Time
	began    time.Time
	halfTime time.Time
	// size is that of the request in bytes.
	size     int
	tried    map[*node]tries
	attempts int
	failures int
	// redirects counts the free attempts after refusals.
	redirects int
	// hedged is true once the call has had two attempts at the same time.
	hedged bool
	// movedFree is true once the call has had its retry or hedge without budget.
	movedFree bool
	// renewed is true once the write has gone on under a new request id.
	renewed bool
	// unsettled is the first failure after which the write may have been applied.
	unsettled *Error
	// doubtSince is when the first attempt that may have been applied was sent, or else zero.
	doubtSince time.Time
	// lastNumber is the number of the newest attempt of a write.
	lastNumber uint32
	// refusal is a failure that holds for all attempts of a transaction: none has written or will write.
	refusal *Error
	// pinnedTo is the only start of a node that may still get the write. It is nil if any may.
	pinnedTo *bootID
	// windows is nil unless the call may write a latest value or a set.
	windows *attemptWindows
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
	c.began = time.Now()
	c.deadline = c.client.deadline(ctx).Add(c.extraTime)
	c.halfTime = c.began.Add(c.deadline.Sub(c.began) / 2)
	if err := c.prepare(ctx); err != nil {
		return nil, c.finalError(ctx, err)
	}
	if c.size >= bytesPerMilli {
		c.client.requestBytes.Add(int64(c.size))
		defer c.client.requestBytes.Add(-int64(c.size))
	}
	c.client.budget.earn()
	c.windows = c.newWindows()
	if c.node == nil {
		c.node = c.chooseNode()
	}

	var last *Error
	for c.node != nil && c.client.interruption(ctx) == nil {
		result := c.ask(ctx)
		c.node = result.node
		if result.err == nil {
			return result.response, nil
		}
		if c.isUnappliedRepetition(result.err) && c.unsettled == nil {
			c.renewRequestID()
			c.node = c.chooseNode()
			continue
		}
		last = result.err
		c.node = c.nextNode(ctx, result.failure())
	}
	noNodes := newError(ReasonConnectFailed,
		"Config.Seeds is empty, or a local quorum finds no node in Config.Datacenter")
	return nil, c.finalError(ctx, cmp.Or(last, c.client.interruption(ctx), noNodes))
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
	if c.size = proto.Size(c.request); c.size > maxRequestBytes && !isTransaction(c.request) {
		return newError(ReasonValueTooLarge, "the request has %d bytes; nodes take at most 1 MiB", c.size)
	}
	// A client whose calls are all refused here would never hear of an upgrade, so it asks again.
	// The level is 0 until the first ring.
	needed, features := levelFor(c.request)
	if known := c.client.ring.Load(); known.level < needed || c.queriesNewBucket(known) {
		if err, failed := errors.AsType[*Error](c.client.fetchRing(ctx, known, nil)); failed {
			return err
		}
	}
	if level := c.client.ring.Load().level; level < oldestLevel {
		return newError(ReasonNotBuilt, "the cluster has level %d, and this SDK needs level %d; nothing was sent. "+
			"Install Quorate %s on all nodes, and run 'kvctl cluster upgrade'", level, oldestLevel, oldestRelease)
	} else if level < needed {
		return newError(ReasonNotBuilt, "the cluster has level %d, and %s need level %d; "+
			"nothing was sent. Install a release after %s on all nodes, and run 'kvctl cluster upgrade'", level, features, needed, oldestRelease)
	}
	return nil
}

// queriesNewBucket reports whether the call is a query for which the ring shows no separator. The bucket
// was probably created since.
func (c *call) queriesNewBucket(known *ring) bool {
	_, isQuery := c.request.(*kvpb.QueryRequest)
	return isQuery && !known.hasSeparator(c.bucket)
}

// mayRepeatAnywhere reports whether any node may get a write that may have been applied. That does no
// harm to a latest value or a set, and the owners of a linearizable key never apply a write twice.
func (c *call) mayRepeatAnywhere() bool {
	kind := c.client.ring.Load().typeOf(c.bucket)
	return c.terms.idempotent || kind == typeLatest || kind == typeSet || kind == typeLinearizable
}

// recordFailure notes what a failed attempt says about the write and about the node.
func (c *call) recordFailure(result outcome) {
	failure := result.failure()
	if c.tried == nil {
		c.tried = map[*node]tries{}
	}
	c.tried[result.node] = tries{count: c.tried[result.node].count + 1, unreachable: failure.unreachable()}
	if isCommit(c.request) {
		c.recordCommitFailure(result)
	}
	if isWrite(c.request) && failure.mayHaveApplied() && !c.isUnappliedRepetition(result.err) {
		c.unsettled = cmp.Or(c.unsettled, result.err)
		c.request = withNextAttempt(c.request)
		c.doubt(result.sentAt)
		if !c.mayRepeatAnywhere() {
			c.pinnedTo = new(result.boot)
		}
	}
	if result.err.hasReason(ReasonPreconditionFailed) && c.isFirstLinearizableRetry() {
		// A node refuses such a retry only if the first attempt was refused. With more attempts, another
		// one may have been applied, and so may a hedge that the first attempt has lost to.
		c.unsettled = nil
	}
}

// doubt notes that the attempt that was sent at that time may have been applied.
func (c *call) doubt(sentAt time.Time) {
	if c.doubtSince.IsZero() || sentAt.Before(c.doubtSince) {
		c.doubtSince = sentAt
	}
}

// numbered returns the request of the next attempt. Owners that a repetition has asked take no lower number
// any more, and cannot tell equal ones apart. So after a hedge, the numbers rise even if attempts were refused.
// That of a linearizable write only counts the attempts in doubt.
func (c *call) numbered(request proto.Message) proto.Message {
	write, ok := request.(writeRequest)
	if !ok {
		return request
	}
	if c.hedged && write.GetOptions().GetAttempt() <= c.lastNumber && c.client.ring.Load().typeOf(c.bucket) != typeLinearizable {
		write = withNextAttempt(write).(writeRequest)
		write.GetOptions().Attempt = c.lastNumber + 1
	}
	c.lastNumber = write.GetOptions().GetAttempt()
	return write
}

func (c *call) recordCommitFailure(result outcome) {
	switch err := result.err; {
	case c.refusal != nil:
	case err.hasReason(ReasonPreconditionFailed) || err.hasReason(ReasonRequestInvalid) && err.Details["action"] != "":
		c.refusal, c.unsettled = err, nil
	case result.failure().mayHaveApplied():
		c.unsettled = cmp.Or(c.unsettled, err)
	}
}

// isUnappliedRepetition reports whether an attempt of a hedged write has written nothing, and its node only
// cannot tell what became of the other attempt. The client learns that from the other answer.
func (c *call) isUnappliedRepetition(err *Error) bool {
	return c.hedged && !c.renewed && isWrite(c.request) &&
		err.hasReason(ReasonOutcomeUnknown) && err.Details["only_earlier_attempts"] == "true"
}

// renewRequestID makes the write a first attempt again, since only that gets a clear answer to its
// condition. It is safe only if all attempts have ended, and none may have been applied.
func (c *call) renewRequestID() {
	write := proto.Clone(c.request).(writeRequest)
	options := write.GetOptions()
	options.RequestId, options.Attempt = []byte(rand.Text()), 1
	c.request, c.renewed, c.doubtSince = write, true, time.Time{}
}

func (c *call) isFirstLinearizableRetry() bool {
	write, ok := c.request.(writeRequest)
	return ok && !c.hedged && write.GetOptions().GetAttempt() == 2 &&
		c.client.ring.Load().typeOf(c.bucket) == typeLinearizable
}

// redirect returns the owner that is asked without delay or budget after a node has sent the call away. It
// returns nil once all owners were tried. It passes over the node except.
func (c *call) redirect(except *node) *node {
	owners := c.client.ring.Load().owners(c.bucket, c.key)
	if c.pinnedTo != nil || c.redirects >= max(len(owners)-1, keylessRedirects) {
		return nil
	}
	next := c.untriedOwner(except)
	if next != nil {
		c.redirects++
	}
	return next
}

// nextNode waits until the next attempt is due, and returns its node. It returns nil to end the call.
func (c *call) nextNode(ctx context.Context, failure failedAttempt) *node {
	var redirected *node
	if failure.sendsAway() {
		redirected = c.redirect(nil)
		failure.redirect = redirected != nil
	}
	if !failure.free() {
		c.failures++
	}
	decision := decideRetry(retryState{
		pinned:     c.pinnedTo != nil,
		persistent: c.terms.persistent,
		failures:   c.failures,
		timeLeft:   time.Until(c.deadline),
	}, failure)

	if decision.costsBudget {
		free := failure.reason == ReasonConnectionLost && c.leaveLostConnection()
		if !free && !c.client.budget.spendAfter(failure) {
			c.client.Counters.RetriesRefused.Add(1)
			return nil
		}
		c.client.Counters.Retries.Add(1)
	}
	if decision.action == giveUp {
		return nil
	}
	if pause := c.pause(decision.delay); pause > 0 && !c.client.sleep(ctx, pause) {
		return nil
	}
	switch decision.action {
	case retryAnyNode:
		if redirected != nil {
			return redirected
		}
		return c.chooseNode()
	case retrySameNode:
		// A node that does not own the key could forward the write to a different coordinator.
		if slices.Contains(c.client.ring.Load().owners(c.bucket, c.key), c.node) {
			return c.node
		}
	}
	return nil
}

// pause returns the time until a retry that must wait for at least the delay. It is drawn at random, so that
// a refused batch does not return all at once.
func (c *call) pause(delay time.Duration) time.Duration {
	spare := max(0, time.Until(c.deadline)-delay) / 2
	jitter := time.Duration(c.client.random() * float64(min(delay, spare)))
	// A node waits only a second for the next window. After a longer one, an earlier repetition would get a
	// time from the future.
	return max(delay+jitter, min(c.windows.excess(), spare))
}

// finalError returns the error for the caller. It is a copy, because many calls share the error of
// a lost connection.
func (c *call) finalError(ctx context.Context, last *Error) *Error {
	final := *cmp.Or(c.refusal, c.unsettled, last)
	// What a node has said tells the caller more than that the deadline has passed.
	if end := c.client.interruption(ctx); end != nil && !end.hasReason(ReasonDeadline) {
		final = *end
	}
	final.Key = c.key
	if isTransaction(c.request) {
		final.nameActions(c.request)
	}
	final.OutcomeUnknown = c.unsettled != nil
	final.cause = ctx.Err()
	if final.cause == nil && time.Until(c.deadline) <= 0 {
		final.cause = context.DeadlineExceeded
	}
	return &final
}
