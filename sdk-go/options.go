package quorate

import (
	"bytes"
	"cmp"
	"time"
)

// Options adjust the calls of a bucket; see [Bucket.With]. A field with its zero value is not set.
// Reads ignore the options of writes, and Put and Delete ignore those of reads, so one set of
// options can serve both.
type Options struct {
	// Consistency says how many replicas take part in reads and writes.
	Consistency Consistency

	// TTL makes written values expire after this time. It is rounded up to seconds, or in a linearizable
	// bucket to milliseconds.
	TTL time.Duration

	// Context comes from a read or a write of the key. Put and Delete replace exactly what it has seen.
	Context []byte

	// IfAbsent makes a write fail with [ReasonPreconditionFailed] if the key has a value. Of
	// concurrent puts with this option, at most one succeeds.
	IfAbsent bool

	// IfCurrent makes a write fail with [ReasonPreconditionFailed] if the key has a value that Context
	// has not seen. Two concurrent writers may both pass, except in a linearizable bucket.
	IfCurrent bool

	// KeepTTL makes the new value expire when the key's present value would have. TTL then applies only
	// if the key has no value.
	KeepTTL bool

	// EnsureTTL makes an increment also give TTL, or the bucket's default, to a number that has no expiry.
	// Other calls ignore it.
	EnsureTTL bool

	// Touch makes Get, Read and GetMany extend the life of expiring values to this time from now. Nodes
	// skip an extension of less than a tenth of it. Updates, scans and queries refuse Touch, and so does a
	// Put with neither TTL nor KeepTTL, whose value might never expire.
	Touch time.Duration

	// R is the number of replicas that must answer a read. It overrides Consistency.
	R int

	// W is the number of replicas that must store a write. It overrides Consistency.
	W int

	// Mode says whether fallback nodes count towards R and W. Scans and queries are always strict.
	Mode Mode

	// Holder is the name under which Lease and AwaitLease take a lease, such as this process's address. It
	// has at most 256 bytes, and others read it with [Bucket.LeaseHolder]. Equal names do not share a lease.
	Holder string
}

// With returns a copy of the bucket with these options added. Fields that are not set keep their
// values from earlier calls of With.
func (b Bucket[T]) With(options Options) Bucket[T] {
	b.options.Consistency = cmp.Or(options.Consistency, b.options.Consistency)
	b.options.TTL = cmp.Or(options.TTL, b.options.TTL)
	if options.Context != nil {
		b.options.Context = bytes.Clone(options.Context)
	}
	b.options.IfAbsent = options.IfAbsent || b.options.IfAbsent
	b.options.IfCurrent = options.IfCurrent || b.options.IfCurrent
	b.options.KeepTTL = options.KeepTTL || b.options.KeepTTL
	b.options.EnsureTTL = options.EnsureTTL || b.options.EnsureTTL
	b.options.Touch = cmp.Or(options.Touch, b.options.Touch)
	b.options.R = cmp.Or(options.R, b.options.R)
	b.options.W = cmp.Or(options.W, b.options.W)
	b.options.Mode = cmp.Or(options.Mode, b.options.Mode)
	b.options.Holder = cmp.Or(options.Holder, b.options.Holder)
	return b
}

// WithOnly returns a copy of the bucket with exactly these options, and none from earlier calls of
// [Bucket.With].
func (b Bucket[T]) WithOnly(options Options) Bucket[T] {
	b.options = Options{}
	return b.With(options)
}
