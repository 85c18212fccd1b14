package quorate_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	quorate "quorate.dev/sdk-go"
)

type Profile struct{ Name, City string }

var (
	ctx      = context.Background()
	client   = quorate.New(quorate.Config{Seeds: []string{"127.0.0.1:7400"}})
	profiles = quorate.NewBucket(client, "profiles", quorate.JSON[Profile](nil))
)

func ExampleNew() {
	authority, err := os.ReadFile("ca.crt")
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(authority) {
		log.Fatal("ca.crt has no certificate: ", err)
	}
	client := quorate.New(quorate.Config{Seeds: []string{"n1:7400", "n2:7400"}, TLS: &tls.Config{RootCAs: roots}, Token: os.Getenv("TOKEN")})
	defer client.Close()
}

func ExampleNewBucket() {
	images := quorate.NewBucket(client, "images", quorate.Bytes())
	fmt.Println(images.Put(ctx, "logo", []byte{1, 2, 3}))
}

func ExampleJSON() {
	profiles := quorate.NewBucket(client, "profiles", quorate.JSON(quorate.Latest[Profile]))
	fmt.Println(profiles.Get(ctx, "alice"))
}

func ExampleSet() {
	carts := quorate.NewBucket(client, "carts", quorate.Set())
	fmt.Println(carts.Update(ctx, "alice", func(cart []string) ([]string, error) {
		return slices.DeleteFunc(append(cart, "book"), func(item string) bool { return item == "lamp" }), nil
	}))
}

func ExampleMap() {
	users := quorate.NewBucket(client, "users", quorate.Map())
	fmt.Println(users.Update(ctx, "alice", func(user map[string]string) (map[string]string, error) {
		user["city"] = "Oslo"
		return user, nil
	}))
}

func ExampleCounter() {
	visits := quorate.NewBucket(client, "visits", quorate.Counter())
	fmt.Println(visits.Update(ctx, "home", func(count int64) (int64, error) { return count + 1, nil }))
}

func ExampleBucket_Get() {
	if profile, found, err := profiles.Get(ctx, "alice"); err == nil && found {
		fmt.Println(profile.City)
	}
}

func ExampleBucket_Put() {
	var failure *quorate.Error
	if err := profiles.Put(ctx, "alice", Profile{"Alice", "Oslo"}); errors.As(err, &failure) {
		fmt.Println(failure.Reason, failure.OutcomeUnknown)
	}
}

func ExampleBucket_With() {
	fmt.Println(profiles.With(quorate.Options{TTL: time.Hour, IfAbsent: true}).Put(ctx, "guest", Profile{}))
}

func ExampleBucket_WithOnly() {
	guests := profiles.With(quorate.Options{TTL: time.Hour})
	fmt.Println(guests.WithOnly(quorate.Options{Consistency: quorate.All}).Put(ctx, "member", Profile{})) // without the TTL
}

func ExampleBucket_Read() {
	seen, _ := profiles.Read(ctx, "alice")
	if siblings, err := seen.Siblings(); err == nil && seen.Found() {
		fmt.Println(profiles.With(quorate.Options{Context: seen.Context}).Put(ctx, "alice", siblings[0]))
	}
}

func ExampleBucket_Delete() {
	fmt.Println(profiles.Delete(ctx, "alice"))
}

func ExampleBucket_Update() {
	fmt.Println(profiles.Update(ctx, "alice", func(old Profile) (Profile, error) {
		if old.Name == "" {
			return old, quorate.ErrDelete
		}
		return Profile{old.Name, "Bergen"}, nil
	}))
}

func ExampleBucket_GetMany() {
	fmt.Println(profiles.GetMany(ctx, "alice", "bob"))
}

func ExampleBucket_PutMany() {
	fmt.Println(profiles.PutMany(ctx, map[string]Profile{"alice": {City: "Oslo"}, "bob": {City: "Rome"}}))
}

func ExampleBucket_Scan() {
	for entry, err := range profiles.Scan(ctx, "eu/") {
		if err != nil {
			log.Fatal(err)
		}
		profile, err := entry.Value()
		fmt.Println(entry.Key, profile, err)
	}
}
