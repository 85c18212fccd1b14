package quorate

import (
	"context"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

// refreshInterval is the shortest time between two refreshes. The ring changes far more often than
// that while slots move.
const refreshInterval = 250 * time.Millisecond

// maxSearches is the number of calls that may wait for the list of buckets.
const maxSearches = 4096

// topologyLane lets one goroutine at a time fetch the ring. No key shares it, because every bucket
// has a name.
var topologyLane = bucketKey{}

// refreshRing fetches the ring in the background. If from is not nil, that node is asked first.
func (c *Client) refreshRing(from *node) {
	known := c.ring.Load()
	if known.epoch == 0 || c.refreshing.Swap(true) {
		return
	}
	go func() {
		// After an error, the next message from a node or the next lost connection tries again.
		_ = c.fetchRing(c.lifetime, known, from)
		time.AfterFunc(refreshInterval, func() { c.refreshing.Store(false) })
	}()
}

// awaitSeparator fetches the ring for a call of a partition key, unless too many such calls wait for it.
func (c *Client) awaitSeparator(ctx context.Context, outdated *ring, partitionKey string) error {
	select {
	case c.searches <- struct{}{}:
		defer func() { <-c.searches }()
		return c.fetchRing(ctx, outdated, nil)
	default:
		c.Counters.QueueFull.Add(1)
		err := newError(ReasonOverloaded, "%d calls of this client wait for the list of buckets; make fewer at once", maxSearches)
		err.Key = partitionKey
		return err
	}
}

// fetchRing replaces the outdated ring, unless another goroutine has already done so. If outdated is
// nil, it fetches the ring in any case.
func (c *Client) fetchRing(ctx context.Context, outdated *ring, from *node) error {
	return c.fetchRingOn(ctx, retryTerms{}, outdated, from)
}

// learnBucket asks a node that has served the bucket how it lists that. If this fails, an earlier listing will do.
func (c *Client) learnBucket(ctx context.Context, name string, from *node) (*kvpb.Topology_Bucket, error) {
	err := c.fetchRingOn(ctx, retryTerms{persistent: c.ring.Load().buckets[name] == nil}, nil, from)
	if listing := c.ring.Load().buckets[name]; listing != nil {
		return listing, nil
	}
	return nil, err
}

func (c *Client) fetchRingOn(ctx context.Context, terms retryTerms, outdated *ring, from *node) error {
	begun := c.fetchesBegun.Load()
	ctx, leave, err := c.enterLane(ctx, topologyLane)
	if err != nil {
		return err
	}
	defer leave()
	known := c.ring.Load()
	// A fetch that was under way already may lack a bucket that was just created.
	if outdated != nil && known != outdated && (outdated.epoch == 0 || c.lastFetched.Load() > begun) {
		return nil
	}

	number := c.fetchesBegun.Add(1)
	fetch := call{client: c, request: &kvpb.GetTopologyRequest{}, terms: terms, node: from}
	response, err := run[*kvpb.GetTopologyResponse](ctx, &fetch)
	if err != nil {
		return err
	}
	if topology := response.GetTopology(); topology.GetEpoch() >= known.epoch {
		c.ring.Store(newRing(c, topology, known.nodes))
		c.lastFetched.Store(number)
	}
	return nil
}
