package main

import (
	"sync"
	"time"
)

const (
	// An operation that takes longer may have met an outage of its key.
	lateAfter     = 500 * time.Millisecond
	betweenProbes = 250 * time.Millisecond
)

// outages measures for how long keys are unavailable. The clients choose their nodes at random and never fail over, so a failed operation may only
// have met a faulty node. Its key is unavailable until any node answers a read of it.
type outages struct {
	mutex   sync.Mutex
	began   map[string]time.Time
	longest time.Duration
}

// open returns false if the key has an outage already.
func (o *outages) open(key string, began time.Time) bool {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if _, known := o.began[key]; known {
		return false
	}
	if o.began == nil {
		o.began = map[string]time.Time{}
	}
	o.began[key] = began
	return true
}

func (o *outages) close(key string, now time.Time) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.longest = max(o.longest, now.Sub(o.began[key]))
	delete(o.began, key)
}

// report returns the longest outage that has ended since the last report or still lasts, and the number of those that last.
func (o *outages) report(now time.Time) (longest time.Duration, lasting int) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	longest, o.longest = o.longest, 0
	for _, began := range o.began {
		longest = max(longest, now.Sub(began))
	}
	return longest, len(o.began)
}

// probe reads the key at every node, again and again, until one answers. The answers join the key's history.
func (w *workload) probe(nodes store, key *history, began time.Time) {
	// Before the first answer, the clients are still connecting.
	if w.answered.Load() == 0 || !w.outages.open(key.name, began) {
		return
	}
	answered := make(chan struct{})
	markAnswered := sync.OnceFunc(func() { close(answered) })
	for !w.stopping.Load() {
		for _, node := range nodes.each() {
			w.running.Go(func() {
				reader := w.newClient(node, 0)
				reader.key = key.name
				if w.perform(reader, key, request{kind: get}) == done {
					markAnswered()
				}
			})
		}
		select {
		case <-answered:
			w.outages.close(key.name, time.Now())
			return
		case <-time.After(betweenProbes):
		}
	}
}
