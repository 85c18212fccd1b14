package quorate

import (
	"math"
	"math/rand/v2"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

// A call goes to the node with the lowest sum of these penalties.
const (
	farPenalty     = 1
	triedPenalty   = 2
	avoidedPenalty = 1 << 20
)

// tries records the failed attempts of one call at one node.
type tries struct {
	count       int
	unreachable bool
}

// chooseNode returns the best node other than except, or nil if none is left. In this order, it
// prefers healthy nodes, those that the call has tried least, near ones, and the owners of the key.
func (c *call) chooseNode(except *node) *node {
	ring := c.client.ring.Load()
	// Two coordinators of a linearizable key would compete, so the clients of all datacenters choose the same one.
	preferNear := ring.typeOf(c.bucket) != typeLinearizable
	var best *node
	lowest := math.MaxInt
	owners := ring.owners(c.bucket, c.key)
	for _, candidates := range [][]*node{owners, ring.nodes} {
		for _, n := range candidates {
			penalty := triedPenalty * c.tried[n].count
			if preferNear && ring.far[n] {
				penalty += farPenalty
			}
			if n.avoided.Load() {
				n.probe()
				penalty += avoidedPenalty
			}
			if n == except || c.tried[n].unreachable || (c.localOnly && ring.far[n]) {
				continue
			}
			if penalty == 0 && preferNear && except == nil && len(owners) > 1 {
				return c.fittestOwner(n, owners, ring)
			}
			if penalty == 0 {
				return n
			}
			if penalty < lowest {
				best, lowest = n, penalty
			}
		}
	}
	return best
}

// fittestOwner returns first, unless that has just restarted or is slow, and another owner can stand in.
func (c *call) fittestOwner(first *node, owners []*node, ring *ring) *node {
	now := time.Since(programStart)
	_, read := c.request.(*kvpb.GetRequest)
	best := first
	if first.pace.share(now) < 1 || (read && first.pace.mayBeSlow(now)) {
		draw := rand.Float64()
		if !read {
			draw = keyDraw(c.key)
		}
		for _, n := range owners {
			usable := !n.avoided.Load() && !ring.far[n] && c.tried[n].count == 0
			if usable && best.pace.yieldsTo(&n.pace, read, draw, now) {
				best = n
			}
		}
	}
	if read && best.pace.startTiming(now) {
		c.timedSince = now
	}
	return best
}

// hasBetterNode reports whether another node is likelier to answer than the current, slow one.
func (c *call) hasBetterNode() bool {
	other := c.chooseNode(c.node)
	if other == nil || other.avoided.Load() {
		return false
	}
	return c.node.avoided.Load() || c.tried[other].count == 0
}
