package quorate

import (
	"bytes"
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Item is a key together with its bucket. It makes the parts of [Client.Transaction] and [Client.TransactGet].
// Of the bucket's options, they use TTL and IfAbsent. It is an immutable value.
type Item[T any] struct {
	bucket Bucket[T]
	place  place
}

// place is a key of any bucket. That of a partition may need the ring.
type place struct {
	bucket string
	key    func(context.Context) (string, error)
}

// Item returns a key for transactions. It sends no request.
func (b Bucket[T]) Item(key string) Item[T] {
	return Item[T]{b, place{b.name, func(context.Context) (string, error) { return key, nil }}}
}

// Item returns a key for transactions. It sends no request.
func (p Partition[T]) Item(sortKey SortKey) Item[T] {
	return Item[T]{p.bucket, place{p.bucket.name, func(ctx context.Context) (string, error) { return p.Key(ctx, sortKey) }}}
}

// Action is what a transaction does to one key. It is an immutable value, and a mistake in it shows at the commit.
type Action struct {
	place      place
	setChange  func(*kvpb.TransactWriteRequest_Action)
	conditions int
	ifPresent  bool
	ifVersion  uint64
	ttl        time.Duration
	err        *Error
}

// Put stores a value.
func (i Item[T]) Put(value T) Action {
	data, err := i.bucket.codec.Encode(value)
	data = bytes.Clone(data)
	a := i.action(func(wire *kvpb.TransactWriteRequest_Action) {
		wire.Change = &kvpb.TransactWriteRequest_Action_Put{Put: data}
	}).TTL(i.bucket.options.TTL)
	if i.bucket.codec.merges() {
		a.err = newError(ReasonRequestInvalid, "a transaction cannot write a set, map or counter that clients merge")
	} else if err != nil {
		a.err = newError(ReasonCodecFailed, "%v", err)
		a.err.cause = err
	}
	return a
}

// Delete removes a value. The result says whether there was one.
func (i Item[T]) Delete() Action {
	return i.action(func(wire *kvpb.TransactWriteRequest_Action) {
		wire.Change = &kvpb.TransactWriteRequest_Action_Delete{Delete: true}
	})
}

// Increment adds to a number. An absent key counts as 0, and a TTL applies only then.
func (i Item[T]) Increment(amount int64) Action {
	return i.action(func(wire *kvpb.TransactWriteRequest_Action) {
		wire.Change = &kvpb.TransactWriteRequest_Action_Increment{Increment: amount}
	}).TTL(i.bucket.options.TTL)
}

// Check leaves the key as it is. It needs a condition.
func (i Item[T]) Check() Action {
	return i.action(func(*kvpb.TransactWriteRequest_Action) {})
}

func (i Item[T]) action(setChange func(*kvpb.TransactWriteRequest_Action)) Action {
	a, options := Action{place: i.place, setChange: setChange}, i.bucket.options
	if options.Context != nil || options.IfCurrent || options.KeepTTL || options.EnsureTTL {
		a.err = newError(ReasonRequestInvalid,
			"a transaction takes none of Context, IfCurrent, KeepTTL and EnsureTTL; use IfVersion and TTL")
	}
	if options.IfAbsent {
		return a.IfAbsent()
	}
	return a
}

// IfAbsent adds the condition that the key has no value. An action has at most one condition.
func (a Action) IfAbsent() Action {
	return a.IfVersion(0)
}

// IfPresent adds the condition that the key has a value.
func (a Action) IfPresent() Action {
	a.conditions, a.ifPresent = a.conditions+1, true
	return a
}

// IfVersion adds the condition that the key has this [Versioned.Version], which is 0 for an absent key.
func (a Action) IfVersion(version uint64) Action {
	a.conditions, a.ifVersion = a.conditions+1, version
	return a
}

// TTL makes the value of a put, or of an increment that creates its key, expire after this time.
func (a Action) TTL(ttl time.Duration) Action {
	a.ttl = ttl
	return a
}

// wire returns the action without its key.
func (a Action) wire() (*kvpb.TransactWriteRequest_Action, *Error) {
	switch {
	case a.err != nil:
		return nil, a.err
	case a.conditions > 1:
		return nil, newError(ReasonRequestInvalid, "an action may have one condition, not %d", a.conditions)
	case a.ttl != 0 && a.ttl < time.Millisecond:
		return nil, newError(ReasonRequestInvalid, "the TTL must be at least 1ms, not %v", a.ttl)
	}
	wire := &kvpb.TransactWriteRequest_Action{Bucket: a.place.bucket}
	a.setChange(wire)
	if a.ifPresent {
		wire.Condition = &kvpb.TransactWriteRequest_Action_IfPresent{IfPresent: true}
	} else if a.conditions > 0 {
		wire.Condition = &kvpb.TransactWriteRequest_Action_IfVersion{IfVersion: a.ifVersion}
	}
	if a.ttl != 0 {
		wire.Expiry = &kvpb.TransactWriteRequest_Action_ExpireAfter{ExpireAfter: durationpb.New(a.ttl)}
	}
	return wire, nil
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
