package quorate

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"
)

// silent returns a bucket whose only seed accepts a connection, and then runs the function in place of any answer.
func silent(t *testing.T, connected func(*Client)) Bucket[[]byte] {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	client := New(Config{Seeds: []string{listener.Addr().String()}, Timeout: time.Minute})
	t.Cleanup(func() { client.Close(); _ = listener.Close() })
	go func() {
		if connection, err := listener.Accept(); err == nil {
			connected(client)
			<-t.Context().Done()
			_ = connection.Close()
		}
	}()
	return NewBucket(client, "default", Bytes())
}

func expect(t *testing.T, err error, reason string, cause error) {
	var failure *Error
	if !errors.As(err, &failure) || failure.Reason != reason || failure.Key != "key" || failure.OutcomeUnknown || errors.Unwrap(err) != cause {
		t.Errorf("got %#v", err)
	}
}

func TestACancelledContextEndsTheCall(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	expect(t, silent(t, func(*Client) { cancel() }).Put(ctx, "key", nil), "INTERRUPTED", context.Canceled)
}

func TestTheDeadlineOfTheContextEndsTheCall(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	expect(t, silent(t, func(*Client) {}).Put(ctx, "key", nil), "DEADLINE", context.DeadlineExceeded)
}

func TestClosingEndsTheCall(t *testing.T) {
	expect(t, silent(t, (*Client).Close).Put(t.Context(), "key", nil), "CLIENT_CLOSED", nil)
}
