package quorate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	pipelineMethod = "/quorate.kv.v1.KvService/Pipeline"
	scanMethod     = "/quorate.kv.v1.KvService/Scan"
	queryMethod    = "/quorate.kv.v1.KvService/Query"
	indexMethod    = "/quorate.kv.v1.KvService/QueryIndex"
	changesMethod  = "/quorate.kv.v1.KvService/Changes"
	topologyMethod = "/quorate.kv.v1.TopologyService/GetTopology"

	transactWriteMethod = "/quorate.kv.v1.KvService/TransactWrite"
	transactGetMethod   = "/quorate.kv.v1.KvService/TransactGet"
)

// A larger transaction is a unary call. It would gain nothing from the stream, and delay the other operations there.
const (
	maxStreamedTransactionKeys  = 16
	maxStreamedTransactionBytes = 64 << 10
)

// maxStreamedQueryKeys is the longest page of a query that a node takes in the stream.
const maxStreamedQueryKeys = 128

// streamTimeouts limit the silence of a stream. Keepalive pings cannot do that behind a proxy, which
// answers them even while the stream's node is frozen.
type streamTimeouts struct {
	// greeting applies to the first stream of a connection.
	greeting time.Duration
	// successorGreeting applies to the stream for a new token. It is short, because calls wait meanwhile.
	successorGreeting time.Duration
	// overdue is how long a stream may stay silent after the deadline of an unanswered request.
	overdue time.Duration
}

var defaultStreamTimeouts = streamTimeouts{
	greeting:          25 * time.Second,
	successorGreeting: 2 * time.Second,
	overdue:           20 * time.Second,
}

// pipeline is one Pipeline stream, on which the requests of many callers share messages. The
// goroutine of its connection sends, and a goroutine of its own receives.
type pipeline struct {
	node    *node
	channel *grpc.ClientConn
	stream  grpc.ClientStream
	// ctx carries the token, and ends with the connection.
	ctx context.Context
	// cancel ends the stream alone.
	cancel    context.CancelCauseFunc
	pulse     *pulse
	boot      bootID
	clusterID string
	// takesTransactions and takesQueries are true if the greeting has offered them.
	takesTransactions, takesQueries bool

	// Only the sending goroutine uses these fields.
	lastID     uint64
	batch      batch
	unaryCalls sync.WaitGroup

	// limitMu guards limit. It may be taken under the lock of the node or of the pipeline.
	limitMu sync.Mutex
	limit   sendLimit
	// full is true while an attempt waits for the limit. Each message then leaves a value in sendDue.
	full    atomic.Bool
	sendDue chan<- struct{}

	mu sync.Mutex
	// unanswered is bounded by the limit and the flow control of the stream.
	unanswered map[uint64]*attempt
	// invoked holds the attempts that have a unary call.
	invoked     map[uint64]*attempt
	lastMessage time.Time
	// askedAt is the time of the last ping, or else of the opening of the stream.
	askedAt moment
	// timeMillis and leadMillis are those of the message that came at toldAt.
	timeMillis, leadMillis int64
	toldAt                 time.Time
	// watchdog runs watch. It is due within pingAfter while watched is true.
	watchdog *time.Timer
	watched  bool

	// ended is closed when the stream has ended with err.
	ended chan struct{}
	err   error
}

// openPipeline opens a stream and waits for the node's greeting.
func (c *connection) openPipeline(token string, pulse *pulse, timeout time.Duration) (*pipeline, error) {
	n, channel := c.node, c.channel
	// A limping node would send the calls of a client away that does not route by shares.
	ctx := metadata.AppendToOutgoingContext(c.ctx, "quorate-routing", "share")
	if token != "" {
		if !n.client.protectsToken(n.address) {
			return nil, errors.New("the token would travel in plaintext; set Config.TLS")
		}
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
	}
	streamCtx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeout, func() { cancel(fmt.Errorf("the node has not greeted within %v", timeout)) })
	defer timer.Stop()
	openedAt := n.client.moment()
	var first kvpb.PipelineResponse
	stream, err := channel.NewStream(streamCtx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, pipelineMethod)
	if err == nil {
		err = stream.RecvMsg(&first)
	}
	if err != nil {
		// If the timer came first, its cause stays.
		cancel(err)
		return nil, context.Cause(streamCtx)
	}
	p := &pipeline{
		node:       n,
		channel:    channel,
		stream:     stream,
		ctx:        ctx,
		cancel:     cancel,
		pulse:      pulse,
		sendDue:    c.sendDue,
		askedAt:    openedAt,
		boot:       bootID(first.GetGreeting().GetBoot()),
		clusterID:  first.GetGreeting().GetClusterId(),
		unanswered: map[uint64]*attempt{},
		invoked:    map[uint64]*attempt{},
		ended:      make(chan struct{}),

		takesTransactions: first.GetGreeting().GetTransactions(),
		takesQueries:      first.GetGreeting().GetQueries(),
	}
	p.watchdog = time.AfterFunc(time.Hour, p.watch)
	p.watchdog.Stop()
	p.deliver(&first)
	pulse.greet(n.client.now())
	go p.receive(streamCtx)
	return p, nil
}

// add claims an attempt of the batch, and gives it an operation or a unary call. It returns false if the attempt
// is not sent. The message may take transfer milliseconds on the line.
func (p *pipeline) add(a *attempt, roundTrip time.Duration, transfer int64) bool {
	if err := p.checkIdentity(a); err != nil {
		a.reject(err)
		return false
	}
	timeout := time.Until(a.deadline)
	if timeout <= 0 {
		// A node would work for a caller that has gone, and the outcome of a write would be unknown.
		a.reject(newError(ReasonDeadline, "the deadline passed before the call could be sent to %s", p.node.address))
		return false
	}
	if !a.claim(p.pulse) {
		return false
	}
	p.lastID++
	endOfPatience := time.Duration(a.sentAt.Load()) + patience
	switch request := a.request.(type) {
	case *kvpb.GetRequest:
		a.becomeOverdueAsRead(roundTrip)
	case *kvpb.QueryRequest:
		a.becomeOverdueAsRead(roundTrip)
		p.addQuery(a, request, timeout, queryMethod, &kvpb.QueryResponse{})
		return true
	case *kvpb.QueryIndexRequest:
		a.becomeOverdueAsRead(roundTrip)
		p.addQuery(a, request, timeout, indexMethod, &kvpb.QueryIndexResponse{})
		return true
	case *kvpb.TransactWriteRequest, *kvpb.TransactGetRequest:
		a.becomeOverdueAsTransaction(roundTrip + time.Duration(transfer)*time.Millisecond)
		p.addTransaction(a, timeout)
		return true
	case *kvpb.ChangesRequest:
		p.invoke(p.lastID, a, changesMethod, a.request, &kvpb.ChangesResponse{})
		return true
	case *kvpb.ScanRequest:
		p.invoke(p.lastID, a, scanMethod, a.request, &kvpb.ScanResponse{})
		return true
	case *kvpb.GetTopologyRequest:
		p.invoke(p.lastID, a, topologyMethod, a.request, &kvpb.GetTopologyResponse{})
		return true
	}

	request := a.request
	if !a.doubtSince.IsZero() {
		request = withCallAge(request, time.Since(a.doubtSince))
	}
	if a.windows != nil {
		delay := roundTrip.Milliseconds() + transfer
		request, a.until = a.windows.open(request, p.nodeMillis(), delay)
		extra := a.windows.extraMillis(delay)
		a.extraMillis.Store(extra)
		a.overdueAt.Store(int64(endOfPatience + time.Duration(extra)*time.Millisecond))
	}
	if request == nil {
		a.reject(newError(ReasonInterrupted, "an earlier attempt has succeeded"))
		return false
	}
	p.addOperation(p.lastID, a, request, timeout)
	return true
}

// addQuery sends a short page in the stream if the node offers that, and any other as a call of the method.
func (p *pipeline) addQuery(a *attempt, request queryRequest, timeout time.Duration, method string, response proto.Message) {
	if p.takesQueries && !request.GetCountOnly() && request.GetLimit() <= maxStreamedQueryKeys {
		p.addOperation(p.lastID, a, request, timeout)
	} else {
		p.invoke(p.lastID, a, method, request, response)
	}
}

// addTransaction gives a claimed transaction or atomic read an operation or a unary call.
func (p *pipeline) addTransaction(a *attempt, timeout time.Duration) {
	request := a.request
	commit, writes := request.(*kvpb.TransactWriteRequest)
	if writes {
		request = withStartTime(commit, p.nodeMillis(), time.Since(a.began))
	}
	switch {
	case p.takesTransactions && keyCount(request) <= maxStreamedTransactionKeys && a.size <= maxStreamedTransactionBytes:
		p.addOperation(p.lastID, a, request, timeout)
	case writes:
		p.invoke(p.lastID, a, transactWriteMethod, request, &kvpb.TransactWriteResponse{})
	default:
		p.invoke(p.lastID, a, transactGetMethod, request, &kvpb.TransactGetResponse{})
	}
}

// addOperation puts a request into the next message.
func (p *pipeline) addOperation(id uint64, a *attempt, request proto.Message, timeout time.Duration) {
	p.batch.add(id, request, timeout)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expectAnswer()
	p.unanswered[id] = a
}

// checkIdentity returns an error if the node that has greeted is not the one that the attempt needs.
func (p *pipeline) checkIdentity(a *attempt) *Error {
	if own := p.node.client.ring.Load().clusterID; own != "" && own != p.clusterID {
		return newError(ReasonClusterMismatch, "%s belongs to cluster %s, not to %s; "+
			"check the address, or make a new client if the cluster was replaced", p.node.address, p.clusterID, own)
	}
	if a.pinnedTo != nil && *a.pinnedTo != p.boot {
		return newError(ReasonConnectFailed, "%s has restarted", p.node.address)
	}
	return nil
}

// flush sends the batch as one message.
func (p *pipeline) flush() {
	client, roundTrip := p.node.client, p.pulse.roundTrip()
	transfer := transferMillis(int64(p.batch.bytes), client.requestBytes.Load(), int64(client.ring.Load().members))
	for _, a := range p.batch.attempts {
		if !p.add(a, roundTrip, transfer) {
			p.settle(a, false)
			signal(p.sendDue)
		}
	}
	if p.batch.count > 0 {
		// An error ends the stream, and the receiving goroutine learns its cause.
		_ = p.stream.SendMsg(p.batch.message())
	}
	// SendMsg has encoded the message, and the channel has no stats handler that could read it later.
	p.batch.reset()
}

// settle takes an attempt out of the limit, after its answer or because it is not sent.
func (p *pipeline) settle(a *attempt, succeeded bool) {
	if a.number != 0 {
		p.limitMu.Lock()
		defer p.limitMu.Unlock()
		p.limit.answered(a.number, keyCount(a.request), a.size, succeeded)
	}
}

// settleCall is like settle, for the end of a unary call. No message on the stream announces that.
func (p *pipeline) settleCall(a *attempt, succeeded bool) {
	p.limitMu.Lock()
	p.limit.advance(p.node.client.now(), p.pulse.roundTrip())
	p.limitMu.Unlock()
	p.settle(a, succeeded)
	if p.full.Load() {
		signal(p.sendDue)
	}
}

// askForRoom pings the node of a full stream, since a pong tells whether the calls that count are a backlog.
func (p *pipeline) askForRoom() {
	p.pulse.pingForRoom(p.node.client.now())
	p.mu.Lock()
	defer p.mu.Unlock()
	p.startWatchdog()
}

// ping sends an empty message, which the node answers at once.
func (p *pipeline) ping() {
	p.mu.Lock()
	p.askedAt = p.node.client.moment()
	p.startWatchdog()
	p.mu.Unlock()
	p.limitMu.Lock()
	p.limit.pinged()
	p.limitMu.Unlock()
	// An error ends the stream, and the receiving goroutine learns its cause.
	_ = p.stream.SendMsg(&kvpb.PipelineRequest{})
}

// invoke starts a unary call, and does not wait for it.
func (p *pipeline) invoke(id uint64, a *attempt, method string, request, response proto.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expectAnswer()
	if method == scanMethod || method == changesMethod {
		// Such a page takes long at a healthy node too, and a watch of a quiet bucket would ping for ever.
		a.waitsFrom = p.node.client.now() + min(patience, time.Until(a.deadline)/2)
	}
	p.invoked[id] = a
	p.unaryCalls.Go(func() {
		ctx, cancel := context.WithDeadline(p.ctx, a.deadline)
		defer cancel()
		if method == changesMethod {
			// The attempt may have been abandoned before it could be cancelled.
			if a.cancelCall.Store(&cancel); a.isAbandoned() {
				cancel()
			}
		}
		err := p.channel.Invoke(ctx, method, request, response)
		p.settleCall(a, err == nil)

		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.invoked, id)
		if err == nil {
			p.pulse.hear(false, p.outstanding() > 0, p.node.client.now())
			a.finish(p.boot, response, nil)
			return
		}
		if p.outstanding() == 0 {
			// No late answer can come, so the time from now on is no silence.
			p.pulse.forgive()
		}
		a.finish(p.boot, nil, unaryError(p.node.address, err))
	})
}

func (p *pipeline) receive(streamCtx context.Context) {
	defer close(p.ended)
	for {
		var message kvpb.PipelineResponse
		if err := p.stream.RecvMsg(&message); err != nil {
			p.err = cmp.Or(context.Cause(streamCtx), err)
			p.cancel(nil)
			return
		}
		p.deliver(&message)
	}
}

// deliver hands the outcomes in a message to their callers.
func (p *pipeline) deliver(message *kvpb.PipelineResponse) {
	client := p.node.client
	share := uint32(fullShare)
	if message.Share != nil {
		share = min(share, message.GetShare())
	}
	p.pulse.share.Store(int32(share))
	if max(message.GetEpoch(), message.GetGreeting().GetEpoch()) > client.ring.Load().epoch {
		client.refreshRing(p.node)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastMessage = time.Now()
	p.timeMillis, p.leadMillis, p.toldAt = message.GetTimeMillis(), message.GetLeadMillis(), p.lastMessage
	if now := client.momentOf(p.lastMessage); p.isProof(message, now) {
		p.pulse.prove(now)
	}
	p.advanceLimit(message)
	for _, answer := range message.GetOutcomes() {
		a, ok := p.unanswered[answer.GetId()]
		if !ok {
			continue
		}
		delete(p.unanswered, answer.GetId())
		p.settle(a, answer.GetError() == nil)
		switch result := answer.GetOutcome().(type) {
		case *kvpb.PipelineResponse_Outcome_Get:
			a.finish(p.boot, result.Get, nil)
		case *kvpb.PipelineResponse_Outcome_Put:
			a.finish(p.boot, result.Put, nil)
		case *kvpb.PipelineResponse_Outcome_Delete:
			a.finish(p.boot, result.Delete, nil)
		case *kvpb.PipelineResponse_Outcome_Increment:
			a.finish(p.boot, result.Increment, nil)
		case *kvpb.PipelineResponse_Outcome_UpdateSet:
			a.finish(p.boot, result.UpdateSet, nil)
		case *kvpb.PipelineResponse_Outcome_TransactWrite:
			a.finish(p.boot, result.TransactWrite, nil)
		case *kvpb.PipelineResponse_Outcome_TransactGet:
			a.finish(p.boot, result.TransactGet, nil)
		case *kvpb.PipelineResponse_Outcome_Query:
			a.finish(p.boot, result.Query, nil)
		case *kvpb.PipelineResponse_Outcome_QueryIndex:
			a.finish(p.boot, result.QueryIndex, nil)
		default:
			a.finish(p.boot, nil, statusError(p.node.address, answer.GetError(), ReasonUnknown))
		}
	}
	p.pulse.hear(message.GetPong(), p.outstanding() > 0, p.lastMessage.Sub(client.created))
	if p.full.Load() {
		signal(p.sendDue)
	}
}

// advanceLimit prepares the limit for the outcomes of a message, and applies what a pong says about the backlog.
func (p *pipeline) advanceLimit(message *kvpb.PipelineResponse) {
	p.limitMu.Lock()
	defer p.limitMu.Unlock()
	p.limit.advance(p.node.client.now(), p.pulse.roundTrip())
	if !message.GetPong() {
		return
	}
	p.pulse.noteBacklog(message.GetBacklog())
	if !message.GetBacklog() {
		p.limit.release()
	}
}

// isProof reports whether a message shows that the stream works now. The caller holds the lock.
func (p *pipeline) isProof(message *kvpb.PipelineResponse, now moment) bool {
	for _, answer := range message.GetOutcomes() {
		if a := p.unanswered[answer.GetId()]; a != nil && !a.isAbandoned() {
			return true
		}
	}
	return (message.GetPong() || message.GetGreeting() != nil) && now.since(p.askedAt) <= slowestProof
}

// retire lets the node end the stream once it has answered all that was sent.
func (p *pipeline) retire() {
	p.pulse.stopPings()
	p.full.Store(false)
	// CloseSend reports no errors; the receiving goroutine gets them.
	_ = p.stream.CloseSend()
	go p.failUnanswered()
}

// drain waits until the node has answered all that was sent, or until the stream has stalled.
func (p *pipeline) drain() {
	p.full.Store(false)
	// CloseSend reports no errors; the receiving goroutine gets them.
	_ = p.stream.CloseSend()
	// A frozen node never ends the stream, and the watchdog ends it only if an attempt is unanswered.
	for limit := p.node.client.streamTimeouts.overdue; !isClosed(p.ended); {
		select {
		case <-p.ended:
		case <-time.After(limit):
			p.mu.Lock()
			if len(p.unanswered) == 0 {
				p.cancel(nil)
			}
			p.mu.Unlock()
		}
	}
	if len(p.unanswered) == 0 {
		p.unaryCalls.Wait()
	}
}

// failUnanswered waits for the end of the stream, and fails the attempts that got no outcome. No
// attempt may be added once it has been called.
func (p *pipeline) failUnanswered() {
	<-p.ended
	err := grpcError(p.node.address, p.err, ReasonConnectionLost)
	// A draining node answers all that it has begun. After any other end, a write may have been applied.
	if !err.hasReason(ReasonNodeDraining) {
		err = newError(ReasonConnectionLost, "the connection ended before the answer: %s", err.Message)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watchdog.Stop()
	for _, a := range p.unanswered {
		a.finish(p.boot, nil, err)
	}
	clear(p.unanswered)
}
