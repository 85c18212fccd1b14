package quorate

import (
	"encoding/binary"
	"math/bits"
	"strings"

	"quorate.dev/sdk-go/internal/kvpb"
)

// keyHash is the place of a key on the ring. Hashes are ordered by their bytes.
type keyHash [16]byte

// slot returns the first log2Slots bits.
func (h keyHash) slot(log2Slots uint32) int {
	return int(binary.BigEndian.Uint64(h[:]) >> (64 - log2Slots))
}

// groupBytes is the number of leading bytes that the hashes of all keys with one partition key share.
const groupBytes = 4

// hashInBucket returns the hash of a key, as the nodes compute it. In a bucket with a separator, its first
// bytes come from the key up to and including its first separator.
func hashInBucket(seed []byte, bucket *kvpb.Topology_Bucket, key string) keyHash {
	hash := hashKey(seed, bucket.GetId(), key)
	if separator := bucket.GetSeparator(); len(separator) > 0 {
		if at := strings.IndexByte(key, separator[0]); at >= 0 {
			group := hashKey(seed, bucket.GetId(), key[:at+1])
			copy(hash[:groupBytes], group[:])
		}
	}
	return hash
}

// hashKey computes SipHash-2-4-128 of the bucket id and the whole key.
func hashKey(seed []byte, bucketID uint32, key string) keyHash {
	input := binary.BigEndian.AppendUint32(make([]byte, 0, 64), bucketID)
	input = append(input, key...)
	// The padding fills the last word, and ends with the lowest byte of the length.
	length := len(input)
	input = append(input, make([]byte, 7-length%8)...)
	input = append(input, byte(length))

	k0, k1 := binary.LittleEndian.Uint64(seed), binary.LittleEndian.Uint64(seed[8:])
	s := sipState{
		v0: k0 ^ 0x736f6d6570736575,
		v1: k1 ^ 0x646f72616e646f6d ^ 0xee,
		v2: k0 ^ 0x6c7967656e657261,
		v3: k1 ^ 0x7465646279746573,
	}
	for ; len(input) > 0; input = input[8:] {
		word := binary.LittleEndian.Uint64(input)
		s.v3 ^= word
		s = s.rounds(2)
		s.v0 ^= word
	}

	var hash keyHash
	s.v2 ^= 0xee
	s = s.rounds(4)
	binary.LittleEndian.PutUint64(hash[:8], s.v0^s.v1^s.v2^s.v3)
	s.v1 ^= 0xdd
	s = s.rounds(4)
	binary.LittleEndian.PutUint64(hash[8:], s.v0^s.v1^s.v2^s.v3)
	return hash
}

type sipState struct{ v0, v1, v2, v3 uint64 }

func (s sipState) rounds(count int) sipState {
	for range count {
		s.v0 += s.v1
		s.v1 = bits.RotateLeft64(s.v1, 13) ^ s.v0
		s.v0 = bits.RotateLeft64(s.v0, 32)
		s.v2 += s.v3
		s.v3 = bits.RotateLeft64(s.v3, 16) ^ s.v2
		s.v0 += s.v3
		s.v3 = bits.RotateLeft64(s.v3, 21) ^ s.v0
		s.v2 += s.v1
		s.v1 = bits.RotateLeft64(s.v1, 17) ^ s.v2
		s.v2 = bits.RotateLeft64(s.v2, 32)
	}
	return s
}
