// Unary calls with the bytes of UnaryCallsIT.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

type raw struct{}

func (raw) Name() string                       { return "proto" }
func (raw) Marshal(m any) ([]byte, error)      { return m.([]byte), nil }
func (raw) Unmarshal(data []byte, m any) error { *m.(*[]byte) = data; return nil }

func main() {
	connection, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	var method, digits, compression, name, value string
	for lines := bufio.NewReader(os.Stdin); ; {
		if _, err := fmt.Fscan(lines, &method, &digits, &compression, &name, &value); err != nil {
			return
		}
		var request, answer []byte
		var trailers metadata.MD
		_, _ = fmt.Sscanf(digits, "x%x", &request)
		ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), name, value), 20*time.Second)
		result := status.Convert(connection.Invoke(ctx, method, request, &answer, grpc.ForceCodec(raw{}), grpc.UseCompressor(compression), grpc.Trailer(&trailers)))
		cancel()
		for _, details := range trailers.Get("grpc-status-details-bin") {
			answer = []byte(details)
		}
		fmt.Printf("%d x%x x%x\n", result.Code(), answer, result.Message())
	}
}
