package quorate

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	mathrand "math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
)

// Version is the version of this module.
const Version = "1.5.0"

const (
	defaultTimeout = 5 * time.Second

	// randomWriterLength gives 65 random bits. The name is short because counters store it.
	randomWriterLength = 13
)

// Config holds the settings of a client. Only Seeds is required.
type Config struct {
	// Seeds lists some nodes as host:port. The client learns the other nodes from them.
	Seeds []string

	// TLS encrypts the connections. Its RootCAs must hold the cluster's CA. [LoadTLS] builds
	// it from files, also with a client certificate.
	TLS *tls.Config

	// Token identifies a user from "kvctl user add". It needs TLS, except on loopback addresses.
	// [Client.RotateToken] changes it while the client runs.
	Token string

	// Timeout limits a call with all its retries if its context has no deadline. The default is 5 s.
	Timeout time.Duration

	// Datacenter makes calls prefer the nodes of that datacenter.
	Datacenter string

	// Writer is this client's name in counters. No two running clients may share a name. The default
	// is a random one.
	//
	// Deprecated: Only the codec [Counter] uses it. [Bucket.Increment] needs no name.
	Writer string

	// Listener is told about each read and write, for metrics and tracing.
	Listener Listener
}

// Client is a connection to a cluster. It keeps one stream to each node that it uses, and is safe
// for concurrent use.
type Client struct {
	// Counters says how often the client has retried, and how often it has reached its bounds.
	Counters struct {
		// Retries counts the retries and hedges that the retry budget has allowed, and the FreeMoves.
		Retries atomic.Int64
		// FreeMoves counts the retries and hedges that have left a silent or lost connection without budget.
		FreeMoves atomic.Int64
		// WritesHeld counts how often a write or a free move has waited for the answer to a ping.
		WritesHeld atomic.Int64
		// Redials counts the connections that were opened beside one that was silent or led to an ailing node.
		Redials atomic.Int64
		// RetriesRefused counts the calls that failed because the retry budget was used up.
		RetriesRefused atomic.Int64
		// QueueFull counts the attempts that found too many others waiting for their node, or for a bucket's separator.
		QueueFull atomic.Int64
		// ContextsForgotten counts the contexts of earlier writes that made room for newer ones.
		ContextsForgotten atomic.Int64
		// TransactRepeats counts how often the function of [Client.Transact] has run again after a conflict.
		TransactRepeats atomic.Int64
		// TransactTimeouts counts the calls of [Client.Transact] to which conflicts have left no time for another run.
		TransactTimeouts atomic.Int64
	}

	config         Config
	streamTimeouts streamTimeouts
	leaseClock     func() moment
	// random returns a number from 0 up to 1.
	random      func() float64
	dialOptions []grpc.DialOption
	created     time.Time
	// lifetime ends when the client is closed.
	lifetime context.Context
	cancel   context.CancelFunc

	token      atomic.Pointer[string]
	ring       atomic.Pointer[ring]
	refreshing atomic.Bool
	// Fetches of the ring are numbered as they begin. lastFetched is the last one that brought a ring.
	fetchesBegun, lastFetched atomic.Int64
	budget                    retryBudget
	lanes                     lanes
	contexts                  contextCache
	// requestBytes is the size of the requests of all calls that have not ended, without the small ones.
	requestBytes atomic.Int64
	// downloadsUntil is the time until which large answers may have filled the line.
	downloadsUntil atomic.Int64
	// searches has an element for each call that waits for a bucket's separator.
	searches chan struct{}

	spareAttempts sync.Pool
}

// New creates a client. The client connects at its first call, so New succeeds while the cluster
// is down.
func New(config Config) *Client {
	config.Timeout = cmp.Or(config.Timeout, defaultTimeout)
	config.Writer = cmp.Or(config.Writer, rand.Text()[:randomWriterLength])
	config.Seeds = splitSeeds(config.Seeds)

	c := &Client{config: config, streamTimeouts: defaultStreamTimeouts, searches: make(chan struct{}, maxSearches)}
	c.leaseClock, c.random = c.moment, mathrand.Float64
	c.created, c.dialOptions = time.Now(), dialOptions()
	c.spareAttempts.New = func() any { return &attempt{done: make(chan struct{}, 1)} }
	c.lifetime, c.cancel = context.WithCancel(context.Background())
	c.token.Store(new(trimToken(config.Token)))
	c.ring.Store(newRing(c, nil, nil))
	return c
}

// splitSeeds accepts several addresses in one string, as an environment variable would hold them.
func splitSeeds(seeds []string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(seeds, " "), ",", " "))
}

// Close closes all connections. Calls under way and later calls fail with [ReasonClientClosed].
func (c *Client) Close() {
	c.cancel()
}

// now is a monotonic time that fits into an atomic number.
func (c *Client) now() time.Duration {
	return time.Since(c.created)
}

func (c *Client) deadline(ctx context.Context) time.Time {
	if deadline, ok := ctx.Deadline(); ok {
		return deadline
	}
	return time.Now().Add(c.config.Timeout)
}

// sleep waits for the delay. It returns false if the context or the client ends first.
func (c *Client) sleep(ctx context.Context, delay time.Duration) bool {
	select {
	case <-time.After(delay):
		return true
	case <-ctx.Done():
	case <-c.lifetime.Done():
	}
	return false
}

// interruption says why a call cannot go on. It returns nil if the call can.
func (c *Client) interruption(ctx context.Context) *Error {
	switch err := ctx.Err(); {
	case c.lifetime.Err() != nil:
		return newError(ReasonClientClosed, "the client is closed")
	case errors.Is(err, context.DeadlineExceeded):
		return newError(ReasonDeadline, "no answer in time")
	case err != nil:
		return newError(ReasonInterrupted, "the call was cancelled")
	}
	return nil
}
