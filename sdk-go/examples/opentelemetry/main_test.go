package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"os"
	"testing"
	"time"
)

type printedSpan struct {
	Name                string
	SpanContext, Parent struct{ SpanID string }
	StartTime, EndTime  time.Time
	Status              struct{ Code, Description string }
}

// visit runs the example, and returns its spans by name.
func visit(t *testing.T, seeds ...string) (map[string]printedSpan, error) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var printed bytes.Buffer
	err := recordVisit(ctx, seeds, rand.Text(), &printed)
	spans := map[string]printedSpan{}
	for decoder := json.NewDecoder(&printed); decoder.More(); {
		var span printedSpan
		if err := decoder.Decode(&span); err != nil {
			t.Fatal(err)
		}
		spans[span.Name] = span
	}
	return spans, err
}

func TestCallsAreChildrenOfTheCallersSpan(t *testing.T) {
	seed := os.Getenv("QUORATE_TEST_SEED")
	if seed == "" {
		t.Skip("QUORATE_TEST_SEED names no cluster")
	}
	spans, err := visit(t, seed)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"get default", "put default"} {
		if span := spans[name]; span.Parent != spans["visit"].SpanContext || !span.EndTime.After(span.StartTime) {
			t.Errorf("got %+v, want %q as a child of the visit", spans, name)
		}
	}
}

func TestAFailedCallMarksItsSpan(t *testing.T) {
	spans, err := visit(t)
	if status := spans["get default"].Status; err == nil || status.Code != "Error" || status.Description != "CONNECT_FAILED" {
		t.Errorf("got %+v and %v, want a failed get", spans, err)
	}
}
