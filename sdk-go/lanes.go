package quorate

import (
	"container/list"
	"context"
	"sync"
)

type bucketKey struct{ bucket, key string }

// lanes lets a client's writes of one key run one after the other, in the order of their arrival.
// Each write then knows the context of the one before, so they never conflict with each other.
type lanes struct {
	mu sync.Mutex
	// busy has an entry for each key that is being written. It lists the waiters, and is nil until one comes.
	busy map[bucketKey]*list.List
}

// waiter is a write that waits in a lane. The lock of the lanes guards place, group and part.
type waiter struct {
	// ctx has the deadline of the write.
	ctx context.Context
	// part is nil unless the write may share a request with its neighbours.
	part *part
	// A waiter has either a place in its lane, or a group that is under way, or a value in done.
	place *list.Element
	group *group
	// done gets the outcome of a shared request, or nil when it is the waiter's own turn.
	done chan *sharedOutcome
}

// tryEnter takes the lane if it is free. The caller holds the lock.
func (l *lanes) tryEnter(key bucketKey) bool {
	if _, busy := l.busy[key]; busy {
		return false
	}
	if l.busy == nil {
		l.busy = map[bucketKey]*list.List{}
	}
	l.busy[key] = nil
	return true
}

// waiters returns the queue of a busy lane. The caller holds the lock.
func (l *lanes) waiters(key bucketKey) *list.List {
	if l.busy[key] == nil {
		l.busy[key] = list.New()
	}
	return l.busy[key]
}

// join returns nil if the lane was free. It calls makePart, which may be nil, only if the write must wait.
func (l *lanes) join(ctx context.Context, key bucketKey, makePart func() *part) *waiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tryEnter(key) {
		return nil
	}
	w := &waiter{ctx: ctx, done: make(chan *sharedOutcome, 1)}
	if makePart != nil {
		w.part = makePart()
	}
	w.place = l.waiters(key).PushBack(w)
	return w
}

// enterLane waits for the caller's turn, which lasts until it calls the returned function. The
// returned context has one deadline for the wait and for all that the caller does in its turn.
func (c *Client) enterLane(ctx context.Context, key bucketKey) (context.Context, func(), error) {
	ctx, cancel := context.WithDeadline(ctx, c.deadline(ctx))
	if ended := c.awaitTurn(ctx, key, nil); ended != nil {
		cancel()
		return nil, nil, ended.err
	}
	return ctx, func() {
		c.leaveLane(key)
		cancel()
	}, nil
}

// awaitTurn returns nil when the caller has the lane, which it must then leave. Otherwise the write has
// ended without a turn: a shared request has served it, or it was interrupted. The context needs a deadline.
func (c *Client) awaitTurn(ctx context.Context, key bucketKey, makePart func() *part) *sharedOutcome {
	w := c.lanes.join(ctx, key, makePart)
	if w == nil {
		return nil
	}
	select {
	case ended := <-w.done:
		return ended
	case <-ctx.Done():
	case <-c.lifetime.Done():
	}
	if ended := c.quitLane(key, w); ended != nil {
		return ended
	}
	return <-w.done
}

// quitLane ends the wait of an interrupted write. It returns nil if the waiter is about to get its answer.
func (c *Client) quitLane(key bucketKey, w *waiter) *sharedOutcome {
	c.lanes.mu.Lock()
	defer c.lanes.mu.Unlock()
	switch {
	case w.place != nil:
		c.lanes.busy[key].Remove(w.place)
		return &sharedOutcome{err: c.interrupted(w, key)}
	case w.group != nil:
		return w.group.quit(w)
	}
	return nil
}

func (c *Client) interrupted(w *waiter, key bucketKey) *Error {
	err := c.interruption(w.ctx)
	err.Key, err.cause = key.key, w.ctx.Err()
	return err
}

func (c *Client) leaveLane(key bucketKey) {
	c.lanes.mu.Lock()
	defer c.lanes.mu.Unlock()
	c.passLane(key)
}

// passLane gives a lane to its first waiter, or to a group that begins with it. The caller holds the lock.
func (c *Client) passLane(key bucketKey) {
	waiters := c.lanes.busy[key]
	if waiters == nil || waiters.Len() == 0 {
		delete(c.lanes.busy, key)
		return
	}
	if g := c.formGroup(key, waiters); g != nil {
		go g.run()
		return
	}
	first := waiters.Remove(waiters.Front()).(*waiter)
	first.place = nil
	first.done <- nil
}
