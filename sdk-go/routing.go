package quorate

import (
	"slices"
	"time"
)

// usualOwners is the number of candidates that routing keeps on the stack.
const usualOwners = 5

// tries records the attempts of one call at one node that have ended.
type tries struct {
	count       int
	unreachable bool
}

// chooseNode returns the best node for the next attempt, or nil if none is left.
func (c *call) chooseNode() *node {
	ring, now := c.client.ring.Load(), c.client.now()
	owners := ring.owners(c.bucket, c.key)
	// Whatever the other owners are like, none ranks before a first owner that is fit and near.
	if c.tried == nil && len(owners) > 0 && owners[0].isFit(now) && !ring.far[owners[0]] {
		return owners[0]
	}
	c.reconnect(ring, owners, now)
	candidates := c.candidates(make([]candidate, 0, usualOwners), ring, owners, now)
	if len(candidates) == 0 {
		return nil
	}
	best := slices.MinFunc(candidates, c.order(candidates, ring).compare).node
	if pulse := best.pulse.Load(); pulse != nil && pulse.ails(now) {
		best.seekOtherBackend(now)
	}
	return best
}

// untriedOwner returns the best owner that has had no attempt of the call and is not silent, or nil. It
// passes over the node except.
func (c *call) untriedOwner(except *node) *node {
	ring, now := c.client.ring.Load(), c.client.now()
	candidates := c.candidates(nil, ring, ring.owners(c.bucket, c.key), now)
	if len(candidates) == 0 {
		return nil
	}
	order := c.order(candidates, ring)
	candidates = slices.DeleteFunc(candidates, func(each candidate) bool {
		return each.tries > 0 || each.node == except || each.node.isSilent(now)
	})
	if len(candidates) == 0 {
		return nil
	}
	return slices.MinFunc(candidates, order.compare).node
}

// betterNode returns a node that is likelier to answer than that of an open attempt, or nil. There is none
// unless the attempt's node is late or has the share 0, so a cluster that is only busy gets no extra load.
// The node of the other open attempt, which may be nil, counts as tried.
func (c *call) betterNode(a, other *attempt) *node {
	ring, now := c.client.ring.Load(), c.client.now()
	if !a.node.down.Load() && !a.node.ails(now) {
		if a.isStranded(now) {
			// The attempt is on a connection that was replaced, and the new one works.
			return a.node
		}
		return nil
	}
	owners := ring.owners(c.bucket, c.key)
	c.reconnect(ring, owners, now)
	candidates := c.candidates(make([]candidate, 0, usualOwners), ring, owners, now)
	if len(candidates) == 0 {
		return nil
	}
	// A node that is no candidate is down, or stands in for owners that answer again.
	own := slices.IndexFunc(candidates, func(each candidate) bool { return each.node == a.node })
	for i, each := range candidates {
		if i == own || other != nil && each.node == other.node {
			candidates[i].tries++
		}
	}
	order := c.order(candidates, ring)
	best := slices.MinFunc(candidates, order.compare)
	isBetter := own < 0 || order.isLate(candidates[own]) || candidates[own].share == 0 && best.share > 0
	// The calls that leave a silent node may make the other owners lag too.
	isBetter = isBetter || a.node.isSilent(now) && !best.node.isInDoubt(now)
	if !isBetter || best.node == a.node || best.node.down.Load() {
		return nil
	}
	return best.node
}

func (c *call) order(candidates []candidate, ring *ring) order {
	return orderOf(candidates, keyDraw(c.key), ring.typeOf(c.bucket) == typeLinearizable)
}

// reconnect tries the nodes that are down, and that the call would otherwise consider.
func (c *call) reconnect(ring *ring, owners []*node, now time.Duration) {
	wanted := ring.nodes
	if slices.ContainsFunc(owners, func(n *node) bool { return !n.down.Load() && !n.isSilent(now) && !ring.far[n] }) {
		wanted = owners
	}
	for _, n := range wanted {
		if n.down.Load() && c.mayAsk(n, ring) {
			n.reconnect(now)
		}
	}
}

// candidates appends the owners that are not down. Other nodes can forward the call, so it adds them if all
// those owners are silent, and the near ones if all are far. If all nodes are down, it gives those that the
// call has not found unreachable.
func (c *call) candidates(found []candidate, ring *ring, owners []*node, now time.Duration) []candidate {
	ownerAnswers, ownerIsNear := false, ring.typeOf(c.bucket) == typeLinearizable
	for _, n := range owners {
		if !n.down.Load() && c.mayAsk(n, ring) {
			found = append(found, c.candidate(n, ring, now))
			if !n.isSilent(now) {
				ownerAnswers, ownerIsNear = true, ownerIsNear || !ring.far[n]
			}
		}
	}
	if ownerAnswers && ownerIsNear {
		return found
	}
	for _, n := range ring.nodes {
		if !n.down.Load() && c.mayAsk(n, ring) && !slices.Contains(owners, n) && !(ownerAnswers && ring.far[n]) {
			found = append(found, c.candidate(n, ring, now))
		}
	}
	if len(found) > 0 {
		return found
	}
	for _, nodes := range [][]*node{owners, ring.nodes} {
		for _, n := range nodes {
			if c.mayAsk(n, ring) {
				found = append(found, c.candidate(n, ring, now))
			}
		}
	}
	return found
}

func (c *call) mayAsk(n *node, ring *ring) bool {
	return !c.tried[n].unreachable && !(c.localOnly && ring.far[n])
}

// candidate takes a node that the client has not used yet to be fit.
func (c *call) candidate(n *node, ring *ring, now time.Duration) candidate {
	known := candidate{node: n, share: fullShare, tries: c.tried[n].count, far: ring.far[n]}
	if pulse := n.pulse.Load(); pulse != nil {
		known.lag, known.share = pulse.lag(now), int(pulse.share.Load())
	}
	return known
}
