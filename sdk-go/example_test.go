package quorate_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"slices"
	"time"

	quorate "quorate.dev/sdk-go"
)

type Profile struct{ Name, City string }

var (
	ctx      = context.Background()
	seeds    = []string{os.Getenv("QUORATE_TEST_SEED")}
	client   = quorate.New(quorate.Config{Seeds: seeds, Timeout: time.Minute})
	profiles = quorate.NewBucket(client, "default", quorate.JSON(quorate.Latest[Profile]))
)

func ExampleLoadTLS() {
	tlsConfig, err := quorate.LoadTLS(quorate.TLSFiles{CA: "ca.crt"})
	if err != nil {
		log.Fatal(err)
	}
	client := quorate.New(quorate.Config{
		Seeds: []string{"n1:7400", "n2:7400"},
		TLS:   tlsConfig,
		Token: os.Getenv("QUORATE_TOKEN"),
	})
	defer client.Close()
}

func ExampleClient_RotateToken() {
	token, err := os.ReadFile("shop.token")
	if err != nil {
		log.Fatal(err)
	}
	if err := client.RotateToken(string(token)); err != nil {
		log.Fatal(err)
	}
}

func ExampleBucket() {
	type Profile struct{ Name, City string }
	profiles := quorate.NewBucket(client, "default", quorate.JSON(quorate.Latest[Profile]))

	if err := profiles.Put(ctx, "gophers/ada", Profile{Name: "Ada", City: "Oslo"}); err != nil {
		log.Fatal(err)
	}
	profile, found, err := profiles.Get(ctx, "gophers/ada")
	if err != nil {
		log.Fatal(err)
	}
	if found {
		fmt.Println(profile.City)
	}
	if err := profiles.Delete(ctx, "gophers/ada"); err != nil {
		log.Fatal(err)
	}
}

func ExampleError() {
	err := profiles.With(quorate.Options{IfAbsent: true}).Put(ctx, "gophers/ken", Profile{Name: "Ken"})
	var failure *quorate.Error
	switch {
	case err == nil:
		fmt.Println("The name is yours.")
	case errors.As(err, &failure) && failure.OutcomeUnknown:
		fmt.Println("The profile may have been stored. Read it before you try again.")
	case errors.As(err, &failure) && failure.Reason == quorate.ReasonPreconditionFailed:
		fmt.Println("The name is taken.")
	default:
		log.Fatal(err)
	}
}

func ExampleBucket_Update() {
	balances := quorate.NewBucket(client, "names", quorate.JSON[int](nil))
	balance, err := balances.Update(ctx, "gopher-balance", func(old int) (int, error) { return min(old+30, 100), nil })
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(balance)
}

func ExampleMap() {
	settings := quorate.NewBucket(client, "default", quorate.Map())
	_, err := settings.Update(ctx, "gopher-settings/ada", func(own map[string]string) (map[string]string, error) {
		own["theme"] = "dark"
		return own, nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func ExampleBucket_Increment() {
	views, err := client.Bucket("views").Increment(ctx, "gopher-home", 1)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(views)
}

func ExampleBucket_Add() {
	carts := client.Bucket("carts")
	if err := carts.Add(ctx, "gopher-ada", "book", "pen"); err != nil {
		log.Fatal(err)
	}
	if err := carts.Remove(ctx, "gopher-ada", "pen"); err != nil {
		log.Fatal(err)
	}
	items, err := carts.Members(ctx, "gopher-ada")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(items)
}

func ExampleTransactWithResult() {
	stock, orders := quorate.NewBucket(client, "names", quorate.Integer()), client.Bucket("names")
	if err := stock.Put(ctx, "gopher-pens", 5); err != nil {
		log.Fatal(err)
	}
	placed, err := quorate.TransactWithResult(ctx, client, func(tx *quorate.Tx) (bool, error) {
		order := orders.Item("gopher-order-17")
		if _, found, err := order.Get(tx); err != nil || found {
			return false, err
		}
		tx.Apply(order.Put("2 pens"), stock.Item("gopher-pens").Increment(-2).AtLeast(0))
		return true, nil
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(placed)
}

func ExampleClient_Transaction() {
	stock, orders := quorate.NewBucket(client, "names", quorate.Integer()), client.Bucket("names")
	_, err := client.Transaction(
		orders.Item("gopher-order-17").IfValue("2 pens").Put("9 pens"),
		stock.Item("gopher-pens").Increment(-7).AtLeast(0),
	).Commit(ctx)
	if failure, ok := errors.AsType[*quorate.Error](err); ok && failure.Reason == quorate.ReasonPreconditionFailed {
		for _, failed := range failure.Failed {
			fmt.Println(failed.Key, failed.Condition) // gopher-pens at_least
		}
	} else if err != nil {
		log.Fatal(err)
	}
}

func ExampleBucket_Lease() {
	lease, err := client.Bucket("names").Lease(ctx, "gopher-nightly", 30*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	defer lease.Release(ctx)
	work, cancel := lease.WorkContext(ctx)
	defer cancel()
	slog.InfoContext(work, "exporting", "fence", lease.Fence())
}

func ExampleBucket_AwaitLease() {
	names := client.Bucket("names").With(quorate.Options{Holder: "10.0.0.7:8080"})
	lease, err := names.AwaitLease(ctx, "gopher-leader", 10*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	defer lease.Release(ctx)
	lease.OnLost(func(err error) { slog.Error("deposed", "error", err) })
	leader, held, err := names.LeaseHolder(ctx, "gopher-leader") // Any process can ask this.
	fmt.Println(leader, held, err)
}

func ExampleBucket_With() {
	sessions := quorate.NewBucket(client, "default", quorate.Text(quorate.Latest[string])).
		With(quorate.Options{TTL: 30 * time.Minute, Touch: 30 * time.Minute})

	if err := sessions.Put(ctx, "gopher-sessions/7f3a", "ada"); err != nil {
		log.Fatal(err)
	}
	session, err := sessions.Read(ctx, "gopher-sessions/7f3a")
	if err != nil {
		log.Fatal(err)
	}
	if at, expires := session.ExpiresAt(); expires {
		fmt.Println("The session ends at", at)
	}
}

func ExampleBucket_Read() {
	scores := quorate.NewBucket(client, "default", quorate.JSON(slices.Max[[]int]))
	seen, err := scores.Read(ctx, "gopher-record")
	if err != nil {
		log.Fatal(err)
	}
	siblings, err := seen.Siblings()
	if err != nil {
		log.Fatal(err)
	}
	best := slices.Max(append(siblings, 420))
	written, err := scores.With(quorate.Options{Context: seen.Context}).PutWithResult(ctx, seen.Key, best)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("Stored on", written.Report.Nodes)
}

func ExampleBucket_GetMany() {
	found, err := profiles.GetMany(ctx, "gophers/ada", "gophers/ken")
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, each := range joined.Unwrap() {
			var failure *quorate.Error
			if errors.As(each, &failure) {
				log.Printf("%s could not be read: %s", failure.Key, failure.Reason)
			}
		}
	}
	fmt.Println(len(found), "profiles")
}

func ExamplePartition() {
	room := client.Bucket("messages").Partition("gophers/private")
	if err := room.Put(ctx, quorate.NumberKey(17), "hello"); err != nil {
		log.Fatal(err)
	}
	page, err := room.Page(ctx, quorate.PartitionOptions{Reverse: true, Limit: 20}, "")
	if err != nil {
		log.Fatal(err)
	}
	for _, entry := range page.Entries {
		text, err := entry.Value()
		fmt.Println(entry.SortKey, text, err)
	}
	deleted, err := room.DeleteBefore(ctx, quorate.NumberKey(100))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(deleted, "messages deleted")
}

func ExampleBucket_Query() {
	messages := client.Bucket("messages")
	if err := messages.Put(ctx, "gopher-chat/000042", "hello"); err != nil {
		log.Fatal(err)
	}
	for entry, err := range messages.Query(ctx, "gopher-chat/", quorate.QueryOptions{Reverse: true, Limit: 20}) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(entry.Key)
	}
	deleted, err := messages.DeleteRange(ctx, "gopher-chat/", quorate.QueryOptions{End: "gopher-chat/000100"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(deleted, "messages deleted")
}

func ExampleBucket_Scan() {
	for entry, err := range profiles.Scan(ctx, "gophers/") {
		if err != nil {
			log.Fatal(err)
		}
		profile, err := entry.Value()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(entry.Key, profile.Name)
	}
}

func ExampleScanner() {
	scanner, err := profiles.Scanner(quorate.ScanOptions{
		Prefix:      "gophers/",
		KeysOnly:    true,
		ResumeAfter: os.Getenv("RESUME_AFTER"),
	})
	if err != nil {
		log.Fatal(err)
	}
	for entry, err := range scanner.All(ctx) {
		if err != nil {
			log.Fatalf("%v; continue with RESUME_AFTER=%s", err, scanner.Position())
		}
		fmt.Println(entry.Key)
	}
}

func ExampleBucket_Watch() {
	options := quorate.WatchOptions{Prefix: "gophers/", Existing: true, Cursor: os.Getenv("CURSOR")}
	for page, err := range profiles.Watch(ctx, options) {
		if err != nil {
			log.Fatalf("%v; the last cursor was %s", err, options.Cursor)
		}
		for _, entry := range page.Entries {
			fmt.Println(entry.Key, entry.Found())
		}
		options.Cursor = page.Cursor
	}
}

func ExampleListener() {
	logSlowCalls := func(ctx context.Context, call quorate.CallInfo) {
		if call.Duration > 100*time.Millisecond {
			slog.WarnContext(ctx, "slow call", "operation", call.Operation, "attempts", call.Attempts, "error", call.Err)
		}
	}
	client := quorate.New(quorate.Config{Seeds: seeds, Listener: logSlowCalls})
	defer client.Close()
}
