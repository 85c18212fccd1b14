package quorate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"iter"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// maxRoutingBytes limits what the client hashes to choose a node for a query of an index.
const maxRoutingBytes = 256

// Index finds the keys of a linearizable bucket by fields of their JSON values. A query returns no stale
// match, and misses no acknowledged write, unless that key's indexed fields change again meanwhile.
//
// Each call takes an [Operand] for each partition field, and then for any leading sort fields. It fails with
// [ReasonIndexNotFound] if the bucket has no such index, and with [ReasonIndexNotReady] while that is being built.
type Index[T any] struct {
	bucket Bucket[T]
	name   string
}

// Index returns the handle for an index of this bucket, as "kvctl index create" has named it. It sends nothing.
func (b Bucket[T]) Index(name string) Index[T] {
	return Index[T]{b, name}
}

// Name returns the name of the index.
func (i Index[T]) Name() string {
	return i.name
}

// IndexOptions select the keys of an [Index]. The bounds and the prefix apply to the first sort field that has
// no operand. A nil bound is not set, whereas 0 and "" are bounds.
type IndexOptions struct {
	// Start is the lowest value of the range, which is included. It is the lowest with Reverse too.
	Start Operand
	// End is the first value above the range, which is not included.
	End Operand
	// StartExclusive leaves out the keys whose field equals Start.
	StartExclusive bool
	// EndInclusive includes the keys whose field equals End.
	EndInclusive bool
	// Prefix takes only the keys whose field of text or bytes begins with it. It excludes Start and End.
	Prefix string
	// After continues behind this place in the query's direction.
	After *IndexPosition
	// Reverse begins with the highest sort fields.
	Reverse bool
	// Limit is the most entries in all. For [Index.Page], the default is 100 and the maximum 1000.
	Limit int
	// KeysOnly leaves out values, versions and contexts.
	KeysOnly bool
	// PageSize is the most keys that one request fetches. The default and the maximum are 1000.
	PageSize int
}

// IndexPosition is the place that a key would have with a value, which needs only the sort fields.
type IndexPosition struct {
	Key   string
	Value json.RawMessage
}

// IndexEntry is a key that an index has found, and what it holds.
type IndexEntry[T any] struct {
	Versioned[T]
}

// Position returns the place that the entry had when it was read. With KeysOnly it has no value, and nodes refuse it.
func (e IndexEntry[T]) Position() *IndexPosition {
	if len(e.siblings) == 0 {
		return &IndexPosition{Key: e.Key}
	}
	return &IndexPosition{e.Key, slices.Clone(e.siblings[0].GetValue())}
}

// IndexPage holds some keys of an index, in order. [encoding/json] takes it.
type IndexPage[T any] struct {
	Entries []IndexEntry[T] `json:"entries"`
	// Cursor gives the next page of the same query, in any client. It needs no escaping in a URL, and is empty
	// at the end.
	Cursor string `json:"cursor,omitempty"`
}

// Query yields the keys in the order of their sort fields. It is not a snapshot. Pages are fetched as the loop
// needs them, with the retries of a get. A query ends at its first error, and each loop begins it anew.
func (i Index[T]) Query(ctx context.Context, options IndexOptions, equal ...Operand) iter.Seq2[IndexEntry[T], error] {
	return func(yield func(IndexEntry[T], error) bool) {
		for page, err := range i.pages(ctx, options, equal, nil, false) {
			if err != nil {
				yield(IndexEntry[T]{}, err)
				return
			}
			for entry := range i.bucket.entriesOf(page, options.KeysOnly) {
				if !yield(IndexEntry[T]{entry}, nil) {
					return
				}
			}
		}
	}
}

// Page returns up to Limit entries, and the cursor for the next ones. An empty cursor gives the first page.
// That of another query fails with [ReasonRequestInvalid].
func (i Index[T]) Page(ctx context.Context, options IndexOptions, cursor string, equal ...Operand) (IndexPage[T], error) {
	var err error
	if options.Limit, err = pageLimit(i.name, options.Limit); err != nil {
		return IndexPage[T]{}, err
	}
	token, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil {
		return IndexPage[T]{}, invalidRequest(i.name, "the cursor is damaged; nothing was sent; begin again without a cursor")
	}
	entries := []IndexEntry[T]{}
	for page, err := range i.pages(ctx, options, equal, token, false) {
		if err != nil {
			return IndexPage[T]{}, err
		}
		entries = slices.Grow(entries, len(page.GetEntries()))
		for entry := range i.bucket.entriesOf(page, options.KeysOnly) {
			entries = append(entries, IndexEntry[T]{entry})
		}
		token = page.GetResumeAfter()
	}
	return IndexPage[T]{entries, base64.RawURLEncoding.EncodeToString(token)}, nil
}

// Count has the nodes count the keys that Query finds for the same arguments, for which they read each. It is
// not a snapshot.
func (i Index[T]) Count(ctx context.Context, options IndexOptions, equal ...Operand) (int, error) {
	options.KeysOnly = true
	return countPages(options.Limit, func(countOnly bool) queryPages {
		return i.pages(ctx, options, equal, nil, countOnly)
	})
}

// pages gives the pages of an index the form of any query's, with the token as the place to resume after.
func (i Index[T]) pages(ctx context.Context, options IndexOptions, equal []Operand, token []byte, countOnly bool) queryPages {
	first, err := i.request(options, equal)
	if err != nil {
		return failedPages(err)
	}
	// Any node can answer. The name and the operands take the place of a key, which spreads the queries over the nodes.
	key := bytes.Join(append([][]byte{[]byte(i.name)}, first.GetEqual()...), []byte(" "))
	key = key[:min(len(key), maxRoutingBytes)]
	return followPages(token, options.Limit, options.PageSize, func(token []byte, limit uint32) (*kvpb.QueryResponse, error) {
		request := proto.CloneOf(first)
		request.Limit, request.CountOnly = limit, countOnly
		if len(token) > 0 {
			request.Resume = &kvpb.QueryIndexRequest_PageToken{PageToken: token}
		}
		fetch := i.bucket.newCall(string(key), request, retryTerms{})
		page, err := run[*kvpb.QueryIndexResponse](ctx, &fetch)
		return &kvpb.QueryResponse{Entries: page.GetEntries(), ResumeAfter: page.GetNextPageToken(), Count: page.GetCount()}, err
	})
}

func (i Index[T]) request(o IndexOptions, equal []Operand) (*kvpb.QueryIndexRequest, error) {
	err := i.bucket.checkQuery(i.name, QueryOptions{Limit: o.Limit, PageSize: o.PageSize})
	if !utf8.ValidString(i.name) { // It would end the stream, and with it the calls of other goroutines.
		err = invalidRequest(i.name, "the index name %q is not UTF-8; see 'kvctl index ls'", i.name)
	}
	encode := func(what string, operand Operand) []byte {
		encoded, failure := encodeOperand(what, operand)
		err = cmp.Or(err, failure)
		return encoded
	}
	request := &kvpb.QueryIndexRequest{
		Bucket: i.bucket.name, Index: i.name, Prefix: []byte(o.Prefix),
		StartExclusive: o.StartExclusive, EndInclusive: o.EndInclusive, Reverse: o.Reverse, KeysOnly: o.KeysOnly,
	}
	for _, operand := range equal {
		request.Equal = append(request.Equal, encode("an operand", operand))
	}
	if o.Start != nil {
		request.Start = encode("Start", o.Start)
	}
	if o.End != nil {
		request.End = encode("End", o.End)
	}
	if o.After != nil {
		position := &kvpb.QueryIndexRequest_Position{Key: []byte(o.After.Key), Value: o.After.Value}
		request.Resume = &kvpb.QueryIndexRequest_After{After: position}
	}
	return request, err
}
