package quorate

import (
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

type actionKind int

const (
	checkKey actionKind = iota
	putKey
	deleteKey
	incrementKey
)

// Action is what a transaction does to one key. It is an immutable value, and a mistake in it shows at the commit.
type Action struct {
	place  place
	kind   actionKind
	value  []byte
	amount int64
	// keepUnknown is that of the codec of a put.
	keepUnknown func(encoded []byte, replaced [][]byte) ([]byte, error)

	conditions      int
	ifPresent       bool
	ifVersion       uint64
	ifValue         *[]byte
	atLeast, atMost *int64
	// lease is the one whose value ifValue has, if any.
	lease *Lease

	ttl     time.Duration
	keepTTL *bool
	// keptExpiry takes the place of ttl and keepTTL in a cluster that does not know keepTTL.
	keptExpiry *kvpb.KeptExpiry

	err *Error
}

// WhileHeld returns the check that the lease's key still belongs to this holder at the moment of the commit. If it
// does not, the transaction writes nothing, and its error matches [ErrLeaseLost]. Renewals do not disturb it.
func WhileHeld(lease *Lease) Action {
	if lease == nil || lease.claim == nil {
		return Action{}
	}
	c := lease.claim
	a := c.bucket.Item(c.key).IfValue(c.value).Check()
	a.lease = lease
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

// AtLeast makes an increment fail with [ReasonPreconditionFailed] if the number would be lower afterwards. The
// action may have a condition too.
func (a Action) AtLeast(number int64) Action {
	a.atLeast = &number
	return a
}

// AtMost makes an increment fail with [ReasonPreconditionFailed] if the number would be higher afterwards. The
// action may have a condition too.
func (a Action) AtMost(number int64) Action {
	a.atMost = &number
	return a
}

// TTL makes the value of a put, or of an increment that creates its key, expire after this time.
func (a Action) TTL(ttl time.Duration) Action {
	a.ttl = ttl
	return a
}

// KeepTTL says whether the put of a present key keeps its expiry, or its lack of one. A TTL then applies only to an
// absent key. The default is false, except in [Client.Transact] for a put without a TTL whose key was read.
func (a Action) KeepTTL(keep bool) Action {
	a.keepTTL = &keep
	return a
}

func (a Action) keepsTTL() bool {
	return a.keepTTL != nil && *a.keepTTL
}

// mistake returns nil if the action can be sent.
func (a Action) mistake() *Error {
	switch {
	case a.err != nil:
		return a.err
	case a.conditions > 1:
		return newError(ReasonRequestInvalid, "an action may have one condition, not %d", a.conditions)
	case a.ttl != 0 && a.ttl < time.Millisecond:
		return newError(ReasonRequestInvalid, "the TTL must be at least 1ms, not %v", a.ttl)
	case (a.atLeast != nil || a.atMost != nil) && a.kind != incrementKey:
		return newError(ReasonRequestInvalid, "only an increment takes AtLeast and AtMost")
	case a.keepsTTL() && a.kind != putKey:
		return newError(ReasonRequestInvalid, "only a put takes KeepTTL")
	}
	return nil
}

func (a Action) wire(key string) *kvpb.TransactWriteRequest_Action {
	wire := &kvpb.TransactWriteRequest_Action{Bucket: a.place.bucket, Key: []byte(key), AtLeast: a.atLeast, AtMost: a.atMost}
	switch a.kind {
	case putKey:
		wire.Change = &kvpb.TransactWriteRequest_Action_Put{Put: a.value}
	case deleteKey:
		wire.Change = &kvpb.TransactWriteRequest_Action_Delete{Delete: true}
	case incrementKey:
		wire.Change = &kvpb.TransactWriteRequest_Action_Increment{Increment: a.amount}
	}
	switch {
	case a.ifPresent:
		wire.Condition = &kvpb.TransactWriteRequest_Action_IfPresent{IfPresent: true}
	case a.ifValue != nil:
		wire.Condition = &kvpb.TransactWriteRequest_Action_IfValue{IfValue: *a.ifValue}
	case a.conditions > 0:
		wire.Condition = &kvpb.TransactWriteRequest_Action_IfVersion{IfVersion: a.ifVersion}
	}
	wire.KeepTtl = a.keepsTTL()
	if a.keptExpiry != nil {
		wire.Expiry = &kvpb.TransactWriteRequest_Action_KeptExpiry{KeptExpiry: a.keptExpiry}
	} else if a.ttl != 0 {
		wire.Expiry = &kvpb.TransactWriteRequest_Action_ExpireAfter{ExpireAfter: durationpb.New(a.ttl)}
	}
	return wire
}
