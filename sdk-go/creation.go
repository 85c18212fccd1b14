package quorate

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	maxCreationTries = 5

	// firstCreationPause is the longest pause after the first try. It doubles with each try.
	firstCreationPause = 40 * time.Millisecond
)

// create is a put with [Options.IfAbsent]. Nodes may accept two concurrent ones, so the client makes
// sure that at most one caller sees success. The caller holds the key's lane, so no later write of
// this client builds on a value that is about to be withdrawn.
func (b Bucket[T]) create(ctx context.Context, m mutation) (writeResponse, error) {
	for try := 1; ; try++ {
		began := time.Now()
		response, err := b.send(ctx, b.writeRequest(m), retryTerms{})
		if try > 1 && refused(err, ReasonPreconditionFailed) {
			return nil, contestedError(m.key, nil)
		}
		if err != nil {
			return nil, err
		}
		// Only a linearizable bucket gives a version, and there the nodes have decided.
		if versionOf(response) != 0 {
			return response, nil
		}
		alone, err := b.isAlone(ctx, m, response.GetReport())
		if err != nil {
			return nil, err
		}
		if alone {
			return response, nil
		}
		if err := b.withdraw(ctx, m.key, response.GetContext()); err != nil {
			return nil, contestedError(m.key, err)
		}

		// The rival may have withdrawn too, which leaves the key free for another try. That try needs
		// enough time, or the deadline would turn a clear refusal into an unknown outcome.
		pause := rand.N(firstCreationPause << (try - 1))
		inTime := pause+2*time.Since(began) < time.Until(b.client.deadline(ctx))
		if try == maxCreationTries || !inTime || !b.client.sleep(ctx, pause) {
			return nil, contestedError(m.key, nil)
		}
	}
}

// isAlone reports whether a stored value is the key's only one. It fails if that cannot be decided.
func (b Bucket[T]) isAlone(ctx context.Context, m mutation, report *kvpb.Report) (bool, error) {
	if report.GetContested() {
		return false, nil
	}
	if report.GetAlone() {
		return true, nil
	}

	// If two clients each write to a majority of the owners and then read from one, at least one of
	// them sees the other's value. The read therefore ignores the caller's quorum.
	request := b.getRequest(m.key)
	request.Options = &kvpb.ReadOptions{Consistency: kvpb.Consistency_CONSISTENCY_QUORUM, Mode: kvpb.Mode_MODE_STRICT}
	if b.options.Consistency == LocalQuorum {
		request.Options.Consistency = kvpb.Consistency_CONSISTENCY_LOCAL_QUORUM
	}
	seen, err := b.read(ctx, m.key, request, retryTerms{})
	if err != nil {
		return false, undecidedError(m.key, fmt.Sprintf("the read to check that has failed: %v", err), err)
	}
	owners, majority := report.GetPrimaries(), seen.report.decode().GetRequired()
	switch {
	case seen.Partial, len(seen.siblings) > 1, seen.Found() && !bytes.Equal(seen.siblings[0].GetValue(), m.value):
		return false, nil
	case owners < majority:
		why := fmt.Sprintf("%d of the %d owners that make a majority have acknowledged it", owners, majority)
		return false, undecidedError(m.key, why, nil)
	case !seen.Found():
		return false, undecidedError(m.key, "it was deleted or has expired before the check", nil)
	}
	return true, nil
}

// withdraw deletes exactly the value that this client has written. It has a deadline of its own,
// because the put may have used up the caller's time.
func (b Bucket[T]) withdraw(ctx context.Context, key string, written []byte) error {
	timeout := max(b.client.config.Timeout, time.Until(b.client.deadline(ctx)))
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()

	b.options.IfAbsent, b.options.IfCurrent = false, false
	request := b.writeRequest(mutation{key: key, deletes: true, context: written})
	_, err := b.send(ctx, request, retryTerms{idempotent: true, persistent: true})
	return err
}

// contestedError reports a lost race. The cause is the failure of the withdrawal, or nil.
func contestedError(key string, cause error) error {
	result := "this client has deleted its own value again"
	if cause != nil {
		result = fmt.Sprintf("this client could not delete its own value, which may stay as a sibling: %v", cause)
	}
	return &Error{
		Reason:         ReasonPreconditionFailed,
		Message:        "the key got another value at the same time; " + result,
		Details:        map[string]string{"condition": "if_absent", "contested": "true"},
		Key:            key,
		OutcomeUnknown: cause != nil,
		cause:          cause,
	}
}

func undecidedError(key, why string, cause error) error {
	return &Error{
		Reason: ReasonQuorumNotMet,
		Message: "the value was stored, but may not be the only one: " + why +
			"; read the key to see which values it has",
		Details:        map[string]string{"condition": "if_absent"},
		Key:            key,
		Retryable:      true,
		OutcomeUnknown: true,
		cause:          cause,
	}
}
