package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"iter"
	"strconv"
	"sync"
	"time"

	quorate "quorate.dev/sdk-go"
)

func onBucket[T any](s step, codec quorate.Codec[T], change func(T) (T, error)) (result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), millis(s.Timeout))
	defer cancel()
	bucket := bucketOf(s, s.Client, codec)
	if s.Partition != nil {
		return onPartition(ctx, s, bucket.Partition(*s.Partition), change)
	}
	if s.Index != nil && (s.Op == "query" || s.Op == "page" || s.Op == "count") {
		return onIndex(ctx, s, bucket.Index(*s.Index))
	}
	switch s.Op {
	case "get":
		value, found, err := bucket.Get(ctx, s.parseKey(s.Key))
		if !found {
			return result{"value": nil}, err
		}
		return result{"value": value}, nil
	case "transact":
		return commit(ctx, s, codec)
	case "transactFunction":
		return transactFunction(ctx, s, codec), nil
	case "transactGet":
		return transactGet(ctx, s, codec)
	case "read":
		return read(ctx, s, bucket)
	case "put":
		if s.Times > 0 {
			return together(s.Times, func(int) error { return bucket.Put(ctx, s.parseKey(s.Key), decode[T](s.Value)) })
		}
		return written(bucket.PutWithResult(ctx, s.parseKey(s.Key), decode[T](s.Value)))
	case "delete":
		return written(bucket.DeleteWithResult(ctx, s.parseKey(s.Key)))
	case "increment":
		return increment(ctx, s, bucket)
	case "add", "remove":
		apply, items := bucket.Add, decode[[]T](s.Items)
		if s.Op == "remove" {
			apply = bucket.Remove
		}
		if s.Apart {
			return together(len(items), func(i int) error { return apply(ctx, s.parseKey(s.Key), items[i]) })
		}
		return result{}, apply(ctx, s.parseKey(s.Key), items...)
	case "members":
		members, err := bucket.Members(ctx, s.parseKey(s.Key))
		return result{"members": members}, err
	case "lease":
		return lease(ctx, s, bucket)
	case "held":
		taken := clients[s.Client].leases[s.Key]
		return result{"held": taken.Held(), "losses": taken.losses.Load()}, nil
	case "holder":
		name, held, err := bucket.LeaseHolder(ctx, s.parseKey(s.Key))
		if !held {
			return result{"holder": nil}, err
		}
		return result{"holder": name}, nil
	case "renew":
		return result{}, clients[s.Client].leases[s.Key].Renew(ctx)
	case "release":
		return result{}, clients[s.Client].leases[s.Key].Release(ctx)
	case "race":
		return race(ctx, s, codec), nil
	case "update":
		return update(ctx, s, bucket, change)
	case "getMany":
		values, err := bucket.GetMany(ctx, s.Keys...)
		return result{"values": values}, err
	case "putMany":
		return result{}, bucket.PutMany(ctx, decode[map[string]T](s.Values))
	case "deleteMany":
		return result{}, bucket.DeleteMany(ctx, s.Keys...)
	case "watch":
		clients[s.Client].nextPage = watch(s, bucket)
		return clients[s.Client].nextPage(s)
	case "scan":
		return scan(ctx, s, bucket)
	case "query":
		return list(s, bucket.Query(ctx, s.parseKey(s.Prefix), s.queryOptions()), 0)
	case "deleteRange":
		return deleted(bucket.DeleteRange(ctx, s.parseKey(s.Prefix), s.queryOptions()))
	}
	return nil, fmt.Errorf("unknown operation %q", s.Op)
}

// together makes so many calls at the same time, and waits for all.
func together(count int, call func(i int) error) (result, error) {
	failures := make([]error, count)
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { failures[i] = call(i) })
	}
	calls.Wait()
	return result{}, cmp.Or(failures...)
}

func reported(r quorate.Report) result {
	return result{"required": r.Required, "acknowledgements": r.Acknowledgements, "strict": r.Strict, "overwrote": r.Overwrote}
}

func written(write quorate.WriteResult, err error) (result, error) {
	answer := reported(write.Report)
	answer["written"] = hex.EncodeToString(write.Context)
	answer["version"] = fmt.Sprint(write.Version)
	return answer, err
}

func read[T any](ctx context.Context, s step, bucket quorate.Bucket[T]) (result, error) {
	seen, err := bucket.Read(ctx, s.parseKey(s.Key))
	if err != nil {
		return nil, err
	}
	answer := reported(seen.Report())
	answer["context"] = hex.EncodeToString(seen.Context)
	answer["version"] = fmt.Sprint(seen.Version())
	answer["expiresIn"] = nil
	if at, expires := seen.ExpiresAt(); expires {
		answer["expiresIn"] = time.Until(at).Milliseconds()
	}
	answer["siblings"], err = seen.Siblings()
	return answer, err
}

func race[T any](ctx context.Context, s step, codec quorate.Codec[T]) result {
	outcomes := make([]string, len(s.Clients))
	var racers sync.WaitGroup
	for i, name := range s.Clients {
		value := decode[T](must(json.Marshal(name)))
		racers.Go(func() { outcomes[i] = reasonOrOK(bucketOf(s, name, codec).Put(ctx, s.Key, value)) })
	}
	racers.Wait()
	return result{"outcomes": outcomes}
}

func update[T any](ctx context.Context, s step, bucket quorate.Bucket[T], change func(T) (T, error)) (result, error) {
	times := max(s.Times, 1)
	values, failures := make([]T, times), make([]error, times)
	// The token changes when the first update has ended, while the others are under way.
	rotate := sync.OnceFunc(func() {
		if s.RotateTo != "" {
			check(clients[s.Client].RotateToken(s.RotateTo))
		}
	})
	var updates sync.WaitGroup
	for i := range times {
		updates.Go(func() {
			values[i], failures[i] = bucket.Update(ctx, s.parseKey(s.Key), change)
			rotate()
		})
	}
	updates.Wait()
	return result{"value": values[0]}, cmp.Or(failures...)
}

func increment[T any](ctx context.Context, s step, bucket quorate.Bucket[T]) (result, error) {
	amount, times := must(strconv.ParseInt(cmp.Or(s.By, "1"), 10, 64)), max(s.Times, 1)
	if s.WithResult {
		counted, err := bucket.IncrementWithResult(ctx, s.parseKey(s.Key), amount)
		answer := result{"value": fmt.Sprint(counted.Value), "expiresAt": nil, "expiresIn": nil}
		if !counted.ExpiresAt.IsZero() {
			answer["expiresAt"], answer["expiresIn"] = time.Until(counted.ExpiresAt).Milliseconds(), counted.ExpiresIn.Milliseconds()
		}
		return answer, err
	}
	values, failures := make([]int64, times), make([]error, times)
	var increments sync.WaitGroup
	for i := range times {
		increments.Go(func() { values[i], failures[i] = bucket.Increment(ctx, s.parseKey(s.Key), amount) })
	}
	increments.Wait()
	return result{"value": fmt.Sprint(values[0])}, cmp.Or(failures...)
}

func lease[T any](ctx context.Context, s step, bucket quorate.Bucket[T]) (result, error) {
	take := bucket.Lease
	if s.Wait > 0 {
		waiting, cancel := context.WithTimeout(context.Background(), millis(s.Wait))
		defer cancel()
		ctx, take = waiting, bucket.AwaitLease
	} else if s.Forever {
		ctx, take = context.Background(), bucket.AwaitLease
	}
	taken, err := take(ctx, s.parseKey(s.Key), millis(s.TTL))
	if err != nil {
		return nil, err
	}
	kept := &takenLease{Lease: taken}
	if s.OnLost {
		taken.OnLost(func(error) { kept.losses.Add(1) })
	}
	clients[s.Client].leases[s.Key] = kept
	return result{"fence": fmt.Sprint(taken.Fence())}, nil
}

func scan[T any](ctx context.Context, s step, bucket quorate.Bucket[T]) (result, error) {
	scanner, err := bucket.Scanner(quorate.ScanOptions{
		Prefix: s.parseKey(s.Prefix), KeysOnly: s.KeysOnly, PageSize: s.PageSize, ResumeAfter: s.Resume,
	})
	if err != nil {
		return nil, err
	}
	answer, err := list(s, scanner.All(ctx), s.Limit)
	if err == nil {
		answer["position"] = scanner.Position()
	}
	return answer, err
}

// list takes so many entries, or all if stopAfter is 0.
func list[T any](s step, entries iter.Seq2[quorate.Versioned[T], error], stopAfter int) (result, error) {
	keys, values, parts := []string{}, map[string]T{}, result{}
	for entry, err := range entries {
		if err != nil {
			return nil, err
		}
		key := s.formatKey(entry.Key)
		keys, parts[key] = append(keys, key), partsOf(entry)
		if !s.KeysOnly {
			if values[key], err = entry.Value(); err != nil {
				return nil, err
			}
		}
		if len(keys) == stopAfter {
			break
		}
	}
	answer := result{"keys": keys, "count": len(keys)}
	if !s.KeysOnly {
		answer["values"] = values
	}
	if s.Parts {
		answer["parts"] = parts
	}
	return answer, nil
}

func partsOf[T any](entry quorate.Versioned[T]) [2]any {
	if entry.SortKey == (quorate.SortKey{}) {
		return [2]any{}
	}
	return [2]any{entry.PartitionKey, entry.SortKey}
}

// watch returns the function that reads the next page. The watch outlives its step, so it has a deadline of its own.
func watch[T any](s step, bucket quorate.Bucket[T]) func(step) (result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	pages := bucket.Watch(ctx, quorate.WatchOptions{
		Prefix: s.Prefix, Existing: s.Existing, Cursor: s.Cursor, Part: s.Part[0], Parts: s.Part[1],
	})
	next, stop := iter.Pull2(pages)
	return func(s step) (result, error) {
		if s.NewLoop {
			stop()
			next, stop = iter.Pull2(pages)
		}
		page, err, _ := next()
		if err != nil {
			cancel()
			return nil, err
		}
		entries, parts := result{}, result{}
		for _, entry := range page.Entries {
			entries[entry.Key], parts[entry.Key] = nil, partsOf(entry)
			if entry.Found() {
				entries[entry.Key] = must(entry.Siblings())
			}
		}
		answer := result{"entries": entries, "cursor": page.Cursor, "complete": page.Complete, "missing": len(page.MissingNodes)}
		if s.Parts {
			answer["parts"] = parts
		}
		return answer, nil
	}
}
