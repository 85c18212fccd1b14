package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	quorate "quorate.dev/sdk-go"
)

func onPartition[T any](ctx context.Context, s step, p quorate.Partition[T], change func(T) (T, error)) (result, error) {
	sortKey := parseSortKey(s.SortKey)
	options := quorate.PartitionOptions{
		Prefix: s.Range.Prefix, Start: parseSortKey(s.Range.Start), End: parseSortKey(s.Range.End), After: parseSortKey(s.Range.After),
		Reverse: s.Reverse, Limit: s.Limit, KeysOnly: s.KeysOnly, PageSize: s.PageSize,
	}
	switch s.Op {
	case "get":
		value, found, err := p.Get(ctx, sortKey)
		if !found {
			return result{"value": nil}, err
		}
		return result{"value": value}, nil
	case "put":
		return result{}, p.Put(ctx, sortKey, decode[T](s.Value))
	case "delete":
		return result{}, p.Delete(ctx, sortKey)
	case "update":
		value, err := p.Update(ctx, sortKey, change)
		return result{"value": value}, err
	case "increment":
		value, err := p.Increment(ctx, sortKey, must(strconv.ParseInt(cmp.Or(s.By, "1"), 10, 64)))
		return result{"value": fmt.Sprint(value)}, err
	case "add":
		return result{}, p.Add(ctx, sortKey, decode[[]T](s.Items)...)
	case "remove":
		return result{}, p.Remove(ctx, sortKey, decode[[]T](s.Items)...)
	case "members":
		members, err := p.Members(ctx, sortKey)
		return result{"members": members}, err
	case "query":
		entries, answer := p.Query(ctx, options), result{}
		for _, loop := range []string{"sortKeys", "again"} {
			seen := []quorate.SortKey{}
			for entry, err := range entries {
				if err != nil {
					return nil, err
				}
				seen = append(seen, entry.SortKey)
			}
			answer[loop] = seen
		}
		return answer, nil
	case "page":
		page, err := p.Page(ctx, options, s.Cursor)
		return describePage(page), err
	case "count":
		count, err := p.Count(ctx, options)
		return result{"count": count}, err
	case "deleteBefore":
		return deleted(p.DeleteBefore(ctx, sortKey))
	case "trim":
		return deleted(p.Trim(ctx, s.Keep))
	case "clear":
		return deleted(p.Clear(ctx))
	}
	return nil, fmt.Errorf("unknown operation %q", s.Op)
}

func describePage[T any](page quorate.PartitionPage[T]) result {
	sortKeys := []quorate.SortKey{}
	for _, entry := range page.Entries {
		sortKeys = append(sortKeys, entry.SortKey)
	}
	answer := result{"sortKeys": sortKeys, "json": page, "printed": fmt.Sprint(page.Entries), "more": page.Cursor != ""}
	if page.Cursor != "" {
		answer["cursor"] = page.Cursor
	}
	return answer
}

func deleted(count int, err error) (result, error) {
	return result{"deleted": count}, err
}

func parseSortKey(given json.RawMessage) quorate.SortKey {
	switch {
	case len(given) == 0:
		return quorate.SortKey{}
	case given[0] == '"':
		return quorate.TextKey(decode[string](given))
	}
	return quorate.NumberKey(decode[int64](given))
}
