// The driver does what the conformance suite asks for; integration-tests/sdk-conformance/README.md has the protocol.
package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	quorate "quorate.dev/sdk-go"
)

type step struct {
	Op, Client, Bucket, Codec, Key, Prefix string
	CA, Token, Writer, Datacenter          string
	Consistency, Context, Append           string
	Seeds, Clients, Keys, Add, Remove      []string
	Value, Values, To                      json.RawMessage
	Assign                                 map[string]*string
	Timeout, TTL                           time.Duration // in milliseconds
	Times                                  int
	Plus                                   int64
	IfAbsent, IfCurrent, KeepTTL           bool
}

type result = map[string]any

var clients = map[string]*quorate.Client{}

func main() {
	for steps, results := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); steps.More(); {
		var next step
		must(0, steps.Decode(&next))
		answer, err := perform(next)
		if err != nil {
			answer = describe(err)
		}
		must(0, results.Encode(answer))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func describe(err error) result {
	var failure *quorate.Error
	if joined, many := err.(interface{ Unwrap() []error }); many {
		reasons := result{}
		for _, each := range joined.Unwrap() {
			errors.As(each, &failure)
			reasons[failure.Key] = failure.Reason
		}
		return result{"errors": reasons}
	}
	if !errors.As(err, &failure) {
		log.Fatal(err)
	}
	return result{"error": failure.Reason, "unknown": failure.OutcomeUnknown, "retryable": failure.Retryable, "details": failure.Details}
}

func perform(s step) (result, error) {
	text := func(old string) (string, error) {
		if string(s.To) == "null" {
			return "", quorate.ErrDelete
		} else if s.To != nil {
			return decoded[string](s.To), nil
		}
		return old + s.Append, nil
	}
	switch {
	case s.Op == "connect":
		config := quorate.Config{Seeds: s.Seeds, Token: s.Token, Writer: s.Writer, Datacenter: s.Datacenter}
		if s.CA != "" {
			config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
			config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(s.CA)))
		}
		clients[s.Client] = quorate.New(config)
	case s.Op == "close":
		clients[s.Client].Close()
	case s.Codec == "json":
		return onBucket(s, quorate.JSON[string](nil), text)
	case s.Codec == "latest":
		return onBucket(s, quorate.JSON(quorate.Latest[string]), text)
	case s.Codec == "hex":
		return onBucket(s, quorate.Codec[string]{
			Encode: func(digits string) ([]byte, error) { return quorate.Bytes().Encode(must(hex.DecodeString(digits))) },
			Decode: func(stored []byte) (string, error) {
				return hex.EncodeToString(must(quorate.Bytes().Decode(stored))), nil
			},
		}, text)
	case s.Codec == "set":
		return onBucket(s, quorate.Set(), func(items []string) ([]string, error) {
			return slices.DeleteFunc(append(items, s.Add...), func(item string) bool { return slices.Contains(s.Remove, item) }), nil
		})
	case s.Codec == "map":
		return onBucket(s, quorate.Map(), func(entries map[string]string) (map[string]string, error) {
			for name, value := range s.Assign {
				if delete(entries, name); value != nil {
					entries[name] = *value
				}
			}
			return entries, nil
		})
	case s.Codec == "counter":
		return onBucket(s, quorate.Counter(), func(count int64) (int64, error) { return count + s.Plus, nil })
	}
	return result{}, nil
}

func decoded[T any](text json.RawMessage) (value T) {
	must(0, json.Unmarshal(text, &value))
	return value
}

func onBucket[T any](s step, codec quorate.Codec[T], change func(T) (T, error)) (result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), s.Timeout*time.Millisecond)
	defer cancel()
	level := slices.Index([]string{"", "one", "quorum", "all", "local_quorum"}, s.Consistency)
	options := quorate.Options{Consistency: quorate.Consistency(level), TTL: s.TTL * time.Millisecond, KeepTTL: s.KeepTTL}
	if s.Context != "" {
		options.Context = must(hex.DecodeString(s.Context))
	}
	// With is called twice, so that every situation with an option also checks that the second call keeps it.
	bucketOf := func(client string) quorate.Bucket[T] {
		return quorate.NewBucket(clients[client], s.Bucket, codec).With(options).With(quorate.Options{IfAbsent: s.IfAbsent, IfCurrent: s.IfCurrent})
	}
	bucket := bucketOf(s.Client)
	switch s.Op {
	case "get":
		value, found, err := bucket.Get(ctx, s.Key)
		if !found {
			return result{"value": nil}, err
		}
		return result{"value": value}, nil
	case "read":
		seen, err := bucket.Read(ctx, s.Key)
		return result{"siblings": must(seen.Siblings()), "context": hex.EncodeToString(seen.Context)}, err
	case "put":
		return result{}, bucket.Put(ctx, s.Key, decoded[T](s.Value))
	case "race":
		outcomes := make([]any, len(s.Clients))
		var all sync.WaitGroup
		for i, client := range s.Clients {
			all.Go(func() {
				outcomes[i] = "OK"
				if err := bucketOf(client).Put(ctx, s.Key, decoded[T]([]byte(strconv.Quote(client)))); err != nil {
					outcomes[i] = describe(err)["error"]
				}
			})
		}
		all.Wait()
		return result{"outcomes": outcomes}, nil
	case "delete":
		return result{}, bucket.Delete(ctx, s.Key)
	case "update":
		values, failures := make([]T, max(s.Times, 1)), make([]error, max(s.Times, 1))
		var all sync.WaitGroup
		for i := range values {
			all.Go(func() { values[i], failures[i] = bucket.Update(ctx, s.Key, change) })
		}
		all.Wait()
		return result{"value": values[0]}, cmp.Or(failures...)
	case "getMany":
		values, err := bucket.GetMany(ctx, s.Keys...)
		return result{"values": values}, err
	case "putMany":
		return result{}, bucket.PutMany(ctx, decoded[map[string]T](s.Values))
	}
	values, count := map[string]T{}, 0
	for entry, err := range bucket.Scan(ctx, s.Prefix) {
		if err != nil {
			return nil, err
		}
		values[entry.Key], count = must(entry.Value()), count+1
	}
	return result{"values": values, "count": count}, nil
}
