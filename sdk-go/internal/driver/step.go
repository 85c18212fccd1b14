package main

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"time"

	quorate "quorate.dev/sdk-go"
)

// step is one line of input. Its times are milliseconds.
type step struct {
	Op, Client, Bucket, Codec string
	Timeout                   int

	Seeds                                                []string
	CA, Certificate, Token, Writer, Datacenter, Listener string

	Key           string
	BinaryKeys    bool
	Keys, Clients []string
	Value, Values json.RawMessage

	Consistency, Mode   string
	Context             *string
	R, W, TTL, Touch    int
	IfAbsent, IfCurrent bool
	KeepTTL             *bool

	Add, Remove      []string
	Assign           map[string]*string
	Plus             int64
	Append, RotateTo string
	To, Merge        json.RawMessage
	Times            int

	WithResult, EnsureTTL bool

	By    string
	Items json.RawMessage
	Apart bool

	Wait            int
	Holder          string
	Forever, OnLost bool

	Prefix, Resume  string
	KeysOnly, Parts bool
	PageSize, Limit int

	Start, End, After string
	Reverse           bool

	Partition *string
	SortKey   json.RawMessage
	Keep      int
	Range     struct {
		Prefix            string
		Start, End, After json.RawMessage

		StartExclusive, EndInclusive bool
	}

	Index      *string
	Equal      []json.RawMessage
	AfterFirst bool

	Actions              []step
	IfPresent            bool
	IfVersion, RequestID string
	AtLeast, AtMost      string
	IfValue              json.RawMessage
	Run                  int

	Cursor   string
	Existing bool
	NewLoop  bool
	Part     [2]int
}

var (
	levels = map[string]quorate.Consistency{
		"one": quorate.One, "quorum": quorate.Quorum, "all": quorate.All, "local_quorum": quorate.LocalQuorum,
	}
	modes = map[string]quorate.Mode{"strict": quorate.Strict, "sloppy": quorate.Sloppy}
)

var hexCodec = quorate.Codec[string]{
	Encode: func(digits string) ([]byte, error) { return quorate.Bytes().Encode(must(hex.DecodeString(digits))) },
	Decode: func(data []byte) (string, error) { return hex.EncodeToString(must(quorate.Bytes().Decode(data))), nil },
}

type order struct {
	Lines []struct {
		SKU string `json:"sku"`
	} `json:"lines"`
	Price float64 `json:"price"`
	State string  `json:"state"`
}

func orderCodec(name string) quorate.Codec[order] {
	codec := quorate.JSON[order](nil)
	switch name {
	case "droppingOrder":
		codec.DropUnknown = true
	case "firstOrder":
		codec.Resolve = func(orders []order) order { return orders[0] }
	case "latestOrder":
		codec.Resolve = quorate.Latest
	}
	return codec
}

func bucketOf[T any](s step, clientName string, codec quorate.Codec[T]) quorate.Bucket[T] {
	options := quorate.Options{
		Consistency: levels[s.Consistency],
		Mode:        modes[s.Mode],
		R:           s.R,
		W:           s.W,
		TTL:         millis(s.TTL),
		Touch:       millis(s.Touch),
		KeepTTL:     s.KeepTTL != nil && *s.KeepTTL,
		EnsureTTL:   s.EnsureTTL,
		Holder:      s.Holder,
	}
	if s.Context != nil {
		options.Context = must(hex.DecodeString(*s.Context))
	}
	// With is called twice, so every situation with an option also checks that the second call keeps it.
	conditions := quorate.Options{IfAbsent: s.IfAbsent, IfCurrent: s.IfCurrent}
	return quorate.NewBucket(clients[clientName].Client, s.Bucket, codec).With(options).With(conditions)
}

func (s step) parseKey(text string) string {
	if s.BinaryKeys {
		return string(must(hex.DecodeString(text)))
	}
	return text
}

func (s step) formatKey(key string) string {
	if s.BinaryKeys {
		return hex.EncodeToString([]byte(key))
	}
	return key
}

func (s step) changeText(old string) (string, error) {
	switch string(s.To) {
	case "":
		return old + s.Append, nil
	case "null":
		return "", quorate.ErrDelete
	}
	return decode[string](s.To), nil
}

func (s step) changeSet(items []string) ([]string, error) {
	removed := func(item string) bool { return slices.Contains(s.Remove, item) }
	return slices.DeleteFunc(append(items, s.Add...), removed), nil
}

func (s step) changeMap(entries map[string]string) (map[string]string, error) {
	for name, value := range s.Assign {
		if value == nil {
			delete(entries, name)
		} else {
			entries[name] = *value
		}
	}
	return entries, nil
}

func (s step) changeCounter(count int64) (int64, error) {
	return count + s.Plus, nil
}

// mergeInto returns the change that replaces the members which the step names.
func mergeInto[T any](s step) func(T) (T, error) {
	return func(old T) (T, error) {
		err := json.Unmarshal(s.Merge, &old)
		return old, err
	}
}

func decode[T any](text json.RawMessage) T {
	var value T
	check(json.Unmarshal(text, &value))
	return value
}

func millis(count int) time.Duration {
	return time.Duration(count) * time.Millisecond
}

func (s step) queryOptions() quorate.QueryOptions {
	return quorate.QueryOptions{
		Start: s.parseKey(s.Start), End: s.parseKey(s.End), After: s.parseKey(s.After),
		Reverse: s.Reverse, Limit: s.Limit, KeysOnly: s.KeysOnly, PageSize: s.PageSize,
	}
}
