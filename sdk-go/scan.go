package quorate

import (
	"bytes"
	"context"
	"iter"

	"quorate.dev/sdk-go/internal/kvpb"
)

const maxPageSize = 1000

// ScanOptions select the keys of a [Scanner].
type ScanOptions struct {
	// Prefix limits the scan to the keys that begin with these bytes. The nodes still read the whole bucket,
	// unless the prefix contains the bucket's separator.
	Prefix string
	// KeysOnly leaves out values and contexts. [Versioned.Value] then returns an error, and so does a
	// write with the entry's Context.
	KeysOnly bool
	// PageSize is the most keys that one request fetches. The default and the maximum are 1000.
	PageSize int
	// ResumeAfter continues at the [Scanner.Position] of a scan with the same bucket, Prefix and KeysOnly.
	ResumeAfter string
}

// Scanner is a scan that can stop and continue. Nodes keep no state for it, so there is nothing to
// close. It is not safe for concurrent use.
type Scanner[T any] struct {
	bucket  Bucket[T]
	options ScanOptions
	// ring knows the bucket's id, from which the hashes follow. It is nil before the first page.
	ring *ring

	position position
	// pending holds the entries of the current page that the program has not received yet.
	pending       []*kvpb.ScanResponse_Entry
	nextPageToken []byte
}

// Scan yields each key that begins with the prefix once, in the order of the keys' hashes. It is not
// a snapshot, and it ends at its first error. Use [Bucket.Scanner] to resume a scan or to leave out
// the values.
func (b Bucket[T]) Scan(ctx context.Context, prefix string) iter.Seq2[Versioned[T], error] {
	return func(yield func(Versioned[T], error) bool) {
		scanner, err := b.Scanner(ScanOptions{Prefix: prefix})
		if err != nil {
			yield(Versioned[T]{}, err)
			return
		}
		scanner.All(ctx)(yield)
	}
}

// Scanner prepares a scan. It sends no request, and fails only if an option is invalid.
func (b Bucket[T]) Scanner(options ScanOptions) (*Scanner[T], error) {
	if b.options.Touch != 0 {
		return nil, invalidRequest("", "a scan cannot touch keys; scan without Touch, and get each key with it")
	}
	if options.PageSize < 0 {
		return nil, invalidRequest("", "PageSize must not be negative, but is %d", options.PageSize)
	}
	if err := checkReplicas("", "R", b.options.R); err != nil {
		return nil, err
	}
	start, err := parsePosition(options.ResumeAfter)
	if err != nil {
		return nil, err
	}
	return &Scanner[T]{bucket: b, options: options, position: start}, nil
}

// All yields the remaining keys, as [Bucket.Scan] does. After an error or a break, another call of All
// continues after the last key. If the context has no deadline, [Config.Timeout] applies to each page.
func (s *Scanner[T]) All(ctx context.Context) iter.Seq2[Versioned[T], error] {
	return func(yield func(Versioned[T], error) bool) {
		for !s.position.end {
			if len(s.pending) > 0 {
				if !yield(s.take(), nil) {
					return
				}
			} else if err := s.fetchPage(ctx); err != nil {
				yield(Versioned[T]{}, err)
				return
			}
		}
	}
}

// Position returns the place after the last key that All has yielded, for [ScanOptions.ResumeAfter].
// Any client of the cluster can resume there, in any language and at any later time.
func (s *Scanner[T]) Position() string {
	return s.position.String()
}

// take returns the next pending entry, and moves the position past it.
func (s *Scanner[T]) take() Versioned[T] {
	entry := s.pending[0]
	s.pending = s.pending[1:]
	s.position.last = s.placeOf(entry)
	s.leaveFinishedPage()
	return newEntry(s.bucket.codec, entry, s.ring.separator(s.bucket.name), s.options.KeysOnly)
}

func (s *Scanner[T]) leaveFinishedPage() {
	if len(s.pending) == 0 {
		s.position.pageToken = s.nextPageToken
		s.position.end = len(s.nextPageToken) == 0
	}
}

func (s *Scanner[T]) fetchPage(ctx context.Context) error {
	b := s.bucket.With(Options{Mode: Strict})
	request := &kvpb.ScanRequest{
		Bucket:      b.name,
		Prefix:      []byte(s.options.Prefix),
		KeysOnly:    s.options.KeysOnly,
		PageSize:    uint32(min(s.options.PageSize, maxPageSize)),
		PageToken:   s.position.pageToken,
		Options:     b.readOptions(),
		KnowsGroups: true,
	}
	fetch := call{client: b.client, bucket: b.name, request: request}
	page, err := run[*kvpb.ScanResponse](ctx, &fetch)
	if err != nil {
		return err
	}
	if s.ring == nil {
		if err := s.learnRing(ctx, fetch.node); err != nil {
			return err
		}
	}

	s.pending, s.nextPageToken = page.GetEntries(), page.GetNextPageToken()
	for len(s.pending) > 0 && s.alreadyPassed(s.pending[0]) {
		s.pending = s.pending[1:]
	}
	s.leaveFinishedPage()
	return nil
}

// learnRing asks the node that has served the first page for the bucket's id. The client's own ring
// may be older than the bucket.
func (s *Scanner[T]) learnRing(ctx context.Context, from *node) error {
	client, name := s.bucket.client, s.bucket.name
	if err := client.fetchRing(ctx, nil, from); err != nil {
		return err
	}
	ring := client.ring.Load()
	bucket, ok := ring.buckets[name]
	if !ok {
		return newError(ReasonBucketNotFound, "the bucket %q was created or dropped while its scan began; try again", name)
	}
	if last := s.position.last; last != nil && last.BucketID != bucket.GetId() {
		return invalidRequest("", "the position is for the bucket with id %d, and %q has id %d; scan without ResumeAfter",
			last.BucketID, name, bucket.GetId())
	}
	s.ring = ring
	return nil
}

func (s *Scanner[T]) alreadyPassed(entry *kvpb.ScanResponse_Entry) bool {
	last := s.position.last
	return last != nil && bytes.Compare(s.placeOf(entry).Hash[:], last.Hash[:]) <= 0
}

func (s *Scanner[T]) placeOf(entry *kvpb.ScanResponse_Entry) *keyPlace {
	bucket := s.ring.buckets[s.bucket.name]
	return &keyPlace{BucketID: bucket.GetId(), Hash: hashInBucket(s.ring.hashSeed, bucket, string(entry.GetKey()))}
}
