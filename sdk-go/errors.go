package quorate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	statuspb "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Error is the failure of a call. Get it from a returned error with [errors.As].
type Error struct {
	// Reason is the value to decide by, such as [ReasonOverloaded].
	Reason string
	// Message explains the failure to a person.
	Message string
	// Details holds the names and numbers that the node has reported.
	Details map[string]string
	// Key is the key of the call, if it has one. For a transaction, it is that of the action which has caused the
	// failure, and empty if none has.
	Key string
	// Failed lists the actions of a transaction whose conditions did not hold, by their indexes.
	Failed []FailedAction
	// RequestID is that of a failed commit. After an unknown outcome, repeat the transaction with it; see
	// [Transaction.WithRequestID].
	RequestID string
	// Retryable is true if the same call may succeed later.
	Retryable bool
	// OutcomeUnknown is true if the write may have been applied, or may still be applied later.
	OutcomeUnknown bool

	retryAfter time.Duration
	cause      error
}

// Error returns the key, if there is one, the message and the reason in one line.
func (e *Error) Error() string {
	text := fmt.Sprintf("quorate: key %q: %s (%s)", e.Key, e.Message, e.Reason)
	if e.Key == "" {
		text = fmt.Sprintf("quorate: %s (%s)", e.Message, e.Reason)
	}
	if e.OutcomeUnknown {
		text += "; the write may have been applied"
	}
	return text
}

// Unwrap returns the error of the context or the codec, or a [*MapConflictError], if that was the cause.
func (e *Error) Unwrap() error {
	return e.cause
}

// Is makes [errors.Is] recognise [ErrLeaseHeld] and [ErrLeaseLost].
func (e *Error) Is(target error) bool {
	state := e.Details["lease"]
	return target == ErrLeaseHeld && state == "held" || target == ErrLeaseLost && state == "lost"
}

func (e *Error) hasReason(reasons ...string) bool {
	return slices.Contains(reasons, e.Reason)
}

func newError(reason, format string, args ...any) *Error {
	return &Error{Reason: reason, Message: fmt.Sprintf(format, args...), Retryable: retryable(reason)}
}

// keyError wraps a failure that the client has found by itself.
func keyError(key, reason string, cause error) error {
	return &Error{Reason: reason, Message: cause.Error(), Key: key, cause: cause}
}

func invalidRequest(key, format string, args ...any) error {
	return keyError(key, ReasonRequestInvalid, fmt.Errorf(format, args...))
}

// refused reports whether a write has certainly not been applied, for one of these reasons.
func refused(err error, reasons ...string) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && !e.OutcomeUnknown && e.hasReason(reasons...)
}

func isMapConflict(err error) bool {
	_, ok := errors.AsType[*MapConflictError](err)
	return ok
}

func outcomeUnknown(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.OutcomeUnknown
}

// statusError translates a node's status. It uses the fallback if the status names no reason.
func statusError(address string, s *statuspb.Status, fallback string) *Error {
	e := newError(fallback, "%s: %s", address, s.GetMessage())
	e.Details = map[string]string{}
	for _, detail := range status.FromProto(s).Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			e.Reason = detail.GetReason()
			e.Retryable = retryable(e.Reason)
			maps.Copy(e.Details, detail.GetMetadata())
		case *errdetails.RetryInfo:
			e.retryAfter = detail.GetRetryDelay().AsDuration()
		}
	}
	return e
}

func grpcError(address string, err error, fallback string) *Error {
	return statusError(address, status.Convert(err).Proto(), fallback)
}

// unaryError translates the failure of a call at a node that has greeted, and so offers the service.
func unaryError(address string, err error) *Error {
	if s := status.Convert(err); s.Code() == codes.Unimplemented && len(s.Details()) == 0 {
		return newError(ReasonNotBuilt, "%s does not know this call; check that all proxies on the way pass it on", address)
	}
	return grpcError(address, err, ReasonConnectionLost)
}
