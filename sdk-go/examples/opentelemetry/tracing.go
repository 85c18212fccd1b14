package main

import (
	"context"
	"errors"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	quorate "quorate.dev/sdk-go"
)

// tracing returns a listener that records each call as a child of the caller's span. It leaves out
// the key, which may hold personal data.
func tracing(tracer trace.Tracer) quorate.Listener {
	return func(ctx context.Context, call quorate.CallInfo) {
		_, span := tracer.Start(ctx, string(call.Operation)+" "+call.Bucket,
			trace.WithSpanKind(trace.SpanKindClient),
			trace.WithTimestamp(call.Start),
			trace.WithAttributes(
				attribute.String("db.system.name", "quorate"),
				attribute.String("db.operation.name", string(call.Operation)),
				attribute.String("db.collection.name", call.Bucket),
				attribute.Int("quorate.attempts", call.Attempts),
			),
		)
		if failure, ok := errors.AsType[*quorate.Error](call.Err); ok {
			span.SetAttributes(attribute.String("error.type", failure.Reason))
			span.SetStatus(codes.Error, failure.Reason)
		}
		span.End(trace.WithTimestamp(call.Start.Add(call.Duration)))
	}
}
