package quorate

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// ring is a Topology; before the first one it has only the seeds, and epoch 0. It never changes.
type ring struct {
	clusterID                         string
	epoch, log2Slots, rowWidth, level uint64
	seed                              []byte
	nodes, table                      []*node
	far                               map[*node]int        // 1 for other datacenters, and for seeds that are no members
	buckets                           map[string][2]uint64 // id and replicas
}

// newRing keeps the streams to nodes that stay. A node that has left ends its stream when it stops.
func newRing(c *Client, topology message, before []*node) *ring {
	f := topology.fields()
	r := &ring{clusterID: string(f[1].data), epoch: f[2].number, log2Slots: f[3].number, seed: f[4].data, rowWidth: f[7].number,
		level: f[9].number, far: map[*node]int{}, buckets: map[string][2]uint64{}}
	add := func(address string, far bool) {
		n := &node{client: c, address: address}
		if i := slices.IndexFunc(before, n.sameAddress); i >= 0 {
			n = before[i]
		}
		r.nodes = append(r.nodes, n)
		if far {
			r.far[n] = 1
		}
	}
	for member := range topology.repeated(5) {
		add(string(member.fields()[2].data), c.config.Datacenter != "" && c.config.Datacenter != string(member.fields()[4].data))
	}
	for _, seed := range c.config.Seeds {
		if !slices.ContainsFunc(r.nodes, (&node{address: seed}).sameAddress) {
			add(seed, true)
		}
	}
	for packed := f[6].data; len(packed) > 0; {
		position, size := binary.Uvarint(packed)
		r.table, packed = append(r.table, r.nodes[position]), packed[size:]
	}
	for bucket := range topology.repeated(8) {
		b := bucket.fields()
		r.buckets[string(b[1].data)] = [2]uint64{b[2].number, b[3].number}
	}
	return r
}

// owners is empty for a bucket that this ring does not know yet.
func (r *ring) owners(bucket, key string) []*node {
	b, known := r.buckets[bucket]
	if !known {
		return nil
	}
	return r.table[slot(r.seed, uint32(b[0]), key, r.log2Slots)*r.rowWidth:][:b[1]:b[1]]
}

// slot takes the first bits of SipHash-2-4-128, so the second half of the hash is not computed.
func slot(seed []byte, bucketID uint32, key string, log2Slots uint64) uint64 {
	k0, k1 := binary.LittleEndian.Uint64(seed), binary.LittleEndian.Uint64(seed[8:])
	v0, v1, v2, v3 := k0^0x736f6d6570736575, k1^0x646f72616e646f6d^0xee, k0^0x6c7967656e657261, k1^0x7465646279746573
	rounds := func(count int) {
		for range count {
			v0, v2 = v0+v1, v2+v3
			v1, v3, v0 = bits.RotateLeft64(v1, 13)^v0, bits.RotateLeft64(v3, 16)^v2, bits.RotateLeft64(v0, 32)
			v0, v2 = v0+v3, v2+v1
			v1, v3, v2 = bits.RotateLeft64(v1, 17)^v2, bits.RotateLeft64(v3, 21)^v0, bits.RotateLeft64(v2, 32)
		}
	}
	text := append(binary.BigEndian.AppendUint32(make([]byte, 0, 64), bucketID), key...)
	size := len(text)
	text = append(append(text, make([]byte, 7-size%8)...), byte(size))
	for ; len(text) > 0; text = text[8:] {
		word := binary.LittleEndian.Uint64(text)
		v3 ^= word
		rounds(2)
		v0 ^= word
	}
	v2 ^= 0xee
	rounds(4)
	return bits.ReverseBytes64(v0^v1^v2^v3) >> (64 - log2Slots)
}
