package quorate

import "math"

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
	for _, candidates := range [][]*node{ring.owners(c.bucket, c.key), ring.nodes} {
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

// hasBetterNode reports whether another node is likelier to answer than the current, slow one.
func (c *call) hasBetterNode() bool {
	other := c.chooseNode(c.node)
	if other == nil || other.avoided.Load() {
		return false
	}
	return c.node.avoided.Load() || c.tried[other].count == 0
}
