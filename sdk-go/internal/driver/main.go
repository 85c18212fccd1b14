// The driver performs the steps of the conformance suite with this SDK. The protocol is described in
// integration-tests/sdk-conformance/README.md.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"

	quorate "quorate.dev/sdk-go"
)

type result = map[string]any

// client is a client of the SDK, with the calls that its listener has heard.
type client struct {
	*quorate.Client
	leases map[string]*takenLease
	// nextPage continues the latest watch.
	nextPage func(step) (result, error)

	mu           sync.Mutex
	heard        []string
	lastAttempts int
}

type takenLease struct {
	*quorate.Lease
	losses atomic.Int64
}

var clients = map[string]*client{}

func main() {
	steps, results := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for steps.More() {
		var next step
		check(steps.Decode(&next))
		answer, err := perform(next)
		if err != nil {
			answer = describe(err)
		}
		check(results.Encode(answer))
	}
}

func perform(s step) (result, error) {
	c := clients[s.Client]
	switch s.Op {
	case "connect":
		clients[s.Client] = connect(s)
		return result{}, nil
	case "close":
		c.Close()
		return result{}, nil
	case "rotateToken":
		return result{}, c.RotateToken(s.Token)
	case "page":
		if s.Partition == nil && s.Index == nil {
			return c.nextPage(s)
		}
	case "heard":
		return result{"calls": c.heard, "attempts": c.lastAttempts}, nil
	}
	switch s.Codec {
	case "json":
		return onBucket(s, quorate.JSON[string](nil), s.changeText)
	case "latest":
		return onBucket(s, quorate.JSON(quorate.Latest[string]), s.changeText)
	case "document":
		return onBucket(s, quorate.JSON[map[string]any](nil), mergeInto[map[string]any](s))
	case "exactDocument":
		return onBucket(s, quorate.ExactJSON[map[string]any](nil), mergeInto[map[string]any](s))
	case "order", "droppingOrder", "firstOrder", "latestOrder":
		return onBucket(s, orderCodec(s.Codec), mergeInto[order](s))
	case "text":
		return onBucket(s, quorate.Text(nil), s.changeText)
	case "integer":
		return onBucket(s, quorate.Integer(), s.changeCounter)
	case "hex":
		return onBucket(s, hexCodec, s.changeText)
	case "set":
		//lint:ignore SA1019 The suite checks that the deprecated codec keeps working.
		return onBucket(s, quorate.Set(), s.changeSet)
	case "map":
		return onBucket(s, quorate.Map(), s.changeMap)
	case "counter":
		//lint:ignore SA1019 The suite checks that the deprecated codec keeps working.
		return onBucket(s, quorate.Counter(), s.changeCounter)
	}
	return nil, fmt.Errorf("unknown codec %q", s.Codec)
}

func connect(s step) *client {
	c := &client{heard: []string{}, leases: map[string]*takenLease{}}
	config := quorate.Config{Seeds: s.Seeds, Token: s.Token, Datacenter: s.Datacenter}
	//lint:ignore SA1019 The deprecated counter needs it.
	config.Writer = s.Writer
	if s.CA != "" {
		config.TLS = must(quorate.LoadTLS(quorate.TLSFiles{CA: s.CA, Certificate: s.Certificate}))
	}
	if s.Listener != "" {
		config.Listener = c.record
	}
	c.Client = quorate.New(config)
	return c
}

func (c *client) record(_ context.Context, call quorate.CallInfo) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heard = append(c.heard, fmt.Sprintf("%s %s %s %s", call.Operation, call.Bucket, call.Key, reasonOrOK(call.Err)))
	c.lastAttempts = call.Attempts
}

func describe(err error) result {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		reasons := result{}
		for _, each := range joined.Unwrap() {
			reasons[sdkError(each).Key] = sdkError(each).Reason
		}
		return result{"errors": reasons}
	}
	e := sdkError(err)
	failed := [][]any{}
	for _, each := range e.Failed {
		failed = append(failed, []any{each.Index, each.Bucket, each.Key, each.Condition})
	}
	described := result{
		"error": e.Reason, "unknown": e.OutcomeUnknown, "retryable": e.Retryable, "details": e.Details, "message": e.Message,
		"failed": failed, "key": nil, "requestId": e.RequestID,
	}
	if conflict, ok := errors.AsType[*quorate.MapConflictError](err); ok {
		described["maps"], described["context"] = conflict.Siblings, hex.EncodeToString(conflict.Context)
	}
	if e.Key != "" {
		described["key"] = e.Key
	}
	return described
}

func reasonOrOK(err error) string {
	if err == nil {
		return "OK"
	}
	return sdkError(err).Reason
}

// sdkError ends the driver if the error is not one of the SDK.
func sdkError(err error) *quorate.Error {
	e, ok := errors.AsType[*quorate.Error](err)
	if !ok {
		log.Fatal(err)
	}
	return e
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
