// This program links the SDK beside its own stubs of the same .proto files. If the two registered the
// same file or message, the protobuf runtime would panic before main.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/reflect/protoregistry"

	quorate "quorate.dev/sdk-go"
	"shop/kvv1"
)

func main() {
	registered, err := protoregistry.GlobalTypes.FindMessageByName("quorate.kv.v1.GetRequest")
	if err != nil {
		log.Fatal(err)
	}
	if _, own := registered.New().Interface().(*kvv1.GetRequest); !own {
		log.Fatal("the public name of GetRequest does not belong to the program's stubs")
	}
	if seed := os.Getenv("QUORATE_TEST_SEED"); seed != "" {
		if err := writeWithSDKAndReadWithStubs(seed); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println("The SDK", quorate.Version, "works beside the program's own stubs.")
}

func writeWithSDKAndReadWithStubs(seed string) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := quorate.New(quorate.Config{Seeds: []string{seed}})
	defer client.Close()
	key := rand.Text()
	bucket := quorate.NewBucket(client, "default", quorate.Text(nil)).With(quorate.Options{TTL: time.Hour})
	if err := bucket.Put(ctx, key, "book"); err != nil {
		return err
	}

	channel, err := grpc.NewClient(seed, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer channel.Close()
	var response kvv1.GetResponse
	if err := channel.Invoke(ctx, "/quorate.kv.v1.KvService/Get", &kvv1.GetRequest{Key: []byte(key)}, &response); err != nil {
		return err
	}
	if len(response.Siblings) != 1 || string(response.Siblings[0].Value) != "book" {
		return fmt.Errorf("the stubs have read %v, want the value book", &response)
	}
	return nil
}
