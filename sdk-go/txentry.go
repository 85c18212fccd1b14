package quorate

import (
	"bytes"
	"cmp"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// txEntry is what one run of a function has done to one key. The lock of its [Tx] guards it.
type txEntry struct {
	key   string
	place place
	// asked is true from the beginning of the first read, and read is nil until one has succeeded.
	asked bool
	read  *kvpb.GetResponse
	// failure is that of the last read. It counts only while read is nil.
	failure error
	// change is nil, a put, a delete, the sum of the increments, or the check of a lease.
	change *Action
}

// known returns what the key holds for the function, or nil if it must be read. The value is a copy, since a codec
// may hand its bytes to the function.
func (e *txEntry) known() (*kvpb.GetResponse, error) {
	switch {
	case e.change == nil:
		e.asked = true
		return proto.CloneOf(e.read), nil
	case e.change.kind == putKey:
		return &kvpb.GetResponse{Siblings: []*kvpb.Sibling{{Value: bytes.Clone(e.change.value)}}}, nil
	case e.change.kind == deleteKey:
		return &kvpb.GetResponse{}, nil
	case e.change.kind == incrementKey:
		return nil, e.invalid("a get cannot follow an increment of its key", "get the key first")
	}
	return nil, e.sharedWithLease()
}

func (e *txEntry) add(action Action) error {
	earlier := e.change
	switch {
	case earlier != nil && earlier.lease != action.lease, action.lease != nil && e.asked:
		return e.sharedWithLease()
	case action.lease != nil && action.conditions == 1:
	case action.conditions > 0 || action.kind == checkKey:
		return e.invalid("the function of a transaction takes no conditions", "get the key, and decide by its value")
	case action.kind == putKey && e.read != nil:
		seen, err := e.known()
		if err != nil {
			// The put replaces an increment.
			seen = e.read
		}
		if action.value, err = action.keepUnknown(action.value, storedValues(seen.GetSiblings())); err != nil {
			return keyError(e.key, ReasonCodecFailed, err)
		}
	case action.kind != incrementKey || earlier == nil:
	case earlier.kind != incrementKey:
		return e.invalid("an increment cannot follow a put or a delete of its key", "put the sum")
	default:
		sum := earlier.amount + action.amount
		if (sum > earlier.amount) != (action.amount > 0) {
			return e.invalid("the sum of the key's increments does not fit into 64 bits", "use smaller amounts")
		}
		action.amount, action.ttl = sum, cmp.Or(earlier.ttl, action.ttl)
		if earlier.atLeast != nil {
			action = action.AtLeast(max(*earlier.atLeast, *cmp.Or(action.atLeast, earlier.atLeast)))
		}
		if earlier.atMost != nil {
			action = action.AtMost(min(*earlier.atMost, *cmp.Or(action.atMost, earlier.atMost)))
		}
	}
	e.change = &action
	return nil
}

// action returns the key's part of the commit, or nil if it has none.
func (e *txEntry) action(withChange bool, level uint32) *Action {
	var action Action
	if e.change != nil && (withChange || e.change.lease != nil) {
		action = *e.change
	} else if e.read == nil {
		return nil
	}
	action.place = e.place
	if e.read == nil {
		return &action
	}
	seen := newVersioned(Bytes(), e.key, e.read)
	if action.kind == putKey && action.ttl == 0 && action.keepTTL == nil {
		action = action.KeepTTL(true)
	}
	if action.keepsTTL() && level < valueConditionsLevel {
		// The condition on the version ensures that the expiry of the read belongs to the value that is replaced.
		action = action.KeepTTL(false)
		_, action.keptExpiry = Options{KeepTTL: true}.expiryFields(expiryOf(seen.siblings))
	}
	return new(action.IfVersion(seen.Version()))
}

func (e *txEntry) sharedWithLease() error {
	return e.invalid("the key of a lease can have no other use in the transaction", "keep the data under another key")
}

func (e *txEntry) invalid(problem, advice string) error {
	return invalidRequest(e.key, "%s; nothing was written; %s", problem, advice)
}
