package quorate

import "slices"

// moveFree uses the one retry or hedge with which a call may leave a silent or lost connection without budget.
// A batch has more calls than the budget has retries, and a silent node does no work that they could double.
func (c *call) moveFree(target *node) bool {
	if c.movedFree || target == nil || !target.takesFreeMoves(c.client.now()) {
		return false
	}
	c.movedFree = true
	c.client.Counters.FreeMoves.Add(1)
	return true
}

// leaveLostConnection reports whether the next attempt is free.
func (c *call) leaveLostConnection() bool {
	// If a gateway has forgotten the other connections too, a ping finds that out before the retry does.
	c.probe(c.servers(c.node))
	if c.pinnedTo != nil {
		return c.moveFree(c.node)
	}
	return c.moveFree(c.chooseNode())
}

// checkConnections opens new connections if neither the attempt's node nor an owner answers. The attempt may be nil.
func (c *call) checkConnections(a *attempt) {
	now := c.client.moment()
	if a == nil || !a.node.ails(now.monotonic) {
		return
	}
	if c.client.ring.Load().isSoleEntrance(a.node) {
		a.node.seekOtherBackend(now.monotonic)
		return
	}
	if !a.node.isInDoubt(now.monotonic) {
		return
	}
	servers := c.servers(a.node)
	c.probe(servers)
	mayAnswer := func(n *node) bool {
		pulse := n.pulse.Load()
		return !n.down.Load() && (pulse == nil || !pulse.isInDoubt(now.monotonic) || pulse.proofAge(now) < silenceLimit)
	}
	if a.node.isSilent(now.monotonic) && !slices.ContainsFunc(servers, mayAnswer) {
		for _, n := range servers {
			n.redial(now)
		}
	}
}

// servers returns the node of an attempt, and the owners to which the call may go. If the client knows no
// owners, all nodes stand in for them.
func (c *call) servers(own *node) []*node {
	ring, servers := c.client.ring.Load(), []*node{own}
	owners := ring.owners(c.bucket, c.key)
	if len(owners) == 0 {
		owners = ring.nodes
	}
	for _, n := range owners {
		if n != own && c.pinnedTo == nil && c.mayAsk(n, ring) {
			servers = append(servers, n)
		}
	}
	return servers
}

// probe pings the quiet nodes at once, so that the call need not wait for each of them in turn.
func (c *call) probe(nodes []*node) {
	now := c.client.moment()
	for _, n := range nodes {
		if pulse := n.pulse.Load(); pulse != nil {
			pulse.demandProof(doubtLimit, now)
		}
	}
}
