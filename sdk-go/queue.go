package quorate

import "time"

// attemptQueue has the unsent attempts of one node. The node's lock guards it.
type attemptQueue struct {
	// The attempts in bypassing do not wait for the limit of the stream, and those in limited do.
	bypassing, limited attemptList
	// held lists the attempts that wait for a pong.
	held attemptList
	// holds counts how often an attempt has entered held.
	holds uint64
}

func (q *attemptQueue) length() int {
	return q.bypassing.length + q.limited.length + q.held.length
}

func (q *attemptQueue) listFor(a *attempt) *attemptList {
	if a.bypassesLimit {
		return &q.bypassing
	}
	return &q.limited
}

func (q *attemptQueue) push(a *attempt) {
	list := q.listFor(a)
	list.insert(a, list.last, nil)
}

// next returns the attempt whose turn it is, or nil, and leaves it in the queue. Once the oldest has used half
// of its call's timeout, the newest goes first. Otherwise each would leave just before its deadline.
func (q *attemptQueue) next(now time.Time) *attempt {
	if q.bypassing.first != nil {
		return q.bypassing.first
	}
	if oldest := q.limited.first; oldest != nil && now.After(oldest.halfTime) {
		return q.limited.last
	}
	return q.limited.first
}

// hold sets a queued attempt aside, so that others pass it.
func (q *attemptQueue) hold(a *attempt, stream *pulse) {
	a.unlink()
	a.stream.Store(stream)
	q.holds++
	a.holdNumber = q.holds
	q.held.insert(a, q.held.last, nil)
}

// releaseHeld returns the held attempts to the head of the queue.
func (q *attemptQueue) releaseHeld() {
	for a := q.held.last; a != nil; a = q.held.last {
		a.unlink()
		a.stream.Store(nil)
		list := q.listFor(a)
		list.insert(a, nil, list.first)
	}
}

// takeAll empties the queue.
func (q *attemptQueue) takeAll() (attempts []*attempt) {
	for _, list := range []*attemptList{&q.held, &q.bypassing, &q.limited} {
		for a := list.first; a != nil; a = list.first {
			a.unlink()
			attempts = append(attempts, a)
		}
	}
	return attempts
}

// attemptList is linked through its attempts, so that one enters and leaves at any place in constant time and
// without an allocation.
type attemptList struct {
	first, last *attempt
	length      int
}

// insert puts an attempt between two neighbours, which are nil at the ends.
func (l *attemptList) insert(a, earlier, later *attempt) {
	a.list = l
	l.join(earlier, a)
	l.join(a, later)
	l.length++
}

func (l *attemptList) join(earlier, later *attempt) {
	if earlier == nil {
		l.first = later
	} else {
		earlier.later = later
	}
	if later == nil {
		l.last = earlier
	} else {
		later.earlier = earlier
	}
}

// unlink takes the attempt out of its list, if it is in one.
func (a *attempt) unlink() {
	if l := a.list; l != nil {
		l.join(a.earlier, a.later)
		l.length--
		a.list, a.earlier, a.later = nil, nil, nil
	}
}
