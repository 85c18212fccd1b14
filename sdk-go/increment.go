package quorate

import (
	"context"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

// IncrementResult is the new number of a key, with its expiry.
type IncrementResult struct {
	Value int64
	// ExpiresAt is zero if the number does not expire.
	ExpiresAt time.Time
	// ExpiresIn is the life that an expiring number had left by the node's clock, which suits a Retry-After
	// header. It is never negative.
	ExpiresIn time.Duration
}

// Increment adds to the number of a key in a counter or linearizable bucket, and returns the new
// number. The amount may be negative. An absent key counts as 0, and [Options.TTL] applies only then,
// unless [Options.EnsureTTL] is set. The result is unique only in a linearizable bucket.
func (b Bucket[T]) Increment(ctx context.Context, key string, amount int64) (int64, error) {
	response, err := b.increment(ctx, key, amount)
	return response.GetValue(), err
}

// IncrementWithResult is like [Bucket.Increment], and also returns the key's expiry.
func (b Bucket[T]) IncrementWithResult(ctx context.Context, key string, amount int64) (IncrementResult, error) {
	response, err := b.increment(ctx, key, amount)
	result := IncrementResult{Value: response.GetValue()}
	if response.GetExpireTime() != nil {
		result.ExpiresAt = response.GetExpireTime().AsTime()
		result.ExpiresIn = max(0, result.ExpiresAt.Sub(response.GetTime().AsTime()))
	}
	return result, err
}

func (b Bucket[T]) increment(ctx context.Context, key string, amount int64) (*kvpb.IncrementResponse, error) {
	options, err := b.changeOptions(key)
	if err != nil {
		return nil, err
	}
	// Increments commute and carry no context, so they need no lane.
	increment := b.newCall(key, &kvpb.IncrementRequest{
		Bucket: b.name, Key: []byte(key), Amount: amount, Options: options, EnsureExpiry: b.options.EnsureTTL,
	}, retryTerms{})
	return run[*kvpb.IncrementResponse](ctx, &increment)
}
