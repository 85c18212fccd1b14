package main

import (
	"cmp"
	"context"
	"errors"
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

func actionOf[T any](s, part step, codec quorate.Codec[T]) quorate.Action {
	item := itemOf(s, part, codec)
	if part.IfValue != nil {
		item = item.IfValue(decode[T](part.IfValue))
	}
	action := item.Check()
	switch part.Op {
	case "put":
		action = item.Put(decode[T](part.Value))
	case "whileHeld":
		return quorate.WhileHeld(clients[s.Client].leases[part.Key].Lease)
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
	if part.AtLeast != "" {
		action = action.AtLeast(must(strconv.ParseInt(part.AtLeast, 10, 64)))
	}
	if part.AtMost != "" {
		action = action.AtMost(must(strconv.ParseInt(part.AtMost, 10, 64)))
	}
	if part.KeepTTL != nil {
		action = action.KeepTTL(*part.KeepTTL)
	}
	return action.TTL(millis(part.TTL))
}

func commit[T any](ctx context.Context, s step, codec quorate.Codec[T]) (result, error) {
	var actions []quorate.Action
	for _, part := range s.Actions {
		actions = append(actions, actionOf(s, part, codec))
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
	answer := result{"existed": existed, "numbers": numbers}
	if len(results) > 0 {
		answer["version"] = strconv.FormatUint(results[0].Version, 10)
	}
	return answer, nil
}

var errRaised = errors.New("the script has raised")

func transactFunction[T any](ctx context.Context, s step, codec quorate.Codec[T]) result {
	runs := 0
	values, err := quorate.TransactWithResult(ctx, clients[s.Client].Client, func(tx *quorate.Tx) ([]any, error) {
		runs++
		return runScript(s, runs, tx, codec)
	})
	answer := result{"values": values}
	if errors.Is(err, errRaised) {
		answer = result{"raised": true}
	} else if err != nil {
		answer = describe(err)
	}
	answer["runs"] = runs
	return answer
}

func runScript[T any](s step, run int, tx *quorate.Tx, codec quorate.Codec[T]) ([]any, error) {
	values := []any{}
	for _, part := range s.Actions {
		switch {
		case part.Run != 0 && part.Run != run:
		case part.Op == "get":
			value, found, err := itemOf(s, part, codec).Get(tx)
			if err != nil {
				return nil, err
			}
			if values = append(values, nil); found {
				values[len(values)-1] = value
			}
		case part.Op == "disturb":
			bucket := quorate.NewBucket(clients[s.Client].Client, cmp.Or(part.Bucket, s.Bucket), codec)
			if err := bucket.Put(context.Background(), part.Key, decode[T](part.Value)); err != nil {
				return nil, err
			}
		case part.Op == "raise":
			return nil, errRaised
		default:
			tx.Apply(actionOf(s, part, codec))
		}
	}
	return values, nil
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
	answer := result{"values": values}
	if len(seen) > 0 {
		answer["version"] = strconv.FormatUint(seen[0].Version(), 10)
	}
	return answer, nil
}
