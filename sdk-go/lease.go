package quorate

import (
	"bytes"
	"cmp"
	"context"
	cryptorand "crypto/rand"
	"errors"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	maxLeaseTries  = 3
	renewalsPerTTL = 3
	maxLeasePoll   = 250 * time.Millisecond
)

// Lease is the exclusive right to a key. The client renews it in the background until it is released.
// It is lost when its time has passed since the last successful renewal was sent. It is safe for
// concurrent use.
type Lease struct {
	// bucket has the lease's time as its only option.
	bucket Bucket[[]byte]
	key    string
	// value is random, so that a read tells whether the key still belongs to this lease.
	value []byte
	fence uint64
	// written is the context of the value. The key's lane guards it.
	written []byte

	lifetime context.Context
	end      context.CancelFunc

	mu     sync.Mutex
	endsAt time.Time
	expiry *time.Timer
}

// Lease takes the exclusive right to a key in a linearizable bucket. It fails with
// [ReasonPreconditionFailed] if another holder has it. The lease expires ttl after its last renewal.
// The context limits only this call, and the bucket's options do not apply.
//
// If the outcome of its write is unknown, Lease reads the key, and if half of ttl has passed, it renews
// the lease. Each can outlast the context by [Config.Timeout].
func (b Bucket[T]) Lease(ctx context.Context, key string, ttl time.Duration) (*Lease, error) {
	if ttl < time.Second {
		return nil, invalidRequest(key, "a lease lasts at least 1s, not %v; nothing was written", ttl)
	}
	l := &Lease{
		bucket: NewBucket(b.client, b.name, Bytes()).With(Options{TTL: ttl}),
		key:    key,
		value:  []byte(cryptorand.Text()),
	}
	if err := l.checkType(ctx); err != nil {
		return nil, err
	}
	l.endsAt = l.now().Add(ttl)
	var err error
	if l.fence, err = l.create(ctx); err != nil {
		return nil, err
	}
	if l.fence == 0 {
		return nil, keyError(key, ReasonWrongBucketType,
			errors.New("the bucket was replaced by one that is not linearizable; no lease is held"))
	}
	if l.timeLeft() < ttl/2 {
		if err := l.restart(context.WithoutCancel(ctx)); err != nil {
			return nil, err
		}
	}
	l.lifetime, l.end = context.WithCancel(b.client.lifetime)
	l.expiry = time.AfterFunc(l.endsAt.Sub(l.now()), l.end)
	go l.keep()
	return l, nil
}

// AwaitLease is like [Bucket.Lease], but tries until it has the lease or the context ends. It completes
// the try that is under way then, because an abandoned one could occupy the key for ttl.
func (b Bucket[T]) AwaitLease(ctx context.Context, key string, ttl time.Duration) (*Lease, error) {
	if err := b.client.interruption(ctx); err != nil {
		err.Key, err.cause = key, ctx.Err()
		return nil, err
	}
	for {
		lease, err := b.Lease(context.WithoutCancel(ctx), key, ttl)
		failure, failed := errors.AsType[*Error](err)
		if !failed || !(failure.hasReason(ReasonPreconditionFailed) || failure.Retryable || failure.OutcomeUnknown) {
			return lease, err
		}
		if !b.client.sleep(ctx, rand.N(maxLeasePoll)) {
			failure.cause = ctx.Err()
			return nil, failure
		}
	}
}

// Fence returns a number that is higher for each later holder. Pass it to the resource that the lease
// protects, which must refuse lower ones.
func (l *Lease) Fence() uint64 {
	return l.fence
}

// Context returns a context that ends when the lease is lost or released, or the client is closed.
func (l *Lease) Context() context.Context {
	return l.lifetime
}

// Held reports whether the lease has been neither released nor lost. Once it is false, it stays so.
func (l *Lease) Held() bool {
	return l.lifetime.Err() == nil && l.timeLeft() > 0
}

// Renew starts the lease's time anew now. It fails with [ReasonPreconditionFailed] if the lease has ended.
func (l *Lease) Renew(ctx context.Context) error {
	if l.Held() {
		endsAt := l.now().Add(l.bucket.options.TTL)
		own, err := l.replace(ctx, mutation{key: l.key, value: l.value})
		if err != nil || own && l.extend(endsAt) {
			return err
		}
	}
	l.end()
	return keyError(l.key, ReasonPreconditionFailed, errors.New("the lease has ended; stop the work that it protects"))
}

// Release frees the key, unless another holder has it by now. If it fails, the lease expires by itself.
// The context must not be that of the lease, which ends first.
func (l *Lease) Release(ctx context.Context) error {
	l.end()
	_, err := l.replace(ctx, mutation{key: l.key, deletes: true})
	return err
}

func (l *Lease) checkType(ctx context.Context) error {
	b := l.bucket
	if b.client.ring.Load().typeOf(b.name) == typeLinearizable {
		return nil
	}
	seen, err := b.Read(ctx, l.key)
	if err == nil {
		_, err = b.checkType(ctx, seen, leaseDemand)
	}
	return err
}

// create stores the value and returns its version. A put with an unknown outcome may take effect at any
// time, so each later failure needs a read too.
func (l *Lease) create(ctx context.Context) (uint64, error) {
	var unsettled error
	for try := 1; ; try++ {
		response, err := l.write(ctx, mutation{key: l.key, value: l.value}, Options{IfAbsent: true})
		if err == nil || unsettled == nil && !outcomeUnknown(err) {
			return versionOf(response), err
		}
		unsettled = cmp.Or(unsettled, err)
		version, readErr := l.ownVersion(context.WithoutCancel(ctx))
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
func (l *Lease) restart(ctx context.Context) error {
	ctx, cancel := context.WithDeadline(ctx, l.bucket.client.deadline(ctx))
	defer cancel()
	ttl := l.bucket.options.TTL
	l.endsAt = l.now().Add(ttl)
	own, cause := l.replace(ctx, mutation{key: l.key, value: l.value})
	if own && l.timeLeft() >= ttl/2 {
		return nil
	}
	err := newError(ReasonDeadline, "taking the lease used over half of its %v; choose a longer ttl", ttl)
	err.Key, err.OutcomeUnknown, err.cause = l.key, true, cause
	return err
}

// replace writes the value again, or deletes it. It returns false if the key no longer holds it.
func (l *Lease) replace(ctx context.Context, m mutation) (bool, error) {
	_, leave, err := l.bucket.client.enterLane(ctx, bucketKey{l.bucket.name, l.key})
	if err != nil {
		return false, err
	}
	defer leave()
	for range maxLeaseTries {
		_, err = l.write(ctx, m, Options{IfCurrent: true})
		if !outcomeUnknown(err) && !refused(err, ReasonPreconditionFailed) {
			return err == nil, err
		}
		// A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who
		// holds the lease.
		if version, err := l.ownVersion(ctx); version == 0 {
			return false, err
		}
	}
	return false, err
}

func (l *Lease) write(ctx context.Context, m mutation, condition Options) (writeResponse, error) {
	b := l.bucket.With(condition)
	m.context = l.written
	response, err := b.send(ctx, b.writeRequest(m), retryTerms{persistent: true})
	if err == nil {
		l.written = response.GetContext()
	}
	return response, err
}

// ownVersion returns 0 unless the key holds this lease's value.
func (l *Lease) ownVersion(ctx context.Context) (uint64, error) {
	seen, err := l.bucket.read(ctx, l.key, l.bucket.getRequest(l.key), retryTerms{persistent: true})
	if !seen.Found() || !bytes.Equal(seen.siblings[0].GetValue(), l.value) {
		return 0, err
	}
	l.written = seen.Context
	return seen.Version(), nil
}

func (l *Lease) keep() {
	defer l.expiry.Stop()
	ttl := l.bucket.options.TTL
	for l.bucket.client.sleep(l.lifetime, max(l.timeLeft()-ttl+ttl/renewalsPerTTL, maxLeasePoll)) {
		// A failed renewal is tried again for as long as the lease lasts.
		_ = l.Renew(l.lifetime)
	}
}

func (l *Lease) now() time.Time {
	return l.bucket.client.leaseClock()
}

func (l *Lease) timeLeft() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.endsAt.Sub(l.now())
}

// extend returns false if the lease has ended before the answer to its renewal.
func (l *Lease) extend(endsAt time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lifetime.Err() != nil || l.endsAt.Sub(l.now()) <= 0 {
		return false
	}
	l.endsAt = endsAt
	return l.expiry.Reset(endsAt.Sub(l.now()))
}
