package quorate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	renewalsPerTTL = 3
	// maxLeaseTimer is the longest time without a look at the clocks, since timers stand still while the
	// machine is suspended.
	maxLeaseTimer = time.Second

	keyLost = "its key was deleted or has another holder"
)

// With [errors.Is], these tell two errors apart that both have [ReasonPreconditionFailed].
var (
	// ErrLeaseHeld means that a lease has another holder. The entry "holder" of [Error.Details] has its name.
	ErrLeaseHeld = errors.New("quorate: the lease has another holder")
	// ErrLeaseLost means that a lease has ended without being released, and may have another holder.
	ErrLeaseLost = errors.New("quorate: the lease was lost")
)

// Lease is the exclusive right to a key. The client renews it in the background until it is released.
// It is lost when its time has passed since the last successful renewal was sent, and time in which the
// machine is suspended counts. It is safe for concurrent use.
type Lease struct {
	claim    *claim
	lifetime context.Context
	end      context.CancelCauseFunc

	mu sync.Mutex
	// renewedAt is when the last successful put left. No node can have started the lease's time before that.
	renewedAt      moment
	renewalFailure error
	// ending is nil while the lease is held.
	ending    error
	callbacks []func(error)
}

func beginLease(c *claim) *Lease {
	l := &Lease{claim: c, renewedAt: c.takenAt}
	l.lifetime, l.end = context.WithCancelCause(c.bucket.client.lifetime)
	go l.keep()
	go l.watchTheTime()
	return l
}

// Fence returns a number that is higher for each later holder. Pass it to the resource that the lease
// protects, which must refuse lower ones.
func (l *Lease) Fence() uint64 {
	return l.claim.fence
}

// Context returns a context that ends when the lease is lost or released, or the client is closed.
func (l *Lease) Context() context.Context {
	return l.lifetime
}

// WorkContext returns a child of ctx that also ends with [Lease.Context]. If the loss of the lease has ended
// it, [context.Cause] matches [ErrLeaseLost]. Its end does not release the lease, since the work may need
// time to stop.
func (l *Lease) WorkContext(ctx context.Context) (context.Context, context.CancelFunc) {
	work, cancel := context.WithCancelCause(ctx)
	follow := func() { cancel(l.check()) }
	if !l.Held() {
		follow()
	}
	stop := context.AfterFunc(l.lifetime, follow)
	return work, func() {
		stop()
		cancel(nil)
	}
}

// Held reports whether the lease has been neither released nor lost. Once it is false, it stays so.
func (l *Lease) Held() bool {
	return l.check() == nil
}

// OnLost calls the function once, in a goroutine of its own, if the lease is lost or has been lost already.
// A release is no loss, but closing the client without one is.
func (l *Lease) OnLost(callback func(error)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.checkLocked(); err == nil {
		l.callbacks = append(l.callbacks, callback)
	} else if errors.Is(err, ErrLeaseLost) {
		go callback(err)
	}
}

// Renew starts the lease's time anew now. It fails with [ErrLeaseLost] if the lease is lost, and with
// [ReasonPreconditionFailed] if it is released.
func (l *Lease) Renew(ctx context.Context) error {
	if err := l.check(); err != nil {
		return err
	}
	work, cancel := l.WorkContext(ctx)
	defer cancel()
	sentAt := l.claim.now()
	own, err := l.claim.extend(work)

	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.checkLocked() != nil:
	case err != nil:
		l.renewalFailure = err
		return err
	case own:
		l.renewedAt, l.renewalFailure = sentAt, nil
	default:
		l.lose(keyLost)
	}
	return l.ending
}

// Release frees the key, unless another holder has it by now. It does so even if the context has ended, and
// may take [Config.Timeout] for that. After a failure, which it also logs, the client keeps trying until the
// lease expires.
func (l *Lease) Release(ctx context.Context) error {
	l.mu.Lock()
	wasHeld := l.checkLocked() == nil
	if wasHeld {
		l.ending = keyError(l.claim.key, ReasonPreconditionFailed, fmt.Errorf("%v was released; take a new lease", l.claim))
		l.end(l.ending)
	}
	l.mu.Unlock()

	client := l.claim.bucket.client
	timeout := max(time.Until(client.deadline(ctx)), client.config.Timeout)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	err := l.claim.withdraw(ctx)
	if wasHeld && err != nil {
		slog.Warn(fmt.Sprintf("quorate: %v was not released, and ends with its TTL at the latest", l.claim), "error", err)
	} else if wasHeld && !l.claim.mayHaveDeleted.Load() {
		slog.Warn(fmt.Sprintf("quorate: %v was lost before its release: its key was deleted or has another holder", l.claim))
	}
	return err
}

func (l *Lease) keep() {
	client := l.claim.bucket.client
	for pause := time.Duration(0); client.sleep(l.lifetime, pause); {
		pause = min(l.claim.ttl/renewalsPerTTL-l.age(), maxLeaseTimer)
		// A failed renewal is tried again for as long as the lease lasts.
		if pause <= 0 && l.Renew(context.Background()) != nil {
			pause = maxLeasePoll
		}
	}
}

func (l *Lease) watchTheTime() {
	for l.Held() {
		l.claim.bucket.client.sleep(l.lifetime, min(l.claim.ttl-l.age(), maxLeaseTimer))
	}
}

func (l *Lease) age() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.claim.now().since(l.renewedAt)
}

// check returns why the lease has ended, or nil. It reports the loss if the time has run out.
func (l *Lease) check() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.checkLocked()
}

func (l *Lease) checkLocked() error {
	c, now := l.claim, l.claim.now()
	client := c.bucket.client
	switch {
	case l.ending != nil:
	case client.lifetime.Err() != nil:
		l.lose("its client was closed")
	case now.since(l.renewedAt) >= c.ttl:
		cause := fmt.Sprintf("it was not renewed within its %v", c.ttl)
		if l.renewalFailure != nil {
			cause += fmt.Sprintf(" (%v)", l.renewalFailure)
		}
		l.lose(cause)
		// An unanswered renewal may have extended the value. Deleting it sooner than it would otherwise have
		// expired would shorten the time in which the program stops its work.
		delay := c.bucket.options.TTL - (now.monotonic - l.renewedAt.monotonic)
		go func() {
			if client.sleep(client.lifetime, delay) {
				_ = c.withdraw(client.lifetime) // After a failure, it goes on in the background.
			}
		}()
	}
	return l.ending
}

// loseKey ends the lease after a transaction has found that its key no longer holds its value.
func (l *Lease) loseKey() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.checkLocked() == nil {
		l.lose(keyLost)
	}
}

// lose ends the lease. The caller holds the lock.
func (l *Lease) lose(cause string) {
	err := newError(ReasonPreconditionFailed,
		"%v was lost: %s; stop the work that it protects, and take a new lease", l.claim, cause)
	err.Key, err.Details = l.claim.key, map[string]string{"lease": "lost"}
	l.ending = err
	l.end(err)
	slog.Warn("quorate: " + err.Message)
	for _, callback := range l.callbacks {
		go callback(err)
	}
}
