package quorate

import (
	"cmp"
	"context"
	"iter"
	"math"

	"quorate.dev/sdk-go/internal/kvpb"
)

// QueryOptions select the keys of [Bucket.Query]. Start, End and After are whole keys, which begin with the
// query's prefix and need not exist. A field with its zero value is not set.
type QueryOptions struct {
	// Start is the lowest key of the range, which is included. It is the lowest with Reverse too.
	Start string
	// End is the first key above the range, which is not included.
	End string
	// After continues behind this key in the query's direction, such as the last key of an earlier query.
	After string
	// Reverse begins with the highest key.
	Reverse bool
	// Limit is the most keys that the query yields, over all its pages.
	Limit int
	// KeysOnly leaves out values and contexts. [Versioned.Value] then returns an error, and so does a
	// write with the entry's Context.
	KeysOnly bool
	// PageSize is the most keys that one request fetches. The default and the maximum are 1000.
	PageSize int
}

// Query yields the keys of one partition key, ordered by the bytes of their sort keys. The prefix is the
// partition key, the separator, and optionally the beginning of the sort key. The bucket needs a
// separator: "kvctl bucket create NAME --separator /". A query is not a snapshot.
//
// Prefer [Bucket.Partition], which escapes the partition key and orders numbers. This call takes keys as
// they are stored.
//
// Pages are fetched as the loop needs them, with the retries of a get. If the context has no deadline,
// [Config.Timeout] applies to each page. A query ends at its first error, and each loop begins it anew.
// To continue one, pass its last key in [QueryOptions.After].
func (b Bucket[T]) Query(ctx context.Context, prefix string, options QueryOptions) iter.Seq2[Versioned[T], error] {
	return func(yield func(Versioned[T], error) bool) {
		for page, err := range b.queryPages(ctx, prefix, options, false) {
			if err != nil {
				yield(Versioned[T]{}, err)
				return
			}
			for entry := range b.entriesOf(page, options.KeysOnly) {
				if !yield(entry, nil) {
					return
				}
			}
		}
	}
}

func (b Bucket[T]) entriesOf(page *kvpb.QueryResponse, keysOnly bool) iter.Seq[Versioned[T]] {
	return func(yield func(Versioned[T]) bool) {
		separator := b.client.ring.Load().separator(b.name)
		for _, entry := range page.GetEntries() {
			if !yield(newEntry(b.codec, entry, separator, keysOnly)) {
				return
			}
		}
	}
}

// count has the nodes count the keys. Those of version 1.4.0 list them all the same.
func (b Bucket[T]) count(ctx context.Context, prefix string, options QueryOptions) (int, error) {
	options.KeysOnly = true
	count, limit := 0, cmp.Or(options.Limit, math.MaxInt)
	// A node that counts ignores the limit, so a limit of one page is reached sooner by listing.
	for page, err := range b.queryPages(ctx, prefix, options, limit > maxPageSize) {
		if err != nil {
			return 0, err
		}
		count += keysOfPage(page)
	}
	return min(count, limit), nil
}

func keysOfPage(page *kvpb.QueryResponse) int {
	return int(page.GetCount()) + len(page.GetEntries())
}

func (b Bucket[T]) queryPages(
	ctx context.Context, prefix string, options QueryOptions, countOnly bool,
) iter.Seq2[*kvpb.QueryResponse, error] {
	return func(yield func(*kvpb.QueryResponse, error) bool) {
		if err := b.checkQuery(prefix, options); err != nil {
			yield(nil, err)
			return
		}
		after := []byte(options.After)
		for wanted := cmp.Or(options.Limit, math.MaxInt); wanted > 0; {
			page, err := b.queryPage(ctx, prefix, options, after, wanted, countOnly)
			if !yield(page, err) || err != nil {
				return
			}
			// A page that covers only deleted keys is empty, and is not the end.
			if after = page.GetResumeAfter(); len(after) == 0 {
				return
			}
			wanted -= keysOfPage(page)
		}
	}
}

func (b Bucket[T]) checkQuery(prefix string, options QueryOptions) error {
	switch {
	case b.options.Touch != 0:
		return invalidRequest(prefix, "a query cannot touch keys; query without Touch, and get each key with it")
	case options.Limit < 0:
		return invalidRequest(prefix, "Limit must not be negative, but is %d", options.Limit)
	case options.PageSize < 0:
		return invalidRequest(prefix, "PageSize must not be negative, but is %d", options.PageSize)
	}
	return checkReplicas(prefix, "R", b.options.R)
}

func (b Bucket[T]) queryPage(
	ctx context.Context, prefix string, options QueryOptions, after []byte, wanted int, countOnly bool,
) (*kvpb.QueryResponse, error) {
	fetch := b.newCall(prefix, &kvpb.QueryRequest{
		Bucket:    b.name,
		Prefix:    []byte(prefix),
		Start:     []byte(options.Start),
		End:       []byte(options.End),
		After:     after,
		Reverse:   options.Reverse,
		Limit:     uint32(min(wanted, cmp.Or(options.PageSize, maxPageSize), maxPageSize)),
		KeysOnly:  options.KeysOnly,
		CountOnly: countOnly,
		Options:   b.With(Options{Mode: Strict}).readOptions(),
	}, retryTerms{})
	return run[*kvpb.QueryResponse](ctx, &fetch)
}
