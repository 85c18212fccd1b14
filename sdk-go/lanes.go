package quorate

import (
	"context"
	"sync"
)

type bucketKey struct{ bucket, key string }

// lanes lets a client's writes of one key run one after the other, in the order of their arrival.
// Each write then knows the context of the one before, so they never conflict with each other.
type lanes struct {
	mu sync.Mutex
	// last holds, for each busy key, a channel that is closed when its latest write has ended.
	last map[bucketKey]chan struct{}
}

// join queues for a key. The caller's turn comes when earlier is closed, or at once if it is nil.
func (l *lanes) join(key bucketKey) (earlier <-chan struct{}, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last == nil {
		l.last = map[bucketKey]chan struct{}{}
	}
	own := make(chan struct{})
	earlier = l.last[key]
	l.last[key] = own
	return earlier, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(own)
		if l.last[key] == own {
			delete(l.last, key)
		}
	}
}

// enterLane waits for the caller's turn, which lasts until it calls the returned function. The
// returned context has one deadline for the wait and for all that the caller does in its turn.
func (c *Client) enterLane(ctx context.Context, key bucketKey) (context.Context, func(), error) {
	ctx, cancel := context.WithDeadline(ctx, c.deadline(ctx))
	earlier, leave := c.lanes.join(key)
	endTurn := func() {
		leave()
		cancel()
	}
	if earlier == nil {
		return ctx, endTurn, nil
	}
	select {
	case <-earlier:
		return ctx, endTurn, nil
	case <-ctx.Done():
	case <-c.lifetime.Done():
	}

	err := c.interruption(ctx)
	err.Key = key.key
	err.cause = ctx.Err()
	// Later writes must not overtake the one that is still running.
	go func() {
		<-earlier
		endTurn()
	}()
	return nil, nil, err
}
