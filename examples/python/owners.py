"""Finds the owners of a key, so that a client can send requests to one of them and save a hop.

1. Call quorate.kv.v1.TopologyService/GetTopology on any node, and pass the topology of its answer and one of its buckets to owners().
2. Send the request to the client_address of an owner that is reachable. All owners serve reads and writes equally well.
3. Call GetTopology again with your epoch as known_epoch: every minute, if a node is unreachable, and if report.coordinator is not the node that you
   asked. An answer without a topology means that nothing has changed. On a Pipeline, each message of the node has its epoch, and the node sends a message
   when the epoch changes. While slots move, that happens several times a second: ask at most a few times a second.
4. Replace the whole topology, since log2_slots may have changed too. Ignore an answer with a lower epoch.
5. Connect to new nodes. Finish the requests at nodes that are gone, then close their connections. While a node is unreachable, sometimes ask with
   known_epoch 0: an address can change without a new epoch.

Without arguments, this file checks its hash with docs/hash-vectors.csv, which OpenSSL has computed. There, a key is "hex:" and its bytes, or "counting:"
and a length: the bytes 0, 1, 2 ... 255, 0, 1 ... The separator is in hex, or empty. To compute the hash of a whole key yourself:

    printf '\\0\\0\\0\\1user:42' > message
    openssl mac -in message -macopt hexkey:000102030405060708090a0b0c0d0e0f -macopt size:16 SIPHASH
"""

import csv
import pathlib


def siphash128(seed: bytes, message: bytes) -> bytes:
    """SipHash-2-4 with 128 bits of output, in the byte order of its reference implementation.

    The 64-bit SipHash of many libraries is another function, not the first half of this one. Some libraries return two little-endian numbers: write them
    out as bytes first.
    """
    mask = (1 << 64) - 1
    rotl = lambda x, n: (x << n | x >> (64 - n)) & mask
    k0, k1 = int.from_bytes(seed[:8], "little"), int.from_bytes(seed[8:], "little")
    v0, v1, v2, v3 = (a ^ b for a, b in zip((k0, k1 ^ 0xEE, k0, k1), (
        0x736F6D6570736575, 0x646F72616E646F6D, 0x6C7967656E657261, 0x7465646279746573)))
    def rounds(n):
        nonlocal v0, v1, v2, v3
        for _ in range(n):
            v0 = (v0 + v1) & mask; v1 = rotl(v1, 13) ^ v0; v0 = rotl(v0, 32)
            v2 = (v2 + v3) & mask; v3 = rotl(v3, 16) ^ v2
            v0 = (v0 + v3) & mask; v3 = rotl(v3, 21) ^ v0
            v2 = (v2 + v1) & mask; v1 = rotl(v1, 17) ^ v2; v2 = rotl(v2, 32)
    padded = message + bytes(7 - len(message) % 8) + bytes([len(message) % 256])
    for i in range(0, len(padded), 8):
        word = int.from_bytes(padded[i:i + 8], "little")
        v3 ^= word; rounds(2); v0 ^= word
    v2 ^= 0xEE; rounds(4); first = v0 ^ v1 ^ v2 ^ v3
    v1 ^= 0xDD; rounds(4); second = v0 ^ v1 ^ v2 ^ v3
    return first.to_bytes(8, "little") + second.to_bytes(8, "little")


def key_hash(seed: bytes, bucket_id: int, separator: bytes, key: bytes) -> bytes:
    """In a bucket with a separator, the first four bytes come from the key up to and including its first separator."""
    hash = siphash128(seed, bucket_id.to_bytes(4, "big") + key)
    if separator and separator in key:
        group = key[:key.index(separator) + 1]
        return siphash128(seed, bucket_id.to_bytes(4, "big") + group)[:4] + hash[4:]
    return hash


def owners(topology, bucket, key: bytes) -> list:
    """The nodes that own the key, or the prefix of a query. A row of the table may be longer than the bucket's n: only the first n nodes own its keys."""
    hash = key_hash(topology.hash_seed, bucket.id, bucket.separator, key)
    slot = int.from_bytes(hash[:8], "big") >> (64 - topology.log2_slots)
    first = slot * topology.row_width
    return [topology.nodes[position] for position in topology.owners[first:first + bucket.n]]


def key_of(description: str) -> bytes:
    kind, text = description.split(":")
    return bytes.fromhex(text) if kind == "hex" else bytes(i % 256 for i in range(int(text)))


if __name__ == "__main__":
    vectors = pathlib.Path(__file__).resolve().parents[2] / "docs" / "hash-vectors.csv"
    with vectors.open(encoding="utf-8") as lines:
        for row in csv.DictReader(lines):
            hash = key_hash(bytes.fromhex(row["seed"]), int(row["bucket_id"]), bytes.fromhex(row["separator"]), key_of(row["key"]))
            assert hash.hex() == row["hash"], row
    print("all hashes agree")
