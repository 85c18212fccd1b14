package quorate

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	maxLeasePoll   = 250 * time.Millisecond
	maxHolderBytes = 256
	// leaseCleanUp is how long a failed call waits for the deletion of its value, in case the program exits
	// next, and for the name of the other holder.
	leaseCleanUp = time.Second
)

// Lease takes the exclusive right to a key in a linearizable bucket. It fails with [ErrLeaseHeld] if
// another holder has it. The lease expires ttl after its last renewal. The context limits only this call.
// Of the bucket's options, only [Options.Holder] applies.
//
// If the outcome of its write is unknown, Lease reads the key, and if half of ttl has passed, it renews
// the lease. Each can outlast the context by [Config.Timeout]. A call that fails deletes what it may
// have written.
func (b Bucket[T]) Lease(ctx context.Context, key string, ttl time.Duration) (*Lease, error) {
	return b.acquire(ctx, key, ttl, func(c *claim) error { return c.take(ctx) })
}

// AwaitLease is like [Bucket.Lease], but tries until it has the lease or the context ends. It completes
// the try that is under way then, because an abandoned one could occupy the key for ttl.
func (b Bucket[T]) AwaitLease(ctx context.Context, key string, ttl time.Duration) (*Lease, error) {
	if err := b.client.interruption(ctx); err != nil {
		err.Key, err.cause = key, ctx.Err()
		return nil, err
	}
	return b.acquire(ctx, key, ttl, func(c *claim) error {
		for {
			err := c.take(context.WithoutCancel(ctx))
			if !mayPass(err) {
				return err
			}
			if !b.client.sleep(ctx, rand.N(maxLeasePoll)) {
				failure, _ := errors.AsType[*Error](err)
				if b.client.lifetime.Err() != nil {
					failure = b.client.interruption(ctx)
				}
				failure.Key, failure.cause = key, ctx.Err()
				return failure
			}
		}
	})
}

// LeaseHolder returns the name that the holder of a lease gave in [Options.Holder], and whether the lease
// has a holder. One that has died is named until its lease expires.
func (b Bucket[T]) LeaseHolder(ctx context.Context, key string) (name string, held bool, err error) {
	seen, err := b.read(ctx, key, b.getRequest(key), retryTerms{})
	if err == nil {
		_, err = b.checkType(ctx, seen, leaseDemand)
	}
	if err != nil {
		return "", false, err
	}
	return holderIn(seen), seen.Found(), nil
}

func (b Bucket[T]) acquire(ctx context.Context, key string, ttl time.Duration, take func(*claim) error) (*Lease, error) {
	if ttl < time.Second {
		return nil, invalidRequest(key, "a lease lasts at least 1s, not %v; nothing was written", ttl)
	}
	if size := len(b.options.Holder); size > maxHolderBytes {
		return nil, invalidRequest(key, "Holder has %d bytes, more than %d; nothing was written", size, maxHolderBytes)
	}
	c := newClaim(b.client, b.name, key, ttl, b.options.Holder)
	err := take(c)
	if err == nil {
		return beginLease(c), nil
	}
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), leaseCleanUp)
		defer cancel()
	}
	if c.mayBeStored() {
		withdrawing, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaseCleanUp)
		defer cancel()
		_ = c.withdraw(withdrawing) // After a failure, it goes on in the background.
	}
	if refused(err, ReasonPreconditionFailed) {
		return nil, heldByAnother(ctx, c, errors.Unwrap(err))
	}
	return nil, err
}

func heldByAnother(ctx context.Context, c *claim, cause error) error {
	seen, _ := c.read(ctx) // Without an answer, the error names no holder.
	holder, named := holderIn(seen), ""
	if holder != "" {
		named = fmt.Sprintf(", %q", holder)
	}
	err := newError(ReasonPreconditionFailed, "%v has another holder%s; try again later, or wait longer for it", c, named)
	err.Key, err.cause, err.Details = c.key, cause, map[string]string{"lease": "held", "holder": holder}
	return err
}
