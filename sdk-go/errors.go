package quorate

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/status"
)

// Error is the failure of a call; get it with [errors.As].
type Error struct {
	Reason         string            // for example "OVERLOADED"; docs/errors.md has all
	Message        string            // with the next step
	Details        map[string]string // the numbers that the node gave
	Key            string            // of the call, if it has one
	Retryable      bool              // the same call may succeed later
	OutcomeUnknown bool              // the write may have been applied, or may be applied later

	retryAfter time.Duration
	cause      error
}

func newError(reason, format string, values ...any) *Error {
	return &Error{Reason: reason, Message: fmt.Sprintf(format, values...), Retryable: retryable(reason)}
}

func (e *Error) Error() string {
	text := fmt.Sprintf("quorate: key %q: %s (%s)", e.Key, e.Message, e.Reason)
	if e.OutcomeUnknown {
		text += "; the write may have been applied"
	}
	return text
}

// Unwrap returns the error of the context or the codec, if that was the cause.
func (e *Error) Unwrap() error { return e.cause }

func keyError(key, reason string, cause error) error {
	return &Error{Reason: reason, Message: cause.Error(), Key: key, cause: cause}
}

// refused says whether a write has certainly not been applied, for one of these reasons.
func refused(err error, reasons ...string) bool {
	var e *Error
	return errors.As(err, &e) && !e.OutcomeUnknown && e.is(reasons...)
}

func (e *Error) is(reasons ...string) bool { return slices.Contains(reasons, e.Reason) }

// statusError reads a google.rpc.Status; fallback is the reason if it has none.
func statusError(address string, encoded message, fallback string) *Error {
	reason, details, delay := fallback, map[string]string{}, time.Duration(0)
	for packed := range encoded.repeated(3) {
		switch kind, detail := string(packed.fields()[1].data), packed.fields()[2].data; kind {
		case "type.googleapis.com/google.rpc.ErrorInfo":
			reason = string(detail.fields()[1].data)
			for pair := range detail.repeated(3) {
				details[string(pair.fields()[1].data)] = string(pair.fields()[2].data)
			}
		case "type.googleapis.com/google.rpc.RetryInfo":
			parts := detail.fields()[1].data.fields()
			delay = time.Duration(parts[1].number*1e9 + parts[2].number)
		}
	}
	e := newError(reason, "%s: %s", address, encoded.fields()[2].data)
	e.Details, e.retryAfter = details, delay
	return e
}

func grpcError(address string, err error, fallback string) *Error {
	encoded := message{}.bytes(2, []byte(status.Convert(err).Message()))
	for _, detail := range status.Convert(err).Proto().GetDetails() {
		encoded = encoded.bytes(3, message{}.bytes(1, []byte(detail.GetTypeUrl())).bytes(2, detail.GetValue()))
	}
	return statusError(address, encoded, fallback)
}
