package main

import (
	"context"
	"errors"
	"log"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	replyTimeout = 3 * time.Second
	// For so long after a broken connection, clients prefer the other gateways. Otherwise all would soon wait for one that is paused.
	avoidance = 2 * time.Second
)

var (
	setIfEqual    = redis.NewScript(`if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return 0`)
	deleteIfEqual = redis.NewScript(`if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`)
)

type gateway struct {
	*redis.Client
	broke time.Time
}

// gateways are reached through go-redis, the first in RESP2 and the second in RESP3. It repeats nothing, since a command that is sent twice
// may take effect twice, in Redis too.
type gateways struct {
	mutex sync.Mutex
	all   []*gateway
}

func newGateways() *gateways {
	redis.SetLogger(silence{})
	return &gateways{}
}

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}

// use expects that later lists only add to the first.
func (g *gateways) use(urls []string) error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, url := range urls[len(g.all):] {
		options, err := redis.ParseURL(url)
		if err != nil {
			return err
		}
		options.Protocol, options.MaxRetries, options.DialerRetries = 2+len(g.all)%2, -1, 1
		options.ReadTimeout, options.PoolSize = replyTimeout, keysAtOnce*clientsPerKey
		g.all = append(g.all, &gateway{Client: redis.NewClient(options)})
	}
	return nil
}

func (g *gateways) each() (single []store) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, one := range g.all {
		single = append(single, &gateways{all: []*gateway{{Client: one.Client}}})
	}
	return single
}

func (g *gateways) choose(c *client) *gateway {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, i := range c.random.Perm(len(g.all)) {
		if time.Since(g.all[i].broke) > avoidance {
			return g.all[i]
		}
	}
	return nil
}

func (g *gateways) perform(c *client, in request) response {
	chosen := g.choose(c)
	if chosen == nil {
		time.Sleep(avoidance / 100)
		return response{outcome: noEffect}
	}
	out, err := send(chosen.Client, c.key, in, c.random.IntN(2) == 0)
	if err == nil {
		switch {
		case in.kind == get || in.kind == increment:
			c.seen = out.value
		case out.outcome == done:
			c.seen = in.value
		}
		return out
	}
	if _, isReply := errors.AsType[redis.Error](err); !isReply {
		g.mutex.Lock()
		chosen.broke = time.Now()
		g.mutex.Unlock()
	}
	if result := outcomeOfReply(err); in.kind != get {
		return response{outcome: result}
	}
	return response{outcome: noEffect}
}

// send has a plain form of each request, and another with an option or a transaction.
func send(to *redis.Client, key string, in request, plain bool) (response, error) {
	ctx := context.Background()
	switch {
	case in.kind == get:
		return valueOf(to.Get(ctx, key), false)
	case in.kind == increment && plain:
		sum, err := to.IncrBy(ctx, key, in.value).Result()
		return response{outcome: done, value: sum}, err
	case in.kind == increment:
		transaction := to.TxPipeline()
		sum := transaction.IncrBy(ctx, key, in.value)
		transaction.Expire(ctx, key, 24*time.Hour)
		_, err := transaction.Exec(ctx)
		return response{outcome: done, value: sum.Val()}, err
	case in.conditional && in.expected == 0:
		return condition(to.SetNX(ctx, key, in.value, 24*time.Hour).Result())
	case in.conditional && in.kind == put:
		return condition(setIfEqual.Run(ctx, to, []string{key}, in.expected, in.value).Bool())
	case in.conditional:
		return condition(deleteIfEqual.Run(ctx, to, []string{key}, in.expected).Bool())
	case in.kind == put && plain:
		return response{outcome: done}, to.Set(ctx, key, in.value, 0).Err()
	case in.kind == put:
		return valueOf(to.SetArgs(ctx, key, in.value, redis.SetArgs{Get: true}), true)
	case plain:
		return response{outcome: done}, to.Del(ctx, key).Err()
	default:
		return valueOf(to.GetDel(ctx, key), true)
	}
}

func valueOf(reply interface{ Result() (string, error) }, fetched bool) (response, error) {
	text, err := reply.Result()
	if errors.Is(err, redis.Nil) {
		return response{outcome: done, fetched: fetched}, nil
	}
	if err != nil {
		return response{}, err
	}
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		log.Fatalf("a read gave a value that no client has written: %v", err)
	}
	return response{outcome: done, value: value, fetched: fetched}, nil
}

func condition(held bool, err error) (response, error) {
	if held {
		return response{outcome: done}, err
	}
	return response{outcome: refused}, err
}

// outcomeOfReply trusts TRYAGAIN to mean that nothing was written, so the check covers that promise too.
func outcomeOfReply(err error) outcome {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return noEffect
	}
	reply, isReply := errors.AsType[redis.Error](err)
	switch {
	case !isReply || strings.HasPrefix(reply.Error(), "ERR outcome unknown"):
		return unknown
	case !strings.HasPrefix(reply.Error(), "TRYAGAIN"):
		log.Fatalf("a valid command has failed: %v", err)
	}
	return noEffect
}
