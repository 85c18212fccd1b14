package quorate

import (
	"crypto/rand"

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

// quorum returns the level and the mode of the bucket's requests. The writer of a counter must read
// its own last write, so counters use at least a strict majority.
func (b Bucket[T]) quorum() (kvpb.Consistency, kvpb.Mode) {
	if b.codec.kind == kvpb.MergedValue_KIND_COUNTER {
		return kvpb.Consistency(max(b.options.Consistency, Quorum)), kvpb.Mode_MODE_STRICT
	}
	return kvpb.Consistency(b.options.Consistency), kvpb.Mode_MODE_UNSPECIFIED
}

func (b Bucket[T]) readOptions() *kvpb.ReadOptions {
	consistency, mode := b.quorum()
	return &kvpb.ReadOptions{Consistency: consistency, Mode: mode}
}

// writeOptions returns the options for the first attempt of a new write.
func (b Bucket[T]) writeOptions() *kvpb.WriteOptions {
	consistency, mode := b.quorum()
	return &kvpb.WriteOptions{
		Consistency: consistency,
		Mode:        mode,
		IfAbsent:    b.options.IfAbsent,
		IfCurrent:   b.options.IfCurrent,
		RequestId:   []byte(rand.Text()),
		Attempt:     1,
	}
}
