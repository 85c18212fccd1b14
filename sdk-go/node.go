package quorate

import (
	"sync"
	"sync/atomic"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	// maxQueued is the number of attempts that may wait to be sent to one node.
	maxQueued = 4096

	probeInterval = time.Second
)

// node is the client's view of one address: its health, and the attempts that wait for it. Attempts
// stay in the queue until the node has greeted, so a failure to connect has written nothing.
type node struct {
	client  *Client
	address string
	pace    pace

	// avoided is true from a failure or a silence until the node's next message.
	avoided atomic.Bool
	// messages counts what the node has sent, which tells a slow node from a silent one.
	messages           atomic.Int64
	nextProbeUnixMilli atomic.Int64

	mu sync.Mutex
	// queue is nil while the node has no connection.
	queue chan *attempt
}

func (n *node) avoid() {
	n.avoided.Store(true)
	n.nextProbeUnixMilli.Store(time.Now().Add(probeInterval).UnixMilli())
}

// heard records a message from the node.
func (n *node) heard() {
	n.messages.Add(1)
	n.avoided.Store(false)
}

// probe asks an avoided node for a sign of life, at most once in probeInterval. It does not wait.
func (n *node) probe() {
	now := time.Now()
	next := now.Add(probeInterval)
	due := n.nextProbeUnixMilli.Load()
	if now.UnixMilli() >= due && n.nextProbeUnixMilli.CompareAndSwap(due, next.UnixMilli()) {
		n.send(newAttempt(&kvpb.GetTopologyRequest{KnownEpoch: n.client.ring.Load().epoch}, next, nil))
	}
}

// send queues an attempt, and starts a connection if there is none. It does not wait.
func (n *node) send(a *attempt) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.queue == nil {
		n.queue = make(chan *attempt, maxQueued)
		go n.connect(n.queue)
	}
	select {
	case n.queue <- a:
	default:
		n.client.Counters.QueueFull.Add(1)
		a.reject(newError(ReasonOverloaded,
			"%d calls of this client wait for %s; make fewer at once", maxQueued, n.address))
	}
}

// connect serves the queue for the life of one connection, and then fails the remaining attempts.
func (n *node) connect(queue chan *attempt) {
	conn := connection{node: n, queue: queue, token: n.client.currentToken()}
	err := grpcError(n.address, conn.serve(), ReasonConnectFailed)
	n.avoid()
	n.client.refreshRing(nil)

	// The lock makes the retries of these attempts wait for a new connection.
	n.mu.Lock()
	defer n.mu.Unlock()
	if conn.pipeline != nil {
		conn.pipeline.failUnanswered()
	}
	if err.hasReason(ReasonTokenUnknown) && conn.token != n.client.currentToken() {
		// The node has refused an earlier token, which says nothing about the calls that wait now.
		go n.connect(queue)
		return
	}
	for len(queue) > 0 {
		(<-queue).reject(err)
	}
	n.queue = nil
}
