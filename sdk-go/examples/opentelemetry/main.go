// This program records a visit, and prints the OpenTelemetry spans of its calls. Run it with the
// address of a node:
//
//	go run . 127.0.0.1:7400
//
// It is a module of its own, so that the SDK does not depend on OpenTelemetry.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"os"
	"time"

	"go.opentelemetry.io/otel/exporters/stdout/stdouttrace"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	quorate "quorate.dev/sdk-go"
)

func main() {
	if err := recordVisit(context.Background(), os.Args[1:], "last-visits/ada", os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func recordVisit(ctx context.Context, seeds []string, key string, spans io.Writer) (err error) {
	exporter, err := stdouttrace.New(stdouttrace.WithWriter(spans), stdouttrace.WithPrettyPrint())
	if err != nil {
		return err
	}
	provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter))
	defer func() { err = errors.Join(err, provider.Shutdown(ctx)) }()
	tracer := provider.Tracer("shop")

	client := quorate.New(quorate.Config{Seeds: seeds, Listener: tracing(tracer)})
	defer client.Close()
	visits := quorate.NewBucket(client, "default", quorate.Map()).With(quorate.Options{TTL: time.Hour})

	ctx, span := tracer.Start(ctx, "visit")
	defer span.End()
	_, err = visits.Update(ctx, key, func(pages map[string]string) (map[string]string, error) {
		pages["home"] = time.Now().Format(time.RFC3339)
		return pages, nil
	})
	return err
}
