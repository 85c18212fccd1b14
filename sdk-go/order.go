package quorate

import (
	"cmp"
	"time"
)

const (
	// lagFloor is the lag up to which no node is late.
	lagFloor = 20 * time.Millisecond

	// fullShare is the share of a node that asks for all its keys.
	fullShare = 100
)

// candidate is what a call knows of a node that it could ask, which is usually an owner of its key.
type candidate struct {
	node  *node
	lag   time.Duration
	share int
	// tries counts the call's attempts at the node.
	tries int
	// far is true in another datacenter.
	far bool
}

// order ranks the owners of a key. It is pure, and the same in nodes and in all SDKs, so that they agree
// on the key's coordinator. It never changes a quorum, so a wrong judgement costs only time.
type order struct {
	lagLimit     time.Duration
	bestShare    int
	draw         int
	linearizable bool
}

// orderOf needs at least one candidate. Lags and shares are relative, so a fault of all nodes moves no call.
func orderOf(candidates []candidate, draw int, linearizable bool) order {
	least := candidates[0].lag
	for _, each := range candidates {
		least = min(least, each.lag)
	}
	o := order{lagLimit: lagFloor + 2*least, draw: draw, linearizable: linearizable}
	for _, each := range candidates {
		if !o.isLate(each) {
			o.bestShare = max(o.bestShare, each.share)
		}
	}
	return o
}

func (o order) isLate(c candidate) bool {
	return c.lag > o.lagLimit
}

// compare is negative if a is the better one. Of equal candidates, the earlier in the row is better.
func (o order) compare(a, b candidate) int {
	return cmp.Or(
		falseFirst(o.isLate(a), o.isLate(b)),
		cmp.Compare(a.tries, b.tries),
		falseFirst(o.isBeyondShare(a), o.isBeyondShare(b)),
		// Two coordinators of a linearizable key would compete, so all datacenters choose the same one.
		falseFirst(a.far && !o.linearizable, b.far && !o.linearizable),
	)
}

func (o order) isBeyondShare(c candidate) bool {
	return o.draw*o.bestShare >= fullShare*c.share
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// keyDraw is a number from 0 to 99. A node with a reduced share keeps the keys with the lowest draws.
func keyDraw(key string) int {
	const multiplier, modulus = 40493, 65521
	var sum int64
	for i := range len(key) {
		sum = (sum + int64(key[i])) * multiplier % modulus
	}
	return int(sum * 100 / modulus)
}
