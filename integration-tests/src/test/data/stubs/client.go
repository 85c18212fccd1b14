// StubClient fills in the manual's lines, and describes the input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	kv "quorate.dev/sdk-go/internal/kvpb"
)

func main() {
	// CONNECT
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if answer, err := call(connection, lines.Text()); err != nil {
			fmt.Printf("%q\n", err)
		} else {
			fmt.Println("ok", answer)
		}
	}
}

func call(connection *grpc.ClientConn, line string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if key, value, isPut := strings.Cut(line, " "); isPut {
		var answer kv.PutResponse
		err := connection.Invoke(ctx, "/quorate.kv.v1.KvService/Put", &kv.PutRequest{Key: []byte(key), Value: []byte(value)}, &answer)
		return answer.GetReport().GetCoordinator(), err
	}
	var answer kv.GetResponse
	err := connection.Invoke(ctx, "/quorate.kv.v1.KvService/Get", &kv.GetRequest{Key: []byte(line)}, &answer)
	var values []string
	for _, sibling := range answer.GetSiblings() {
		values = append(values, string(sibling.Value))
	}
	return strings.Join(values, " "), err
}
