// Package quorate is the Go client of Quorate, a replicated key-value store.
//
// Create one [Client] for the whole program, and a [Bucket] for each type of value. The client
// learns the cluster from its seeds, sends each key to a node that owns it, and retries a failed
// request whenever that is safe.
//
// # Keys and values
//
// A key is a string of 1 to 2048 bytes, which need not be UTF-8. A [Codec] converts values to the
// stored bytes and back. When clients write a key at the same time, the cluster keeps all their
// values as siblings, and the codec resolves them at the next read. [Map] merges siblings by itself.
//
// # Bucket types
//
// A bucket from "kvctl bucket create --type" has no conflicts to resolve. The type latest keeps the last
// write. A counter serves [Bucket.Increment], and a set serves [Bucket.Add], [Bucket.Remove] and
// [Bucket.Members]. A linearizable bucket makes conditions, increments and [Bucket.Update] atomic, and
// serves [Bucket.Lease] and [Client.Transact].
//
// # Deadlines and errors
//
// The deadline of a context covers a call with all its retries. Without one, [Config.Timeout]
// applies. A failed call returns an [*Error], which says whether a write may still have been applied.
package quorate
