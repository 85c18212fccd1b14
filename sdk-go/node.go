package quorate

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxQueued is the number of attempts that may wait to be sent to one node.
	maxQueued = 65_536

	// reconnectInterval is the shortest time between two connections that no call waits for.
	reconnectInterval = time.Second
	// For connectPause after a connection that got no greeting, calls get its error at once. Otherwise each
	// call would cost a node that cannot serve it a handshake.
	connectPause = 50 * time.Millisecond

	// For overloadMemory after it has answered OVERLOADED, a node gets no retry or hedge without budget.
	overloadMemory = time.Second

	// rousePeriod is the longest time for which a call waits for a node without a timer of its own.
	rousePeriod = 100 * time.Millisecond
)

// node is the client's view of one address: its health, and the attempts that wait for it. Attempts
// stay in the queue until the node has greeted, so a failure to connect has written nothing.
type node struct {
	client  *Client
	address string

	// pulse belongs to the stream that gets new attempts. It is nil while the node has no connection.
	pulse atomic.Pointer[pulse]
	// down is true from the end of a connection until the next greeting.
	down atomic.Bool
	// alarm is closed and replaced to wake the calls that wait for a node that ails.
	alarm atomic.Pointer[chan struct{}]
	// rousing is nil unless a call has asked for it. It is closed with the alarm, and else after rousePeriod.
	rousing atomic.Pointer[chan struct{}]
	// reconnectAt is the earliest time for a connection that no call waits for.
	reconnectAt     atomic.Int64
	overloadedUntil atomic.Int64

	mu    sync.Mutex
	queue attemptQueue
	// connection is nil while the node has none.
	connection *connection
	// refusal is the error of the last connection that got no greeting. It holds for that token until connectAt.
	refusal      *Error
	refusedToken string
	connectAt    time.Duration
	// seeking is nil unless a second connection waits for its greeting. It is closed when that wait ends.
	seeking chan struct{}
	// The next redial is due redialPause after the last one.
	redialedAt  moment
	redialPause time.Duration
	// replaced lists the earlier connections that are still open, oldest first.
	replaced []*connection
}

func newNode(client *Client, address string) *node {
	n := &node{client: client, address: address}
	n.alarm.Store(new(make(chan struct{})))
	return n
}

// isFit reports whether the node is connected, does not lag, and asks for all its keys.
func (n *node) isFit(now time.Duration) bool {
	pulse := n.pulse.Load()
	return pulse != nil && !n.down.Load() && !pulse.lags(now) && pulse.share.Load() == fullShare
}

func (n *node) isConnected() bool {
	pulse := n.pulse.Load()
	return pulse != nil && pulse.greeted.Load()
}

func (n *node) ails(now time.Duration) bool {
	pulse := n.pulse.Load()
	return pulse != nil && pulse.ails(now)
}

func (n *node) isSilent(now time.Duration) bool {
	pulse := n.pulse.Load()
	return pulse != nil && pulse.isSilent(now)
}

func (n *node) isInDoubt(now time.Duration) bool {
	pulse := n.pulse.Load()
	return pulse != nil && pulse.isInDoubt(now)
}

// takesFreeMoves may be true without a connection, since an attempt is then sent only after a greeting.
func (n *node) takesFreeMoves(now time.Duration) bool {
	return int64(now) >= n.overloadedUntil.Load() && !(n.isConnected() && n.isSilent(now))
}

func (n *node) raiseAlarm() {
	close(*n.alarm.Swap(new(make(chan struct{}))))
	n.rouse(n.rousing.Load())
}

// nextRousing returns a channel that is closed at the next alarm, and at the latest after rousePeriod.
func (n *node) nextRousing() <-chan struct{} {
	for {
		if rousing := n.rousing.Load(); rousing != nil {
			return *rousing
		}
		if next := new(make(chan struct{})); n.rousing.CompareAndSwap(nil, next) {
			time.AfterFunc(rousePeriod, func() { n.rouse(next) })
		}
	}
}

func (n *node) rouse(rousing *chan struct{}) {
	if rousing != nil && n.rousing.CompareAndSwap(rousing, nil) {
		close(*rousing)
	}
}

// send queues an attempt, and starts a connection if there is none. It does not wait.
func (n *node) send(a *attempt) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.connection == nil && n.client.now() < n.connectAt && n.refusedToken == n.client.currentToken() {
		a.reject(n.refusal)
		return
	}
	n.connect()
	if n.queue.length() >= maxQueued && !a.bypassesLimit {
		n.client.Counters.QueueFull.Add(1)
		a.reject(newError(ReasonOverloaded, "%d calls of this client wait for %s; make fewer at once", maxQueued, n.address))
		return
	}
	n.queue.push(a)
	signal(n.connection.sendDue)
}

// dequeue removes a withdrawn attempt, behind which a smaller one may fit into the stream.
func (n *node) dequeue(a *attempt) {
	n.mu.Lock()
	defer n.mu.Unlock()
	a.unlink()
	if n.connection != nil {
		signal(n.connection.sendDue)
	}
}

func (n *node) hasQueued() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.queue.length() > 0
}

// knowsLag is false while large answers may have filled the line since the last pong. It then connects or pings.
func (n *node) knowsLag(now time.Duration) bool {
	if int64(now) >= n.client.downloadsUntil.Load() {
		return true
	}
	stream := n.pulse.Load()
	if stream == nil || !stream.greeted.Load() {
		n.reconnect(now)
		return false
	}
	return stream.knowsLag(now)
}

// reconnect tries a node that is down, at most once in reconnectInterval. It does not wait.
func (n *node) reconnect(now time.Duration) {
	if n.claimReconnect(now) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.connect()
	}
}

func (n *node) claimReconnect(now time.Duration) bool {
	due := n.reconnectAt.Load()
	return int64(now) >= due && n.reconnectAt.CompareAndSwap(due, int64(now+reconnectInterval))
}

// connect starts a connection if there is none. The caller holds the lock.
func (n *node) connect() {
	if n.connection != nil {
		return
	}
	conn := newConnection(n)
	n.connection = conn
	n.pulse.Store(conn.firstPulse)
	go func() {
		err := conn.open(n.client.streamTimeouts.greeting)
		if err == nil {
			n.down.Store(false)
			err = conn.serve()
		}
		n.disconnected(conn, err)
	}()
}

// use makes a stream of the connection the one by which routing judges the node.
func (n *node) use(conn *connection, pulse *pulse) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.connection == conn {
		n.pulse.Store(pulse)
	}
}

// disconnected fails the attempts that a connection has left unanswered. If the node had greeted, those that
// are unsent get one more connection.
func (n *node) disconnected(conn *connection, cause error) {
	conn.close()
	// The lock makes the retries of these attempts wait for a new connection.
	n.mu.Lock()
	defer n.mu.Unlock()
	current, now := n.connection == conn, n.client.now()
	n.replaced = slices.DeleteFunc(n.replaced, func(each *connection) bool { return each == conn })
	if current {
		if conn.pipeline == nil {
			n.reconnectAt.Store(int64(now + reconnectInterval))
		}
		n.down.Store(true)
		n.pulse.Store(nil)
		n.connection = nil
		n.queue.releaseHeld()
		n.client.refreshRing(nil)
	}
	if conn.pipeline != nil {
		conn.pipeline.failUnanswered()
	}
	if !current {
		return
	}
	err := grpcError(n.address, cause, ReasonConnectFailed)
	if err.hasReason(ReasonTokenUnknown) && conn.token != n.client.currentToken() {
		// The node has refused an earlier token, which says nothing about the calls that wait now.
		n.connect()
		return
	}
	if conn.pipeline == nil {
		n.refusal, n.refusedToken, n.connectAt = err, conn.token, now+connectPause
	}
	// A gateway may have reset an idle connection, which says nothing about the node.
	mayBeReset := conn.pipeline != nil && err.hasReason(ReasonConnectFailed) && n.client.lifetime.Err() == nil
	for _, a := range n.queue.takeAll() {
		if !mayBeReset || a.outlived || a.isWithdrawn() {
			a.reject(err)
			continue
		}
		a.outlived = true
		n.connect()
		n.queue.push(a)
	}
	n.raiseAlarm()
}
