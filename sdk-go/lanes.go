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
	last            map[laneKey]chan struct{} // closed when all writes of the key so far have ended
	contexts, older map[laneKey][]byte        // when contexts is half full it becomes older
}

// inLane runs a write, which gets the carried context and returns the next. The wait counts towards its deadline.
func (c *Client) inLane(ctx context.Context, key laneKey, write func(ctx context.Context, carried []byte) ([]byte, error)) error {
	ctx, cancel := context.WithDeadline(ctx, c.deadline(ctx))
	defer cancel()
	earlier, leave := c.lanes.enter(key)
	if earlier != nil {
		if err := wait(ctx, c, earlier); err != nil {
			go func() { <-earlier; leave() }()
			err.Key, err.cause = key.key, ctx.Err()
			return err
		}
	}
	defer leave()
	next, err := write(ctx, c.lanes.carried(key))
	if err == nil {
		c.Counters.ContextsForgotten.Add(c.lanes.remember(key, next))
	}
	return err
}

func (l *lanes) enter(key laneKey) (earlier chan struct{}, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := make(chan struct{})
	earlier, l.last[key] = l.last[key], own
	return earlier, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(own)
		if l.last[key] == own {
			delete(l.last, key)
		}
	}
}

func (l *lanes) carried(key laneKey) []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	if recent, known := l.contexts[key]; known {
		return recent
	}
	return l.older[key]
}

func (l *lanes) remember(key laneKey, context []byte) (forgotten int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.contexts[key] = context
	if len(l.contexts) == maxContexts/2 {
		forgotten, l.contexts, l.older = int64(len(l.older)), map[laneKey][]byte{}, l.contexts
	}
	return forgotten
}
