package quorate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"quorate.dev/sdk-go/internal/kvpb"
)

// These are the types of buckets, as kvctl and errors name them.
const (
	typeSiblings     = "siblings"
	typeLatest       = "latest"
	typeLinearizable = "linearizable"
	typeCounter      = "counter"
	typeSet          = "set"
	// typeUnknown stands for every type of a later release.
	typeUnknown = "unknown"
)

// typeOf returns an empty string if this ring does not know the bucket yet.
func (r *ring) typeOf(bucketName string) string {
	bucket, ok := r.buckets[bucketName]
	if !ok {
		return ""
	}
	switch bucket.GetType() {
	case kvpb.BucketType_BUCKET_TYPE_UNSPECIFIED, kvpb.BucketType_BUCKET_TYPE_SIBLINGS:
		return typeSiblings
	case kvpb.BucketType_BUCKET_TYPE_LATEST:
		return typeLatest
	case kvpb.BucketType_BUCKET_TYPE_LINEARIZABLE:
		return typeLinearizable
	case kvpb.BucketType_BUCKET_TYPE_COUNTER:
		return typeCounter
	case kvpb.BucketType_BUCKET_TYPE_SET:
		return typeSet
	}
	return typeUnknown
}

// demand names a call that the client composes of gets and puts, and the types that can serve it.
// Nodes cannot refuse such a call as a whole.
type demand struct {
	call  string
	types []string
	// instead names the calls that serve the same purpose in other types.
	instead map[string]string
}

var (
	updateDemand = demand{"an update", []string{typeLinearizable, typeSiblings},
		map[string]string{typeLatest: "Put", typeCounter: "Increment", typeSet: "Add and Remove"}}
	membersDemand = demand{"listing members", []string{typeSet}, nil}
	txDemand      = demand{"a transaction", []string{typeLinearizable}, nil}
	leaseDemand   = demand{"a lease", []string{typeLinearizable}, nil}
)

// checkType returns the type of the bucket that a read has been answered from, if it meets the demand.
func (b Bucket[T]) checkType(ctx context.Context, seen Versioned[T], d demand) (string, error) {
	if !slices.Contains(d.types, b.client.ring.Load().typeOf(b.name)) {
		// The bucket may be newer than the client's ring. The node that has answered knows it.
		if err := b.client.fetchRing(ctx, nil, seen.answeredBy); err != nil {
			return "", err
		}
	}
	actual := cmp.Or(b.client.ring.Load().typeOf(b.name), typeSiblings)
	if slices.Contains(d.types, actual) {
		return actual, nil
	}
	fitting := strings.Join(d.types, " or ")
	instead := d.instead[actual]
	if instead != "" {
		instead += " here, or "
	}
	err := newError(ReasonWrongBucketType, "bucket %s has the type %s, which cannot serve %s; "+
		"nothing was written; use %sa bucket of the type %s", b.name, actual, d.call, instead, fitting)
	err.Key = seen.Key
	err.Details = map[string]string{"bucket": b.name, "type": actual, "call": d.call, "fitting_type": fitting}
	return "", err
}

// checkEmptyContext allows an empty context only in a linearizable bucket, where it means IfAbsent.
func (b Bucket[T]) checkEmptyContext(ctx context.Context, key string) error {
	if b.client.ring.Load().typeOf(b.name) != typeLinearizable {
		if err := b.client.fetchRing(ctx, nil, nil); err != nil {
			return err
		}
	}
	if b.client.ring.Load().typeOf(b.name) != typeLinearizable {
		return invalidRequest(key, "the context is empty, but a read never returns an empty one; "+
			"nothing was written; omit it to replace whatever the key holds")
	}
	return nil
}
