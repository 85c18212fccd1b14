package quorate

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxLeaseTries = 3
	// skewMargin is how much longer nodes keep the value of a lease than its holder relies on it, because
	// their clocks differ.
	skewMargin = time.Second
	// latePut is the longest time for which a node works on a request.
	latePut = 30 * time.Second

	firstWithdrawalPause = 250 * time.Millisecond
	maxWithdrawalPause   = 4 * time.Second
)

// claim makes the requests of one would-be holder for the key of a lease.
type claim struct {
	// bucket has the time for which nodes keep the value as its only option.
	bucket Bucket[[]byte]
	key    string
	ttl    time.Duration
	// value is a random word, so that a read tells whether the key still belongs to this claim. A space and
	// the holder's name follow, if there is one.
	value []byte

	// These fields belong to the call that takes the lease, and afterwards the key's lane guards them.
	fence   uint64
	takenAt moment
	// stored is true if the key had the value at the last answer, and written is its context then.
	stored  bool
	written []byte
	// doubtSince is nil unless a put that has left then may still create the value, even after a release.
	doubtSince *moment

	mayHaveDeleted atomic.Bool
	retrying       sync.Mutex
}

func newClaim(client *Client, bucket, key string, ttl time.Duration, holder string) *claim {
	value := rand.Text()
	if holder != "" {
		value += " " + holder
	}
	options := Options{TTL: max(ttl, min(ttl+skewMargin, maxTTL))}
	handle := NewBucket(client, bucket, Bytes()).With(options)
	handle.ofLease = true
	return &claim{bucket: handle, key: key, ttl: ttl, value: []byte(value)}
}

func holderIn[T any](seen Versioned[T]) string {
	if !seen.Found() {
		return ""
	}
	_, name, _ := bytes.Cut(seen.siblings[0].GetValue(), []byte(" "))
	return string(name)
}

// mayPass reports whether the same step may succeed later.
func mayPass(err error) bool {
	failure, failed := errors.AsType[*Error](err)
	return failed && (failure.Retryable || failure.hasReason(ReasonPreconditionFailed, ReasonOutcomeUnknown))
}

func (c *claim) String() string {
	return fmt.Sprintf("the lease %q in bucket %s", c.key, c.bucket.name)
}

func (c *claim) now() moment {
	return c.bucket.client.leaseClock()
}

func (c *claim) mayBeStored() bool {
	return c.stored || c.doubtSince != nil
}

// take may be called again after a failure, and then adopts the value that an earlier call has left.
func (c *claim) take(ctx context.Context) error {
	err := c.checkType(ctx)
	if err == nil && c.stored {
		_, err = c.ownVersion(ctx)
	}
	if err == nil && !c.stored {
		c.takenAt = *cmp.Or(c.doubtSince, new(c.now()))
		c.fence, err = c.create(ctx)
	}
	switch {
	case err != nil:
		return err
	case c.fence == 0:
		return keyError(c.key, ReasonWrongBucketType,
			errors.New("the bucket was replaced by one that is not linearizable; no lease is held"))
	case c.isHalfOver():
		return c.restart(context.WithoutCancel(ctx))
	}
	return nil
}

func (c *claim) isHalfOver() bool {
	return c.now().since(c.takenAt) > c.ttl/2
}

func (c *claim) checkType(ctx context.Context) error {
	b := c.bucket
	if b.client.ring.Load().typeOf(b.name) == typeLinearizable {
		return nil
	}
	seen, err := b.Read(ctx, c.key)
	if err == nil {
		_, err = b.checkType(ctx, seen, leaseDemand)
	}
	return err
}

// create stores the value and returns its version. A put with an unknown outcome may take effect at any
// time, so each later failure needs a read too.
func (c *claim) create(ctx context.Context) (uint64, error) {
	var unsettled error
	for try := 1; ; try++ {
		sentAt := c.now()
		response, err := c.write(ctx, mutation{key: c.key, value: c.value}, Options{IfAbsent: true})
		if outcomeUnknown(err) {
			c.doubtSince = cmp.Or(c.doubtSince, &sentAt)
		}
		if err == nil || c.doubtSince == nil {
			return versionOf(response), err
		}
		unsettled = cmp.Or(unsettled, err)
		version, readErr := c.ownVersion(context.WithoutCancel(ctx))
		switch {
		case version != 0:
			return version, nil
		case readErr != nil || ctx.Err() != nil:
			return 0, unsettled
		case !outcomeUnknown(err) || try == maxLeaseTries:
			return 0, err
		}
	}
}

// restart renews a lease that was granted late, and so may have another holder already.
func (c *claim) restart(ctx context.Context) error {
	ctx, cancel := context.WithDeadline(ctx, c.bucket.client.deadline(ctx))
	defer cancel()
	sentAt := c.now()
	own, cause := c.extend(ctx)
	if own {
		if c.takenAt = sentAt; !c.isHalfOver() {
			return nil
		}
	}
	err := newError(ReasonDeadline, "taking the lease used over half of its %v; choose a longer ttl", c.ttl)
	err.Key, err.OutcomeUnknown, err.cause = c.key, true, cause
	return err
}

// extend writes the value again. It returns false if the key no longer holds it.
func (c *claim) extend(ctx context.Context) (bool, error) {
	return c.replace(ctx, mutation{key: c.key, value: c.value})
}

// withdraw deletes the value, so that the next holder need not wait for its expiry. It returns the outcome
// of the first attempt. Further ones follow in the background, until the value has expired anyway.
func (c *claim) withdraw(ctx context.Context) error {
	began, inDoubt := time.Now(), c.doubtSince != nil
	needsRetry := func(err error) bool {
		if err == nil {
			return inDoubt && time.Since(began) < latePut
		}
		return mayPass(err) && time.Since(began) < c.bucket.options.TTL
	}
	deletion := mutation{key: c.key, deletes: true}
	_, first := c.replace(ctx, deletion)
	if needsRetry(first) && c.retrying.TryLock() {
		go func() {
			defer c.retrying.Unlock()
			client := c.bucket.client
			for pause := firstWithdrawalPause; client.sleep(client.lifetime, pause); pause = min(2*pause, maxWithdrawalPause) {
				if _, err := c.replace(client.lifetime, deletion); !needsRetry(err) {
					return
				}
			}
		}()
	}
	return first
}

// replace returns false if the key no longer holds the value.
func (c *claim) replace(ctx context.Context, m mutation) (bool, error) {
	_, leave, err := c.bucket.client.enterLane(ctx, bucketKey{c.bucket.name, c.key})
	if err != nil {
		return false, err
	}
	defer leave()
	if !c.stored && c.doubtSince != nil {
		_, err = c.ownVersion(ctx)
	}
	for try := 1; c.stored; try++ {
		if try > maxLeaseTries {
			return false, err
		}
		_, err = c.write(ctx, m, Options{IfCurrent: true})
		if m.deletes && (err == nil || outcomeUnknown(err)) {
			c.mayHaveDeleted.Store(true)
		}
		if !outcomeUnknown(err) && !refused(err, ReasonPreconditionFailed, ReasonContextInvalid) {
			return err == nil, err
		}
		// A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who
		// holds the lease.
		if version, err := c.ownVersion(ctx); version == 0 {
			return false, err
		}
	}
	return false, err
}

func (c *claim) write(ctx context.Context, m mutation, condition Options) (writeResponse, error) {
	b := c.bucket.With(condition)
	if condition.IfCurrent {
		m.context = c.written
	}
	response, err := b.send(ctx, b.writeRequest(m), retryTerms{persistent: true})
	if err == nil {
		c.stored, c.written = !m.deletes, response.GetContext()
	}
	return response, err
}

func (c *claim) read(ctx context.Context) (Versioned[[]byte], error) {
	return c.bucket.read(ctx, c.key, c.bucket.getRequest(c.key), retryTerms{persistent: true})
}

// ownVersion returns 0 unless the key holds this claim's value.
func (c *claim) ownVersion(ctx context.Context) (uint64, error) {
	seen, err := c.read(ctx)
	if err != nil {
		return 0, err
	}
	c.stored, c.written = seen.Found() && bytes.Equal(seen.siblings[0].GetValue(), c.value), seen.Context
	if !c.stored {
		return 0, nil
	}
	return seen.Version(), nil
}
