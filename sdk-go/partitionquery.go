package quorate

import (
	"context"
	"iter"
	"slices"
)

const defaultPageLimit = 100

// PartitionOptions select the entries of a [Partition]. A field with its zero value is not set. The bounds
// need not exist, and must not be the empty text.
type PartitionOptions struct {
	// Prefix takes only the sort keys that begin with this text.
	Prefix string
	// Start is the lowest sort key of the range, which is included. It is the lowest with Reverse too.
	Start SortKey
	// End is the first sort key above the range, which is not included.
	End SortKey
	// After continues behind this sort key in the query's direction.
	After SortKey
	// Reverse begins with the highest sort key.
	Reverse bool
	// Limit is the most entries in all. For [Partition.Page], the default is 100 and the maximum 1000.
	Limit int
	// KeysOnly leaves out values and contexts.
	KeysOnly bool
	// PageSize is the most keys that one request fetches. The default and the maximum are 1000.
	PageSize int
}

// PartitionEntry is what a key holds, with its sort key.
type PartitionEntry[T any] struct {
	Versioned[T]
	// SortKey is the number or the text under which the key was put.
	SortKey SortKey
}

// PartitionPage holds some entries of a partition key, in order. [encoding/json] takes it.
type PartitionPage[T any] struct {
	Entries []PartitionEntry[T] `json:"entries"`
	// Cursor gives the next page, in any client. It needs no escaping in a URL, and is empty if no further
	// key was found.
	Cursor string `json:"cursor,omitempty"`
}

// Query yields the entries in the order of their sort keys. It is not a snapshot. Pages are fetched as the
// loop needs them. A query ends at its first error, and each loop begins it anew.
func (p Partition[T]) Query(ctx context.Context, options PartitionOptions) iter.Seq2[PartitionEntry[T], error] {
	return func(yield func(PartitionEntry[T], error) bool) {
		keys, whole, err := p.wholeKeys(ctx, options)
		if err != nil {
			yield(PartitionEntry[T]{}, err)
			return
		}
		for entry, err := range p.bucket.Query(ctx, keys.prefix+options.Prefix, whole) {
			if err != nil {
				yield(PartitionEntry[T]{}, err)
				return
			}
			if !yield(PartitionEntry[T]{entry, keys.sortKey(entry.Key)}, nil) {
				return
			}
		}
	}
}

// Page returns up to Limit entries, and the cursor for the next ones. An empty cursor gives the first page.
// That of another bucket, partition key or direction fails with [ReasonRequestInvalid].
func (p Partition[T]) Page(ctx context.Context, options PartitionOptions, cursor string) (PartitionPage[T], error) {
	limit, err := pageLimit(p.name, options.Limit)
	if err != nil {
		return PartitionPage[T]{}, err
	}
	keys, whole, err := p.wholeKeys(ctx, options)
	if err == nil && cursor != "" {
		whole.After, err = keys.keyIn(cursor, options.Reverse)
	}
	if err != nil {
		return PartitionPage[T]{}, err
	}
	whole.Limit = limit + 1 // The entry beyond the limit shows whether there is a next page.
	entries := []PartitionEntry[T]{}
	for page, err := range p.bucket.queryPages(ctx, keys.prefix+options.Prefix, whole, false) {
		if err != nil {
			return PartitionPage[T]{}, err
		}
		// Entries are large, so a slice that grew step by step would double the garbage of a page.
		entries = slices.Grow(entries, min(len(page.GetEntries()), limit-len(entries)))
		for entry := range p.bucket.entriesOf(page, options.KeysOnly) {
			if len(entries) == limit {
				return PartitionPage[T]{entries, keys.cursor(entries[limit-1].Key, options.Reverse)}, nil
			}
			entries = append(entries, PartitionEntry[T]{entry, keys.sortKey(entry.Key)})
		}
	}
	return PartitionPage[T]{Entries: entries}, nil
}

// Count has the nodes count the keys that Query finds for the same options. It is not a snapshot.
func (p Partition[T]) Count(ctx context.Context, options PartitionOptions) (int, error) {
	keys, whole, err := p.wholeKeys(ctx, options)
	if err != nil {
		return 0, err
	}
	return p.bucket.count(ctx, keys.prefix+options.Prefix, whole)
}

// wholeKeys returns the options as the bucket's query takes them.
func (p Partition[T]) wholeKeys(ctx context.Context, o PartitionOptions) (partitionKeys, QueryOptions, error) {
	keys, err := p.keys(ctx)
	optional := func(what string, bound SortKey) (key string) {
		if err == nil && bound != (SortKey{}) {
			key, err = keys.bound(what, bound)
		}
		return key
	}
	whole := QueryOptions{
		Start: optional("Start", o.Start), End: optional("End", o.End), After: optional("After", o.After),
		Reverse: o.Reverse, Limit: o.Limit, KeysOnly: o.KeysOnly, PageSize: o.PageSize,
	}
	return keys, whole, err
}
