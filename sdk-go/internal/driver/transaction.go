package main

import (
	"cmp"
	"context"
	"strconv"

	quorate "quorate.dev/sdk-go"
)

func itemOf[T any](s, part step, codec quorate.Codec[T]) quorate.Item[T] {
	bucket := quorate.NewBucket(clients[s.Client].Client, cmp.Or(part.Bucket, s.Bucket), codec)
	if part.Partition != nil {
		return bucket.Partition(*part.Partition).Item(parseSortKey(part.SortKey))
	}
	return bucket.Item(part.Key)
}

func actionOf[T any](item quorate.Item[T], part step) quorate.Action {
	action := item.Check()
	switch part.Op {
	case "put":
		action = item.Put(decode[T](part.Value))
	case "delete":
		action = item.Delete()
	case "increment":
		action = item.Increment(must(strconv.ParseInt(part.By, 10, 64)))
	}
	switch {
	case part.IfAbsent:
		action = action.IfAbsent()
	case part.IfPresent:
		action = action.IfPresent()
	case part.IfVersion != "":
		action = action.IfVersion(must(strconv.ParseUint(part.IfVersion, 10, 64)))
	}
	return action.TTL(millis(part.TTL))
}

func commit[T any](ctx context.Context, s step, codec quorate.Codec[T]) (result, error) {
	var actions []quorate.Action
	for _, part := range s.Actions {
		actions = append(actions, actionOf(itemOf(s, part, codec), part))
	}
	transaction := clients[s.Client].Transaction(actions...)
	if s.RequestID != "" {
		transaction = transaction.WithRequestID(s.RequestID)
	}
	results, err := transaction.Commit(ctx)
	if err != nil {
		return nil, err
	}
	existed, numbers := []bool{}, []string{}
	for index, each := range results {
		existed = append(existed, each.Existed)
		if s.Actions[index].Op == "increment" {
			numbers = append(numbers, strconv.FormatInt(each.Number, 10))
		}
	}
	return result{"existed": existed, "numbers": numbers, "version": strconv.FormatUint(results[0].Version, 10)}, nil
}

func transactGet[T any](ctx context.Context, s step, codec quorate.Codec[T]) (result, error) {
	seen := make([]quorate.Versioned[T], len(s.Actions))
	var reads []quorate.ItemRead
	for index, part := range s.Actions {
		reads = append(reads, itemOf(s, part, codec).Into(&seen[index]))
	}
	if err := clients[s.Client].TransactGet(ctx, reads...); err != nil {
		return nil, err
	}
	values := make([]any, len(seen))
	for index, each := range seen {
		if each.Found() {
			values[index] = must(each.Value())
		}
	}
	return result{"values": values, "version": strconv.FormatUint(seen[0].Version(), 10)}, nil
}
