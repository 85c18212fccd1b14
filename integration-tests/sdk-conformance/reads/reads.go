// Reads by single calls of the generated stubs and through the SDK, by turns. Prints the two rates of each turn.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	quorate "quorate.dev/sdk-go"
	kv "shop/quorate/kv/v1"
)

func rate(inFlight int, read func(key string) ([]byte, error)) int {
	var count atomic.Int64
	var users sync.WaitGroup
	began := time.Now()
	for range inFlight {
		users.Go(func() {
			for time.Since(began) < time.Second {
				if value, err := read("key" + strconv.FormatInt(count.Add(1)%10000, 10)); len(value) != 100 {
					log.Fatal(err)
				}
			}
		})
	}
	users.Wait()
	return int(float64(count.Load()) / time.Since(began).Seconds())
}

func main() {
	inFlight, _ := strconv.Atoi(os.Args[2])
	turns, _ := strconv.Atoi(os.Args[3])
	connection, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	stub := kv.NewKvServiceClient(connection)
	single := func(key string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		answer, err := stub.Get(ctx, &kv.GetRequest{Key: []byte(key)})
		if err != nil {
			return nil, err
		}
		return answer.Siblings[0].Value, nil
	}
	bucket := quorate.NewBucket(quorate.New(quorate.Config{Seeds: os.Args[1:2]}), "default", quorate.Bytes())
	pipelined := func(key string) ([]byte, error) {
		value, _, err := bucket.Get(context.Background(), key)
		return value, err
	}
	for range turns {
		fmt.Println(rate(inFlight, single), rate(inFlight, pipelined))
	}
}
