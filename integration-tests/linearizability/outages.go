package main

import (
	"math"
	"sync"
	"time"
)

const (
	// An operation that takes longer may have met an outage of its key.
	lateAfter     = 500 * time.Millisecond
	betweenProbes = 250 * time.Millisecond
)

// outages measures for how long keys are unavailable. The clients choose their nodes at random and never fail over, so a failed operation may only
// have met a faulty node. Its key is unavailable until any node answers a later operation on it.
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

// report returns the longest outage that has ended since the last report or still lasts, and the longest of those that last.
func (o *outages) report(now time.Time) (longest, lasting time.Duration) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, began := range o.began {
		lasting = max(lasting, now.Sub(began))
	}
	longest, o.longest = max(o.longest, lasting), 0
	return longest, lasting
}

// probe waits until the key is served again. If its clients are stuck or have left it, it reads the key at every node, again and again.
func (w *workload) probe(nodes store, key *history, began time.Time) {
	// Before the first answer, the clients are still connecting.
	if w.answered.Load() == 0 || !w.outages.open(key.name, began) {
		return
	}
	noticed := time.Since(w.begin)
	for !w.stopping.Load() {
		time.Sleep(betweenProbes)
		if answered, found := key.firstAnswerCalledSince(noticed); found {
			w.outages.close(key.name, w.begin.Add(answered))
			return
		}
		for _, node := range nodes.each() {
			w.running.Go(func() {
				reader := w.newClient(node, 0)
				reader.key = key.name
				w.perform(reader, key, request{kind: get})
			})
		}
	}
}

// firstAnswerCalledSince ignores earlier calls, which may have been answered before the fault. Times count from the beginning of the workload.
func (key *history) firstAnswerCalledSince(moment time.Duration) (answered time.Duration, found bool) {
	key.mutex.Lock()
	defer key.mutex.Unlock()
	for _, operation := range key.operations {
		if operation.Call >= int64(moment) && operation.Return != math.MaxInt64 {
			return time.Duration(operation.Return), true
		}
	}
	return 0, false
}
