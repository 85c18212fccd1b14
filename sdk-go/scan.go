package quorate

import (
	"context"
	"iter"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Scan yields each key that begins with the prefix once, in the order of the keys' hashes. It is not
// a snapshot, and it ends at its first error.
func (b Bucket[T]) Scan(ctx context.Context, prefix string) iter.Seq2[Versioned[T], error] {
	return func(yield func(Versioned[T], error) bool) {
		var token []byte
		for {
			request := &kvpb.ScanRequest{Bucket: b.name, Prefix: []byte(prefix), PageToken: token, Options: b.readOptions()}
			page, err := run[*kvpb.ScanResponse](ctx, &call{client: b.client, bucket: b.name, request: request})
			if err != nil {
				yield(Versioned[T]{}, err)
				return
			}
			for _, entry := range page.GetEntries() {
				if !yield(newVersioned(b.codec, string(entry.GetKey()), entry), nil) {
					return
				}
			}
			if token = page.GetNextPageToken(); len(token) == 0 {
				return
			}
		}
	}
}
