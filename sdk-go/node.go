package quorate

import (
	"context"
	"errors"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
)

const maxQueued, batchOperations, batchBytes = 4096, 1024, 1 << 20

// The kinds of calls. The last three are the fields of an operation in a Pipeline; the others have methods of their own.
const opTopology, opScan, opGet, opPut, opDelete = 1, 2, 3, 4, 5

var methods = map[byte]string{opTopology: "/quorate.kv.v1.TopologyService/GetTopology", opScan: "/quorate.kv.v1.KvService/Scan"}

// What becomes of an attempt that waits: the sender or its caller comes first.
const sent, withdrawn = 1, 2

// attempt is one operation at one node. The fields after done are set when that is closed.
type attempt struct {
	kind     byte
	request  message
	deadline time.Time
	onlyBoot string // if set, the node must not have restarted since
	fate     atomic.Int32
	done     chan struct{}
	answer   message
	err      *Error
	boot     string // of the node, if the attempt was sent
}

func (a *attempt) settle(fate int32) bool {
	return a.fate.CompareAndSwap(0, fate) || a.fate.Load() == fate
}

func (a *attempt) end(answer message, err *Error, boot string) {
	a.answer, a.err, a.boot = answer, err, boot
	close(a.done)
}

// node is the Pipeline to one node. Attempts wait until the node has greeted, so those that never get there wrote nothing.
type node struct {
	client   *Client
	address  string
	troubled atomic.Bool // from a failure or a silence until its next message
	heard    atomic.Int64
	probeAt  atomic.Int64 // in Unix milliseconds

	mu      sync.Mutex
	running bool
	queue   chan *attempt
	sent    map[uint64]*attempt // bounded by flow control
}

func (n *node) sameAddress(other *node) bool { return n.address == other.address }

func (n *node) avoid() {
	n.troubled.Store(true)
	n.probeAt.Store(time.Now().UnixMilli() + 1000)
}

func (n *node) answered() {
	n.heard.Add(1)
	n.troubled.Store(false)
}

// probe asks a troubled node for a sign of life, at most once a second.
func (n *node) probe() {
	now := time.Now()
	if due := n.probeAt.Load(); now.UnixMilli() >= due && n.probeAt.CompareAndSwap(due, now.UnixMilli()+1000) {
		knownEpoch := message{}.number(1, n.client.ring.Load().epoch)
		n.send(&attempt{kind: opTopology, request: knownEpoch, deadline: now.Add(time.Second), done: make(chan struct{})})
	}
}

// send starts the stream if there is none.
func (n *node) send(a *attempt) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.running {
		n.running, n.queue, n.sent = true, make(chan *attempt, maxQueued), map[uint64]*attempt{}
		go n.run()
	}
	if len(n.queue) == maxQueued {
		n.client.Counters.QueueFull.Add(1)
		a.end(nil, newError("OVERLOADED", "%d calls of this client wait for %s; make fewer at once", maxQueued, n.address), "")
	} else {
		n.queue <- a
	}
}

func (n *node) run() {
	boot, err := n.receive()
	n.avoid()
	n.client.refresh(nil)
	n.mu.Lock()
	defer n.mu.Unlock()
	unanswered := grpcError(n.address, err, "CONNECTION_LOST")
	if !unanswered.is("NODE_DRAINING") { // a node that stops has answered all that it began
		unanswered = newError("CONNECTION_LOST", "the connection ended before the answer: %s", unanswered.Message)
	}
	for _, a := range n.sent {
		a.end(nil, unanswered, boot)
	}
	for len(n.queue) > 0 {
		(<-n.queue).end(nil, grpcError(n.address, err, "CONNECT_FAILED"), "")
	}
	n.running = false
}

func (n *node) dial() (context.Context, *grpc.ClientConn, error) {
	ctx, config, security := n.client.ctx, n.client.config, insecure.NewCredentials()
	if host, _, _ := net.SplitHostPort(n.address); config.TLS != nil {
		security = credentials.NewTLS(config.TLS)
	} else if config.Token != "" && host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, nil, errors.New("the token would travel in plaintext; set Config.TLS")
	}
	if config.Token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+strings.TrimSpace(config.Token))
	}
	connection, err := grpc.NewClient("dns:///"+n.address, grpc.WithTransportCredentials(security), grpc.WithNoProxy(),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 20 * time.Second, Timeout: 5 * time.Second}),
		grpc.WithDisableServiceConfig(), grpc.WithDefaultCallOptions(grpc.ForceCodec(rawCodec{})))
	return ctx, connection, err
}

// receive lasts as long as one connection. Each has a channel of its own, so gRPC's backoff never delays the next.
func (n *node) receive() (string, error) {
	var boot string
	ctx, connection, err := n.dial()
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithCancel(ctx)
	var sender sync.WaitGroup
	defer func() { cancel(); _ = connection.Close(); sender.Wait() }()
	stream, err := connection.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/quorate.kv.v1.KvService/Pipeline")
	for response := message(nil); err == nil; {
		if err = stream.RecvMsg(&response); err != nil {
			break
		}
		n.answered()
		f := response.fields()
		greeting := f[1].data.fields()
		if f[1].data != nil {
			boot = "boot " + string(greeting[2].data)
			sender.Go(func() { n.transmit(ctx, connection, stream, boot, string(greeting[3].data)) })
		}
		if max(f[4].number, greeting[4].number) > n.client.ring.Load().epoch {
			n.client.refresh(n)
		}
		n.mu.Lock()
		for outcome := range response.repeated(2) {
			o := outcome.fields()
			if a := n.sent[o[1].number]; a != nil && o[5].data != nil {
				a.end(nil, statusError(n.address, o[5].data, "UNKNOWN"), boot)
			} else if a != nil {
				a.end(o[a.kind-1].data, nil, boot)
			}
			delete(n.sent, o[1].number)
		}
		n.mu.Unlock()
	}
	return boot, err
}

// transmit sends what has gathered in one message.
func (n *node) transmit(ctx context.Context, connection *grpc.ClientConn, stream grpc.ClientStream, boot, clusterID string) {
	var batch, operation message
	for id, count := uint64(1), 0; ; id++ {
		var a *attempt
		select {
		case a = <-n.queue:
		case <-ctx.Done():
			return
		}
		switch own := n.client.ring.Load().clusterID; {
		case !a.settle(sent):
		case own != "" && own != clusterID:
			a.end(nil, newError("CLUSTER_MISMATCH", "%s belongs to cluster %s, not to %s", n.address, clusterID, own), "")
		case a.onlyBoot != "" && a.onlyBoot != boot:
			a.end(nil, newError("CONNECT_FAILED", "%s has restarted", n.address), "")
		case a.kind < opGet:
			go n.invoke(ctx, connection, a, boot)
		default:
			n.mu.Lock()
			n.sent[id] = a
			n.mu.Unlock()
			operation = operation[:0].number(1, id).duration(2, max(time.Until(a.deadline), 1)).bytes(a.kind, a.request)
			batch, count = batch.bytes(1, operation), count+1
		}
		if len(n.queue) == 0 {
			runtime.Gosched() // callers that are about to run add their operations to this message
		}
		if count > 0 && (len(n.queue) == 0 || count == batchOperations || len(batch) >= batchBytes) {
			_ = stream.SendMsg(batch) // the receiver gets the error
			batch, count = nil, 0
		}
	}
}

func (n *node) invoke(ctx context.Context, connection *grpc.ClientConn, a *attempt, boot string) {
	ctx, cancel := context.WithDeadline(ctx, a.deadline)
	defer cancel()
	var answer message
	if err := connection.Invoke(ctx, methods[a.kind], a.request, &answer); err != nil {
		a.end(nil, grpcError(n.address, err, "CONNECTION_LOST"), boot)
	} else {
		n.answered()
		a.end(answer, nil, boot)
	}
}
