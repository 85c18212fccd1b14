package quorate

import (
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"quorate.dev/sdk-go/internal/kvpb"
)

// maxTTL is the longest life that nodes accept.
const maxTTL = 3650 * 24 * time.Hour

// expiry says when the last value of a key expires. Its zero value stands for a key without values.
type expiry struct {
	never bool
	at    time.Time
}

func expiryOf(siblings []*kvpb.Sibling) expiry {
	var latest time.Time
	for _, sibling := range siblings {
		if sibling.GetExpireTime() == nil {
			return expiry{never: true}
		}
		if at := sibling.GetExpireTime().AsTime(); at.After(latest) {
			latest = at
		}
	}
	return expiry{at: latest}
}

func (o Options) checkTTL(key string) error {
	return checkLifetime(key, "TTL", o.TTL)
}

// checkLifetime refuses a duration that is negative, or most likely a number of seconds without a unit.
func checkLifetime(key, option string, lifetime time.Duration) error {
	if lifetime != 0 && lifetime < time.Millisecond {
		return invalidRequest(key, "the %s must be at least 1ms, not %v; nothing was written; "+
			"give it a unit, as in 30 * time.Minute", option, lifetime)
	}
	return nil
}

// expiryFields returns the two write options that say when the value of a put expires.
func (o Options) expiryFields(current expiry) (*durationpb.Duration, *kvpb.KeptExpiry) {
	switch {
	case o.KeepTTL && current.never:
		return nil, &kvpb.KeptExpiry{}
	case o.KeepTTL && !current.at.IsZero():
		return nil, &kvpb.KeptExpiry{ExpireTime: timestamppb.New(current.at)}
	case o.TTL != 0:
		return durationpb.New(o.TTL), nil
	}
	return nil, nil
}
