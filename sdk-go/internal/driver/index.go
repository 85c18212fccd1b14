package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"

	quorate "quorate.dev/sdk-go"
)

func onIndex[T any](ctx context.Context, s step, index quorate.Index[T]) (result, error) {
	var equal []quorate.Operand
	for _, given := range s.Equal {
		equal = append(equal, parseOperand(given))
	}
	options := quorate.IndexOptions{
		Start: parseOperand(s.Range.Start), End: parseOperand(s.Range.End), Prefix: s.Range.Prefix,
		StartExclusive: s.Range.StartExclusive, EndInclusive: s.Range.EndInclusive,
		Reverse: s.Reverse, Limit: s.Limit, KeysOnly: s.KeysOnly, PageSize: s.PageSize,
	}
	if len(s.Range.After) > 0 {
		after := decode[[2]string](s.Range.After)
		options.After = &quorate.IndexPosition{Key: after[0], Value: []byte(after[1])}
	}
	if s.AfterFirst {
		first, err := index.Page(ctx, quorate.IndexOptions{Limit: 1}, "", equal...)
		if err != nil {
			return nil, err
		}
		options.After = first.Entries[0].Position()
	}
	switch s.Op {
	case "query":
		entries, answer := index.Query(ctx, options, equal...), result{}
		for _, loop := range []string{"keys", "again"} {
			keys := []string{}
			for entry, err := range entries {
				if err != nil {
					return nil, err
				}
				keys = append(keys, entry.Key)
			}
			answer[loop] = keys
		}
		return answer, nil
	case "page":
		page, err := index.Page(ctx, options, s.Cursor, equal...)
		return describeIndexPage(page, s.KeysOnly), err
	}
	count, err := index.Count(ctx, options, equal...)
	return result{"count": count}, err
}

func describeIndexPage[T any](page quorate.IndexPage[T], keysOnly bool) result {
	keys := []string{}
	for _, entry := range page.Entries {
		keys = append(keys, entry.Key)
	}
	answer := result{"keys": keys, "json": page, "more": page.Cursor != ""}
	if page.Cursor != "" {
		answer["cursor"] = page.Cursor
	}
	if len(keys) > 0 && !keysOnly {
		answer["version"] = fmt.Sprint(page.Entries[0].Version())
	}
	return answer
}

func parseOperand(given json.RawMessage) quorate.Operand {
	if len(given) == 0 {
		return nil
	}
	if given[0] != '[' {
		return decode[any](given)
	}
	switch typed := decode[[2]string](given); typed[0] {
	case "bytes":
		return must(hex.DecodeString(typed[1]))
	case "integer":
		return decode[*big.Int]([]byte(typed[1]))
	case "decimal":
		return json.Number(typed[1])
	default:
		return must(strconv.ParseFloat(typed[1], 64))
	}
}
