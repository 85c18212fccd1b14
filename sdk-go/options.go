package quorate

import (
	"bytes"
	"cmp"
	"time"
)

// Consistency says how many replicas take part; 0 leaves it to the bucket.
type Consistency uint64

// The levels of consistency. LocalQuorum needs [Config.Datacenter] if the cluster has several.
const One, Quorum, All, LocalQuorum Consistency = 1, 2, 3, 4

// Options apply to all calls of a bucket that [Bucket.With] has made. A field with its zero value is not set. Reads use only Consistency.
type Options struct {
	Consistency Consistency
	TTL         time.Duration // written values expire after it, rounded up to seconds
	Context     []byte        // of a read: Put and Delete replace exactly what that has seen
	IfAbsent    bool          // fail with PRECONDITION_FAILED if the key has a value; of concurrent puts, at most one succeeds
	IfCurrent   bool          // fail with PRECONDITION_FAILED if the key has a value that Context has not seen; no lock
	KeepTTL     bool          // the new value expires when the key's present value does; TTL then applies only if the key has no value
}

// With returns the same bucket with these options added. Fields that are not set keep the values of earlier calls of With.
func (b Bucket[T]) With(options Options) Bucket[T] {
	b.options.Consistency = cmp.Or(options.Consistency, b.options.Consistency)
	b.options.TTL = cmp.Or(options.TTL, b.options.TTL)
	if options.Context != nil {
		b.options.Context = bytes.Clone(options.Context)
	}
	b.options.IfAbsent = options.IfAbsent || b.options.IfAbsent
	b.options.IfCurrent = options.IfCurrent || b.options.IfCurrent
	b.options.KeepTTL = options.KeepTTL || b.options.KeepTTL
	return b
}

// WithOnly returns the same bucket with exactly these options, and none from earlier calls of [Bucket.With].
func (b Bucket[T]) WithOnly(options Options) Bucket[T] {
	b.options = Options{}
	return b.With(options)
}
