package quorate

import (
	"context"
	"sync"
)

const maxContexts = 65536

type laneKey struct{ bucket, key string }

// lanes sends a client's writes of one key one after the other, each with the context of the last, so they never conflict.
type lanes struct {
	mu              sync.Mutex
	busy            map[laneKey]chan struct{}
	contexts, older map[laneKey][]byte // when contexts is half full it becomes older
}

// inLane runs a write, which gets the carried context and returns the next. The wait counts towards its deadline.
func (c *Client) inLane(ctx context.Context, key laneKey, write func(ctx context.Context, carried []byte) ([]byte, error)) error {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	l := &c.lanes
	for l.mu.Lock(); l.busy[key] != nil; l.mu.Lock() {
		earlier := l.busy[key]
		l.mu.Unlock()
		if err := wait(ctx, c, earlier); err != nil {
			err.Key = key.key
			return err
		}
	}
	carried, recent := l.contexts[key]
	if l.busy[key] = make(chan struct{}); !recent {
		carried = l.older[key]
	}
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.contexts[key] = carried; len(l.contexts) == maxContexts/2 {
			c.Counters.ContextsForgotten.Add(int64(len(l.older)))
			l.contexts, l.older = map[laneKey][]byte{}, l.contexts
		}
		close(l.busy[key])
		delete(l.busy, key)
	}()
	next, err := write(ctx, carried)
	if err == nil {
		carried = next
	}
	return err
}
