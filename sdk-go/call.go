package quorate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"
)

const (
	maxAnswers  = 5                      // failed ones, of a call that is not part of an update
	reserve     = 1000                   // tenths of a retry; each call earns one
	patience    = 500 * time.Millisecond // with one node, if another may be asked
	unreachable = -1                     // in call.tried
)

var optionsField = map[byte]byte{opPut: 5, opDelete: 4}

var errNoNodes = newError("CONNECT_FAILED", nil, "Config.Seeds is empty, or a local quorum finds no node in Config.Datacenter")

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
	tried        map[*node]int
	unsettled    *Error // the first failure after which it may have been applied
}

func (c *call) run(ctx context.Context, request message) (message, error) {
	if len(request) > maxRequestBytes { // it would end the stream, with all its calls
		return nil, keyError(c.key, "VALUE_TOO_LARGE", fmt.Errorf("key and value have %d bytes; nodes take at most 1 MiB", len(request)))
	}
	ctx, cancel := c.client.bounded(ctx)
	defer cancel()
	if known := c.client.ring.Load(); known.epoch == 0 && c.kind != opTopology {
		if err := c.client.fetch(ctx, known); err != nil {
			return nil, c.failure(err.(*Error))
		}
	}
	answer, err := c.attempts(ctx, request)
	if err == nil {
		return answer, nil
	}
	return nil, c.failure(err)
}

func (c *call) failure(last *Error) *Error {
	own := *cmp.Or(c.unsettled, last)
	own.Key, own.OutcomeUnknown, own.cause = c.key, c.unsettled != nil, last.cause
	return &own
}

func (c *call) attempts(ctx context.Context, request message) (message, *Error) {
	if level := c.client.ring.Load().level; level < 3 && (c.options.TTL != 0 || c.options.IfCurrent) { // older nodes ignore them
		return nil, newError("NOT_BUILT", nil, "TTL and IfCurrent need cluster level 3, not %d; run 'kvctl cluster upgrade'", level)
	}
	if c.client.spent.Load() > 0 {
		c.client.spent.Add(-1)
	}
	c.tried = map[*node]int{}
	deadline, _ := ctx.Deadline()
	failure, onlyBoot := errNoNodes, ""
	for n, answers := c.choose(), 0; n != nil; {
		if err := c.client.ended(ctx); err != nil {
			return nil, err
		}
		a := &attempt{kind: c.kind, request: request, deadline: deadline, onlyBoot: onlyBoot, done: make(chan struct{})}
		if field, writes := optionsField[c.kind]; writes {
			a.request = slices.Clip(request).bytes(field, c.writeOptions.number(7, c.number+1))
		}
		c.tried[n]++
		n.send(a)
		answer, err, boot := c.await(ctx, n, a)
		if err == nil {
			return answer, nil
		}
		if boot != "" && c.kind > opGet && !slices.Contains(nothingWritten, err.Reason) {
			c.unsettled, c.number = cmp.Or(c.unsettled, err), c.number+1
			if !c.anywhere {
				onlyBoot = boot
			}
		}
		failure = err
		if boot == "" && onlyBoot == "" && err.is("CONNECT_FAILED", "CLUSTER_MISMATCH") {
			c.tried[n] = unreachable
		} else if answers++; !c.backOff(ctx, err, answers) {
			break
		}
		c.handedBack = onlyBoot != "" && c.redo != nil && c.redo()
		if onlyBoot == "" {
			n = c.choose()
		} else if c.handedBack || err.is("CONNECT_FAILED") || !slices.Contains(c.client.ring.Load().owners(c.bucket, c.key), n) {
			break
		}
	}
	return nil, failure
}

// backOff waits for the next attempt, if there is one.
func (c *call) backOff(ctx context.Context, err *Error, answers int) bool {
	delay := max(err.retryAfter, min(5*time.Millisecond<<min(answers, 7), patience))
	again := err.Retryable && ctx.Err() == nil && (answers < maxAnswers || c.redo != nil)
	return again && c.client.spend() && wait(ctx, c.client, time.After(delay)) == nil
}

// await leaves a silent node if another is worth asking, and that is safe. The boot is empty if nothing was sent.
func (c *call) await(ctx context.Context, n *node, a *attempt) (_ message, err *Error, boot string) {
	for err == nil {
		heard := n.heard.Load()
		select {
		case <-a.done:
			if a.err != nil && c.client.ctx.Err() != nil {
				return nil, c.client.ended(ctx), a.boot
			}
			return a.answer, a.err, a.boot
		case <-ctx.Done():
			err = c.client.ended(ctx)
		case <-time.After(patience):
			if n.heard.Load() == heard {
				n.troubled.Store(true)
			}
			other := c.choose()
			better := other != nil && !other.troubled.Load() && (n.troubled.Load() || c.tried[other] == 0)
			if !better || a.onlyBoot != "" || c.client.spent.Load()+10 > reserve {
				continue
			}
			if err = newError("DEADLINE", nil, "%s does not answer", n.address); !a.taken.Swap(true) {
				return nil, err, ""
			} else if c.kind > opGet && !c.anywhere && (c.redo == nil || !c.redo()) {
				err = nil
			}
		}
	}
	if a.taken.Swap(true) {
		boot = "unknown"
	}
	return nil, err, boot
}

// choose prefers nodes that are well, then those tried least, near ones, and owners. It returns nil if none is left.
func (c *call) choose() (best *node) {
	known, bestRank := c.client.ring.Load(), math.MaxInt
	for _, n := range append(known.owners(c.bucket, c.key), known.nodes...) {
		rank := 2*c.tried[n] + known.far[n]
		if n.troubled.Load() {
			n.send(nil)
			rank += 1 << 20
		}
		if rank == 0 {
			return n
		} else if rank < bestRank && c.tried[n] != unreachable && (known.far[n] == 0 || c.options.Consistency != LocalQuorum) {
			best, bestRank = n, rank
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
