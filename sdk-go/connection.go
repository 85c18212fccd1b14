package quorate

import (
	"context"
	"log/slog"
	"runtime"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

// A connection to a silent node is closed after the sum of these two times.
const (
	keepaliveInterval = 20 * time.Second
	keepaliveTimeout  = 5 * time.Second
)

// windowBytes is the flow-control window, at the size to which gRPC would let it grow. A fixed window
// saves the ping with which gRPC otherwise measures the bandwidth after nearly every response.
const windowBytes = 16 << 20

// tokenRetryInterval is how long a connection waits before it presents a refused token again.
const tokenRetryInterval = time.Second

// connection moves attempts from a node's queue to its pipeline. It belongs to one goroutine.
type connection struct {
	node  *node
	queue <-chan *attempt
	// channel is never reused after a failure, so gRPC's backoff cannot delay the next connection.
	channel *grpc.ClientConn
	// pipeline is nil until the node has greeted.
	pipeline *pipeline
	// token holds for all requests of the pipeline.
	token string

	refusedToken   string
	presentAgainAt time.Time
}

// serve connects, and sends attempts until the stream ends. It returns the cause of that end.
func (c *connection) serve() (err error) {
	ctx, cancel := context.WithCancel(c.node.client.lifetime)
	defer cancel()
	if c.channel, err = c.dial(); err != nil {
		return err
	}
	defer c.channel.Close()
	c.pipeline, err = openPipeline(ctx, c.node, c.channel, c.token, c.node.client.streamTimeouts.greeting)
	if err != nil {
		return err
	}

	for {
		select {
		case a := <-c.queue:
			c.presentNewToken(ctx)
			c.pipeline.add(a)
		case <-c.pipeline.ended:
			return c.pipeline.err
		}
		if len(c.queue) == 0 {
			// Callers that are ready to run get the chance to add their requests to this batch.
			runtime.Gosched()
		}
		if len(c.queue) == 0 {
			c.pipeline.flush()
		}
	}
}

// presentNewToken replaces the pipeline if the client's token has changed. The earlier pipeline stays
// open until the node has answered all its requests.
func (c *connection) presentNewToken(ctx context.Context) {
	token := c.node.client.currentToken()
	if token == c.token || (token == c.refusedToken && time.Now().Before(c.presentAgainAt)) {
		return
	}
	c.pipeline.flush()
	began := time.Now()
	next, err := openPipeline(ctx, c.node, c.channel, token, c.node.client.streamTimeouts.successorGreeting)
	if err != nil {
		if token != c.refusedToken && ctx.Err() == nil {
			slog.Warn("quorate: a node has not accepted the new token; its connection keeps the earlier one for now",
				"address", c.node.address, "error", err)
		}
		c.refusedToken = token
		// Calls wait during each try, so slow tries may take only a tenth of the time.
		c.presentAgainAt = time.Now().Add(max(tokenRetryInterval, 9*time.Since(began)))
		return
	}
	c.pipeline.retire()
	c.pipeline, c.token = next, token
	// The ring lists only the buckets in which the user has a right. Without them, calls cost a hop more.
	go c.node.client.fetchRing(ctx, nil, c.node)
}

func (c *connection) dial() (*grpc.ClientConn, error) {
	security := insecure.NewCredentials()
	if config := c.node.client.config.TLS; config != nil {
		security = credentials.NewTLS(config)
	}
	return grpc.NewClient("dns:///"+c.node.address,
		grpc.WithTransportCredentials(security),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveInterval, Timeout: keepaliveTimeout}),
		grpc.WithStaticStreamWindowSize(windowBytes),
		grpc.WithStaticConnWindowSize(windowBytes),
		grpc.WithNoProxy(),
		grpc.WithDisableServiceConfig(),
	)
}
