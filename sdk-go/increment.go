package quorate

import (
	"context"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Increment adds to the number of a key in a counter or linearizable bucket, and returns the new
// number. The amount may be negative. An absent key counts as 0, and [Options.TTL] applies only then.
// The result is unique only in a linearizable bucket.
func (b Bucket[T]) Increment(ctx context.Context, key string, amount int64) (int64, error) {
	options, err := b.changeOptions(key)
	if err != nil {
		return 0, err
	}
	// Increments commute and carry no context, so they need no lane.
	request := &kvpb.IncrementRequest{Bucket: b.name, Key: []byte(key), Amount: amount, Options: options}
	increment := b.newCall(key, request, retryTerms{})
	response, err := run[*kvpb.IncrementResponse](ctx, &increment)
	return response.GetValue(), err
}
