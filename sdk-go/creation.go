package quorate

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	maxCreationTries = 5
	firstPause       = 40 * time.Millisecond // at most; doubles with each try
)

// Fields of Report.
const reportPrimaries, reportRequired, reportAlone, reportContested = 3, 4, 9, 10

// create is a put with IfAbsent. Nodes may accept two concurrent ones, so the client makes sure that at most one caller sees success.
// The caller holds the key's lane, so no later write of this client continues a value that is about to be withdrawn.
func (b Bucket[T]) create(ctx context.Context, key string, data []byte) ([]byte, error) {
	for try := 1; ; try++ {
		began := time.Now()
		written, report, err := b.write(ctx, &call{key: key, kind: opPut}, data, basis{context: b.options.Context})
		if try > 1 && refused(err, "PRECONDITION_FAILED") {
			return nil, contested(key, nil)
		} else if err != nil {
			return nil, err
		}
		if alone, err := b.isAlone(ctx, key, data, report); alone || err != nil {
			return written, err
		}
		if err := b.withdraw(ctx, key, written); err != nil {
			return nil, contested(key, err)
		}
		// The rival may have withdrawn too, and the key would stay free although both were refused.
		// A try that runs into the deadline would turn a clear refusal into an unknown outcome.
		pause := rand.N(firstPause << (try - 1))
		inTime := pause+2*time.Since(began) < time.Until(b.client.deadline(ctx))
		if try == maxCreationTries || !inTime || wait(ctx, b.client, time.After(pause)) != nil {
			return nil, contested(key, nil)
		}
	}
}

func (b Bucket[T]) isAlone(ctx context.Context, key string, data []byte, report message) (bool, error) {
	f := report.fields()
	if f[reportContested].number != 0 {
		return false, nil
	}
	if f[reportAlone].number != 0 || b.client.ring.Load().level < 3 {
		return true, nil
	}
	// If two writers each reach a majority of the owners and then read one, at least one of them sees the other's value.
	level := Quorum
	if b.options.Consistency == LocalQuorum {
		level = LocalQuorum
	}
	get := call{client: b.client, bucket: b.name, key: key, kind: opGet, options: Options{Consistency: level}}
	answer, err := get.run(ctx, b.request(key).bytes(3, strictly(level, 4)))
	seen := newVersioned(b.codec, key, answer, 1, 2)
	switch owners, majority := f[reportPrimaries].number, answer.fields()[3].data.fields()[reportRequired].number; {
	case err != nil:
		return false, undecided(key, fmt.Sprintf("the read to check that has failed: %v", err), err)
	case seen.Partial || len(seen.stored) > 1 || seen.Found() && !bytes.Equal(seen.stored[0], data):
		return false, nil
	case owners < majority:
		return false, undecided(key, fmt.Sprintf("%d of the %d owners that make a majority have acknowledged it", owners, majority), nil)
	case !seen.Found():
		return false, undecided(key, "it was deleted or has expired before the check", nil)
	}
	return true, nil
}

// withdraw has a deadline of its own, since the put may have used up the time. It may go to any node: twice does no harm.
func (b Bucket[T]) withdraw(ctx context.Context, key string, written []byte) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(b.client.config.Timeout, time.Until(b.client.deadline(ctx))))
	defer cancel()
	deletion := &call{key: key, kind: opDelete, anywhere: true, redo: func() bool { return false }}
	_, _, err := b.WithOnly(Options{Consistency: b.options.Consistency}).write(ctx, deletion, nil, basis{context: written})
	return err
}

// contested takes the failure of the withdrawal, or nil.
func contested(key string, cause error) error {
	result := "this client has deleted its own value again"
	if cause != nil {
		result = fmt.Sprintf("this client could not delete its own value, which may stay as a sibling: %v", cause)
	}
	e := newError("PRECONDITION_FAILED", "the key got another value at the same time; %s", result)
	e.Key, e.OutcomeUnknown, e.cause = key, cause != nil, cause
	e.Details = map[string]string{"condition": "if_absent", "contested": "true"}
	return e
}

func undecided(key, why string, cause error) error {
	e := newError("QUORUM_NOT_MET", "the value was stored, but may not be the only one: %s; read the key to see which values it has", why)
	e.Key, e.OutcomeUnknown, e.cause = key, true, cause
	e.Details = map[string]string{"condition": "if_absent"}
	return e
}
