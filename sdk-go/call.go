package quorate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"
)

const (
	reserve     = 1000                   // tenths of a retry; each call earns one
	patience    = 500 * time.Millisecond // with one node, if another may be asked
	unreachable = -1                     // in call.tried
)

var timers = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}

var optionsField = map[byte]byte{opPut: 5, opDelete: 4}

var errNoNodes = newError("CONNECT_FAILED", "Config.Seeds is empty, or a local quorum finds no node in Config.Datacenter")

// call is one operation with its retries. A read goes to any node. Once a write may have been applied, it goes only to the same
// start of the same owner, which knows its request id: elsewhere it could bring back a value that others have replaced since.
type call struct {
	client       *Client
	bucket, key  string
	kind         byte
	writeOptions message // without the number of the attempt
	number       uint64  // of attempts that may have been applied
	options      Options
	anywhere     bool        // applying the write twice does no harm
	redo         func() bool // whether its update may begin again instead
	handedBack   bool        // it has ended for that
	first        *node       // is asked before all others

	deadline  time.Time // not a context of its own, which would cost as much as the rest of a get
	tried     map[*node]int
	answers   int    // failed ones
	unsettled *Error // the first failure after which it may have been applied
	onlyBoot  string // of the one node that may get it from then on
}

func (c *call) run(ctx context.Context, request message) (message, error) {
	if len(request) > maxRequestBytes { // it would end the stream, with all its calls
		return nil, keyError(c.key, "VALUE_TOO_LARGE", fmt.Errorf("key and value have %d bytes; nodes take at most 1 MiB", len(request)))
	}
	c.deadline = c.client.deadline(ctx)
	if known := c.client.ring.Load(); known.epoch == 0 && c.kind != opTopology {
		if err := c.client.fetch(ctx, known, nil); err != nil {
			return nil, c.failure(ctx, err.(*Error))
		}
	}
	answer, err := c.attempts(ctx, request)
	if err != nil {
		return nil, c.failure(ctx, err)
	}
	return answer, nil
}

func (c *call) failure(ctx context.Context, last *Error) *Error {
	own := *cmp.Or(c.unsettled, last)
	if end := c.client.ended(ctx); end != nil && !end.is("DEADLINE") { // of a deadline, what a node has said tells more
		own = *end
	}
	own.Key, own.OutcomeUnknown, own.cause = c.key, c.unsettled != nil, ctx.Err()
	if own.cause == nil && time.Until(c.deadline) <= 0 {
		own.cause = context.DeadlineExceeded
	}
	return &own
}

func (c *call) attempts(ctx context.Context, request message) (answer message, err *Error) {
	if level := c.client.ring.Load().level; level < 3 && (c.options.TTL != 0 || c.options.IfCurrent) { // older nodes ignore them
		return nil, newError("NOT_BUILT", "TTL and IfCurrent need cluster level 3, not %d; run 'kvctl cluster upgrade'", level)
	}
	if c.client.spent.Load() > 0 {
		c.client.spent.Add(-1)
	}
	n := cmp.Or(c.first, c.choose(nil))
	for n != nil && c.client.ended(ctx) == nil {
		a := &attempt{kind: c.kind, request: request, deadline: c.deadline, onlyBoot: c.onlyBoot, done: make(chan struct{})}
		if field, writes := optionsField[c.kind]; writes {
			a.request = slices.Clip(request).bytes(field, c.writeOptions.number(7, c.number+1))
		}
		n.send(a)
		var boot string
		if answer, err, boot = c.await(ctx, n, a); err == nil {
			return answer, nil
		}
		n = c.next(ctx, n, err, boot)
	}
	return nil, cmp.Or(err, c.client.ended(ctx), errNoNodes)
}

// next returns the node for another attempt when that is due, or nil. The boot is empty if nothing was sent.
func (c *call) next(ctx context.Context, n *node, err *Error, boot string) *node {
	if c.tried == nil {
		c.tried = map[*node]int{}
	}
	c.tried[n]++
	failure := failedAttempt{reason: err.Reason, sent: boot != "", retryAfter: err.retryAfter}
	if c.kind > opGet && failure.mayHaveApplied() {
		c.unsettled, c.number = cmp.Or(c.unsettled, err), c.number+1
		if !c.anywhere {
			c.onlyBoot = boot
		}
	}
	if err.is("NODE_STARTING", "NODE_DRAINING") {
		n.avoid()
	}
	if failure.unreachable() {
		c.tried[n] = unreachable
	} else {
		c.answers++
	}
	decision := decideRetry(retryState{
		pinned:      c.onlyBoot != "",
		restartable: c.onlyBoot != "" && c.redo != nil && c.redo(),
		persistent:  c.redo != nil,
		failures:    c.answers,
		timeLeft:    time.Until(c.deadline),
	}, failure)
	if decision.costsBudget && (!c.client.spend() || wait(ctx, c.client, time.After(decision.delay)) != nil) {
		return nil
	}
	switch decision.action {
	case retryAnyNode:
		return c.choose(nil)
	case retrySameNode:
		if slices.Contains(c.client.ring.Load().owners(c.bucket, c.key), n) {
			return n
		}
	case restartUpdate:
		c.handedBack = true
	}
	return nil
}

func (c *call) await(ctx context.Context, n *node, a *attempt) (_ message, err *Error, boot string) {
	timer := timers.Get().(*time.Timer)
	defer func() { timer.Stop(); timers.Put(timer) }()
	for period := min(patience, time.Until(c.deadline)/2); err == nil; period = min(period, time.Until(c.deadline)) {
		timer.Reset(period)
		heard := n.heard.Load()
		select {
		case <-a.done:
			return a.answer, a.err, a.boot
		case <-ctx.Done():
			err = c.client.ended(ctx)
		case <-timer.C:
			if n.heard.Load() == heard {
				n.avoid()
			}
			if time.Until(c.deadline) <= 0 || c.leaves(n, a) {
				err = newError("DEADLINE", "%s has not answered in time", n.address)
			}
		}
	}
	if !a.settle(withdrawn) {
		boot = "unknown"
	}
	return nil, err, boot
}

// leaves says whether another node is worth asking in place of a slow one, and that is safe.
func (c *call) leaves(n *node, a *attempt) bool {
	other := c.choose(n)
	better := other != nil && !other.troubled.Load() && (n.troubled.Load() || c.tried[other] == 0)
	if !better || c.onlyBoot != "" || c.client.spent.Load()+10 > reserve {
		return false
	}
	return a.settle(withdrawn) || c.kind <= opGet || c.anywhere || c.redo != nil && c.redo()
}

// choose prefers nodes that are well, then those tried least, near ones, and owners. It returns nil if no other is left.
func (c *call) choose(except *node) (best *node) {
	known, bestRank := c.client.ring.Load(), math.MaxInt
	for _, nodes := range [][]*node{known.owners(c.bucket, c.key), known.nodes} {
		for _, n := range nodes {
			rank := 2*c.tried[n] + known.far[n]
			if n.troubled.Load() {
				n.probe()
				rank += 1 << 20
			}
			allowed := n != except && c.tried[n] != unreachable && (known.far[n] == 0 || c.options.Consistency != LocalQuorum)
			if allowed && rank == 0 {
				return n
			} else if allowed && rank < bestRank {
				best, bestRank = n, rank
			}
		}
	}
	return best
}

// spend limits retries to a tenth of the calls, or clients would multiply the load of a cluster that has too much.
func (c *Client) spend() bool {
	if c.spent.Add(10) > reserve {
		c.spent.Add(-10)
		c.Counters.RetriesRefused.Add(1)
		return false
	}
	c.Counters.Retries.Add(1)
	return true
}
