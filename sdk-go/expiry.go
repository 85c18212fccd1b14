package quorate

import (
	"fmt"
	"time"
)

const maxLife = 3650 * 24 * time.Hour

// expiry says when the last of the values that a read has shown expires. Its zero value stands for a key without values.
type expiry struct {
	never bool
	at    time.Time
}

// including adds a value by its Timestamp, which is nil if the value does not expire.
func (e expiry) including(timestamp message) expiry {
	if timestamp == nil {
		return expiry{never: true}
	}
	f := timestamp.fields()
	if at := time.Unix(int64(f[1].number), int64(f[2].number)); at.After(e.at) {
		e.at = at
	}
	return e
}

// expiryFields returns the fields of WriteOptions that say when the value of a put expires.
func (o Options) expiryFields(held expiry) (message, error) {
	switch {
	case o.TTL != 0 && o.TTL < time.Millisecond: // most likely a number of seconds without its unit
		return nil, fmt.Errorf("the TTL must be at least 1ms, not %v; nothing was written; give it a unit, as in 30 * time.Minute", o.TTL)
	case o.KeepTTL && held.never:
		return message{}.bytes(12, nil), nil
	case o.KeepTTL && !held.at.IsZero():
		// Only nodes that do not know kept_expiry use the time that is left.
		left := (min(max(time.Until(held.at), time.Second), maxLife) + time.Second - 1).Truncate(time.Second)
		timestamp := message{}.number(1, uint64(held.at.Unix())).number(2, uint64(held.at.Nanosecond()))
		return message{}.duration(9, left).bytes(12, message{}.bytes(1, timestamp)), nil
	case o.TTL != 0:
		return message{}.duration(9, o.TTL), nil
	}
	return nil, nil
}
