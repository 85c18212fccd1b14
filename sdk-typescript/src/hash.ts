// SipHash-2-4-128 of a bucket id and a key, which places the key on the ring.

/** The four 64-bit words of the state, each as its low and high half. BigInt would cost more than the rest of a call. */
const state = new Uint32Array(8);
const V0 = 0;
const V1 = 2;
const V2 = 4;
const V3 = 6;
const INITIAL_STATE = [0x70736575, 0x736f6d65, 0x6e646f6d, 0x646f7261, 0x6e657261, 0x6c796765, 0x79746573, 0x74656462];
const digest = Buffer.alloc(16);

/** What the hash takes from a bucket. */
export interface HashedBucket {
  readonly id: number;
  /** The byte that ends the partition key of each key, or none. */
  readonly separator: Uint8Array;
}

/** Returns the slot of a key. It is the first bits of the hash, so the second half is not computed. */
export function slot(seed: Buffer, bucket: HashedBucket, key: Uint8Array, log2Slots: number): number {
  hashFirstHalf(seed, bucket.id, groupOf(bucket, key));
  return Math.floor(digest.readUInt32BE() / 2 ** (32 - log2Slots));
}

/** Returns all 16 bytes of the hash, by which scans are ordered. Keys with one partition key share the first four. */
export function keyHash(seed: Buffer, bucket: HashedBucket, key: Uint8Array): Buffer {
  hashFirstHalf(seed, bucket.id, key);
  state[V1]! ^= 0xdd;
  finalize(8);
  const hash = Buffer.from(digest);
  if (bucket.separator.length > 0) hash.writeUInt32BE(slot(seed, bucket, key, 32));
  return hash;
}

/** Returns the key up to and including its first separator. Without a separator, that is the whole key. */
function groupOf({ separator }: HashedBucket, key: Uint8Array): Uint8Array {
  const end = separator.length > 0 ? key.indexOf(separator[0]!) + 1 : 0;
  return end > 0 ? key.subarray(0, end) : key;
}

function hashFirstHalf(seed: Buffer, bucketId: number, key: Uint8Array): void {
  for (let i = 0; i < state.length; i++) state[i] = INITIAL_STATE[i]! ^ seed.readUInt32LE((4 * i) % 16);
  state[V1]! ^= 0xee;

  // The input is padded to whole words, and its last byte is its length.
  const length = 4 + key.length;
  const input = Buffer.allocUnsafe(length - (length % 8) + 8).fill(0);
  input.writeUInt32BE(bucketId);
  input.set(key, 4);
  input[input.length - 1] = length;

  for (let offset = 0; offset < input.length; offset += 8) {
    const low = input.readUInt32LE(offset);
    const high = input.readUInt32LE(offset + 4);
    state[V3]! ^= low;
    state[V3 + 1]! ^= high;
    rounds(2);
    state[V0]! ^= low;
    state[V0 + 1]! ^= high;
  }
  state[V2]! ^= 0xee;
  finalize(0);
}

/** Writes eight bytes of the digest. */
function finalize(offset: number): void {
  rounds(4);
  digest.writeInt32LE(state[V0]! ^ state[V1]! ^ state[V2]! ^ state[V3]!, offset);
  digest.writeInt32LE(state[V0 + 1]! ^ state[V1 + 1]! ^ state[V2 + 1]! ^ state[V3 + 1]!, offset + 4);
}

function rounds(count: number): void {
  for (let round = 0; round < count; round++) {
    mix(V0, V1, 13, true);
    mix(V2, V3, 16, false);
    mix(V0, V3, 21, false);
    mix(V2, V1, 17, true);
  }
}

/** Computes `a += b; b = rotateLeft(b, bits) ^ a`, and then swaps the halves of `a` if asked to. */
function mix(a: number, b: number, bits: number, swapHalves: boolean): void {
  const low = state[b]!;
  const high = state[b + 1]!;
  const sumLow = state[a]! + low;
  const sumHigh = state[a + 1]! + high + Number(sumLow > 0xffffffff);
  state[b] = ((low << bits) | (high >>> (32 - bits))) ^ sumLow;
  state[b + 1] = ((high << bits) | (low >>> (32 - bits))) ^ sumHigh;
  state[a] = swapHalves ? sumHigh : sumLow;
  state[a + 1] = swapHalves ? sumLow : sumHigh;
}
