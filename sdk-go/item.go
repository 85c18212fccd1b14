package quorate

import (
	"bytes"
	"context"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Item is a key together with its bucket. It makes the parts of [Client.Transact], [Client.Transaction] and
// [Client.TransactGet]. Of the bucket's options, they use TTL, KeepTTL and IfAbsent. It is an immutable value.
type Item[T any] struct {
	bucket Bucket[T]
	place  place
	// conditional has the condition of IfValue, which all actions of the item get.
	conditional Action
}

// place is a key of any bucket. That of a partition may need the ring.
type place struct {
	bucket string
	key    func(context.Context) (string, error)
}

// Item returns a key for transactions. It sends no request.
func (b Bucket[T]) Item(key string) Item[T] {
	return Item[T]{bucket: b, place: place{b.name, func(context.Context) (string, error) { return key, nil }}}
}

// Item returns a key for transactions. It sends no request.
func (p Partition[T]) Item(sortKey SortKey) Item[T] {
	key := func(ctx context.Context) (string, error) { return p.Key(ctx, sortKey) }
	return Item[T]{bucket: p.bucket, place: place{p.bucket.name, key}}
}

// IfValue gives the item's actions the condition that the key holds exactly the bytes that the codec makes of
// this value. Unlike the other conditions, it comes before the change, where the compiler knows the value's type.
//
//	orders.Item("17").IfValue("paid").Put("shipped")
func (i Item[T]) IfValue(value T) Item[T] {
	i.conditional.conditions++
	i.conditional.ifValue = new(i.encode(value, &i.conditional))
	return i
}

// Put stores a value. In [Client.Transact], the JSON of a key that the function has read keeps what the codec
// does not know, as in [Bucket.Update].
func (i Item[T]) Put(value T) Action {
	a := i.action(putKey).TTL(i.bucket.options.TTL)
	a.value, a.keepUnknown = i.encode(value, &a), i.bucket.codec.keepUnknown
	if i.bucket.options.KeepTTL {
		return a.KeepTTL(true)
	}
	return a
}

// Delete removes a value. The result says whether there was one.
func (i Item[T]) Delete() Action {
	return i.action(deleteKey)
}

// Increment adds to a number. An absent key counts as 0, and a TTL applies only then.
func (i Item[T]) Increment(amount int64) Action {
	a := i.action(incrementKey).TTL(i.bucket.options.TTL)
	a.amount = amount
	return a
}

// Check leaves the key as it is. It needs a condition.
func (i Item[T]) Check() Action {
	return i.action(checkKey)
}

func (i Item[T]) action(kind actionKind) Action {
	a, options := i.conditional, i.bucket.options
	a.place, a.kind = i.place, kind
	if options.Context != nil || options.IfCurrent || options.EnsureTTL {
		a.err = newError(ReasonRequestInvalid, "a transaction takes none of Context, IfCurrent and EnsureTTL; use IfVersion and TTL")
	}
	if options.IfAbsent {
		return a.IfAbsent()
	}
	return a
}

// encode returns a copy of the value's bytes, or notes in the action why there are none.
func (i Item[T]) encode(value T, a *Action) []byte {
	if i.bucket.codec.merges() {
		a.err = newError(ReasonRequestInvalid, "a transaction cannot write or compare a set, map or counter that clients merge")
		return nil
	}
	data, err := i.bucket.codec.Encode(value)
	if err != nil {
		a.err = newError(ReasonCodecFailed, "%v", err)
		a.err.cause = err
	}
	return bytes.Clone(data)
}

// Get returns the key's value in a run of [Client.Transact], and whether it has one. The first Get of a key
// reads it. Later ones return the same value, or what the function has put or deleted since.
func (i Item[T]) Get(tx *Tx) (value T, found bool, err error) {
	key, response, err := tx.get(i.place)
	if err != nil {
		return value, false, err
	}
	seen := newVersioned(i.bucket.codec, key, response)
	value, err = seen.Value()
	return value, err == nil && seen.Found(), err
}

// ItemRead is one key of [Client.TransactGet], with the variable that receives it.
type ItemRead struct {
	place   place
	receive func(key string, response *kvpb.GetResponse)
}

// Into returns the part of [Client.TransactGet] that stores what the key holds in a variable.
func (i Item[T]) Into(seen *Versioned[T]) ItemRead {
	return ItemRead{i.place, func(key string, response *kvpb.GetResponse) {
		*seen = newVersioned(i.bucket.codec, key, response)
		seen.report = response.GetReport()
	}}
}
