// Package quorate is the client of Quorate, a replicated key-value store. Make one [Client] for a program, and a [Bucket] for each type of value.
package quorate

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"strings"
	"sync/atomic"
	"time"
)

// Version is that of this module.
const Version = "0.1.0"

// Config has the settings of a client. All but Seeds are optional.
type Config struct {
	Seeds      []string      // host:port of some nodes; the client learns the others
	TLS        *tls.Config   // with the cluster's authority in RootCAs
	Token      string        // from "kvctl user add"
	Timeout    time.Duration // of a call with its retries, if its context has no deadline; 5 s by default
	Datacenter string        // calls prefer the nodes there
	Writer     string        // this client's name in counters, unique among running clients; random by default
}

// Client keeps one stream to each node that it uses. It is safe for concurrent use.
type Client struct {
	// Counters says how often the client has reached its bounds.
	Counters struct{ Retries, RetriesRefused, QueueFull, ContextsForgotten atomic.Int64 }

	config   Config
	ctx      context.Context
	close    context.CancelFunc
	ring     atomic.Pointer[ring]
	fetching atomic.Bool
	spent    atomic.Int64 // tenths of a retry
	lanes    lanes
}

// New makes a client, which connects at its first call.
func New(config Config) *Client {
	config.Timeout, config.Writer = cmp.Or(config.Timeout, 5*time.Second), cmp.Or(config.Writer, rand.Text()[:13])
	config.Seeds = strings.Fields(strings.ReplaceAll(strings.Join(config.Seeds, " "), ",", " "))
	c := &Client{config: config, lanes: lanes{last: map[laneKey]chan struct{}{}, contexts: map[laneKey][]byte{}}}
	c.ctx, c.close = context.WithCancel(context.Background())
	c.ring.Store(newRing(c, nil, nil))
	return c
}

// Close ends all calls, with the reason CLIENT_CLOSED, and all connections.
func (c *Client) Close() { c.close() }

// refresh fetches the ring in the background, at most four times a second: it changes more often while slots move.
func (c *Client) refresh(from *node) {
	if known := c.ring.Load(); known.epoch > 0 && !c.fetching.Swap(true) {
		go func() {
			_ = c.fetch(c.ctx, known, from) // the next message of a node, or the next failure, tries again
			time.AfterFunc(250*time.Millisecond, func() { c.fetching.Store(false) })
		}()
	}
}

// fetch replaces the known ring, unless another goroutine has done so. The node, if any, has announced a newer one.
func (c *Client) fetch(ctx context.Context, known *ring, from *node) error {
	return c.inLane(ctx, laneKey{}, func(ctx context.Context, _ []byte) ([]byte, error) {
		if c.ring.Load() != known {
			return nil, nil
		}
		answer, err := (&call{client: c, kind: opTopology, first: from}).run(ctx, message{})
		if topology := answer.fields()[1].data; err == nil && topology.fields()[2].number >= known.epoch {
			c.ring.Store(newRing(c, topology, known.nodes))
		}
		return nil, err
	})
}

func (c *Client) deadline(ctx context.Context) time.Time {
	if deadline, has := ctx.Deadline(); has {
		return deadline
	}
	return time.Now().Add(c.config.Timeout)
}

// wait returns nil if done comes before the end of the call and of the client.
func wait[T any](ctx context.Context, c *Client, done <-chan T) *Error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	case <-c.ctx.Done():
	}
	return c.ended(ctx)
}

// ended says why a call cannot go on; nil if it can.
func (c *Client) ended(ctx context.Context) *Error {
	switch err := ctx.Err(); {
	case c.ctx.Err() != nil:
		return newError("CLIENT_CLOSED", "the client is closed")
	case err == context.DeadlineExceeded:
		return newError("DEADLINE", "no answer in time")
	case err != nil:
		return newError("INTERRUPTED", "the call was cancelled")
	}
	return nil
}
