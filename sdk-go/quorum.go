package quorate

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"math"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Consistency says how many replicas must take part in a call. Zero leaves that to the bucket.
type Consistency uint64

const (
	// One needs a single replica.
	One Consistency = 1
	// Quorum needs more than half of the replicas.
	Quorum Consistency = 2
	// All needs every replica.
	All Consistency = 3
	// LocalQuorum needs more than half of the replicas in one datacenter. If the cluster has several
	// datacenters, set [Config.Datacenter].
	LocalQuorum Consistency = 4
)

// Mode says which nodes count towards a quorum. Zero leaves that to the bucket.
type Mode int32

const (
	// Strict counts only the owners of the key.
	Strict Mode = 1
	// Sloppy also counts a fallback node for each owner that is unreachable.
	Sloppy Mode = 2
)

// checkReplicas refuses a count that a request cannot carry. The node compares the others with N.
func checkReplicas(key, option string, count int) error {
	if count < 0 || count > math.MaxInt32 {
		return keyError(key, ReasonQuorumInvalid,
			fmt.Errorf("%s must be from 1 to the bucket's number of replicas, not %d; nothing was sent", option, count))
	}
	return nil
}

// checkWriteQuorum refuses the quorums that a write, or the read before it, must not use.
func (b Bucket[T]) checkWriteQuorum(key string) error {
	o := b.options
	if b.codec.kind == kvpb.MergedValue_KIND_COUNTER && (o.R != 0 || o.W != 0 || o.Mode == Sloppy) {
		return invalidRequest(key, "a counter needs strict majorities, or it would lose counts; "+
			"nothing was written; leave out R, W and Sloppy")
	}
	return cmp.Or(checkReplicas(key, "R", o.R), checkReplicas(key, "W", o.W))
}

func optionalCount(count int) *uint32 {
	if count == 0 {
		return nil
	}
	return new(uint32(count))
}

// quorum returns the level and the mode of the bucket's requests. The writer of a counter must read
// its own last write, so counters use at least a strict majority.
func (b Bucket[T]) quorum() (kvpb.Consistency, kvpb.Mode) {
	if b.codec.kind == kvpb.MergedValue_KIND_COUNTER {
		return kvpb.Consistency(max(b.options.Consistency, Quorum)), kvpb.Mode(cmp.Or(b.options.Mode, Strict))
	}
	return kvpb.Consistency(b.options.Consistency), kvpb.Mode(b.options.Mode)
}

// readOptions returns nil if the bucket's defaults apply, as they do for most reads.
func (b Bucket[T]) readOptions() *kvpb.ReadOptions {
	consistency, mode := b.quorum()
	if consistency == 0 && mode == 0 && b.options.R == 0 {
		return nil
	}
	return &kvpb.ReadOptions{Consistency: consistency, Mode: mode, R: optionalCount(b.options.R)}
}

// writeOptions returns the options for the first attempt of a new write.
func (b Bucket[T]) writeOptions() *kvpb.WriteOptions {
	consistency, mode := b.quorum()
	return &kvpb.WriteOptions{
		Consistency: consistency,
		Mode:        mode,
		W:           optionalCount(b.options.W),
		IfAbsent:    b.options.IfAbsent,
		IfCurrent:   b.options.IfCurrent,
		RequestId:   []byte(rand.Text()),
		Attempt:     1,
	}
}
