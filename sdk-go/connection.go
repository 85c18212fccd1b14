package quorate

import (
	"context"
	"runtime"
	"strings"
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

// connection moves attempts from a node's queue to its pipeline. It belongs to one goroutine.
type connection struct {
	node  *node
	queue <-chan *attempt
	// channel is never reused after a failure, so gRPC's backoff cannot delay the next connection.
	channel *grpc.ClientConn
	// pipeline is nil until the node has greeted.
	pipeline *pipeline
}

// serve connects, and sends attempts until the stream ends. It returns the cause of that end.
func (c *connection) serve() (err error) {
	client := c.node.client
	ctx, cancel := context.WithCancel(client.lifetime)
	defer cancel()
	if c.channel, err = c.dial(); err != nil {
		return err
	}
	defer c.channel.Close()
	if c.pipeline, err = openPipeline(ctx, c.node, c.channel, strings.TrimSpace(client.config.Token)); err != nil {
		return err
	}

	for {
		select {
		case a := <-c.queue:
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

func (c *connection) dial() (*grpc.ClientConn, error) {
	security := insecure.NewCredentials()
	if config := c.node.client.config.TLS; config != nil {
		security = credentials.NewTLS(config)
	}
	return grpc.NewClient("dns:///"+c.node.address,
		grpc.WithTransportCredentials(security),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveInterval, Timeout: keepaliveTimeout}),
		grpc.WithNoProxy(),
		grpc.WithDisableServiceConfig(),
	)
}
