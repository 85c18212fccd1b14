package quorate

import (
	"context"
	"iter"
	"math/big"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	// changesWait is how long a node waits for a change. It is short, so that the first complete page comes soon.
	changesWait = 200 * time.Millisecond
	// idleChangesWait takes its place after a call that has waited in vain.
	idleChangesWait = 2 * time.Second
)

// WatchOptions say which keys [Bucket.Watch] follows, and where it begins.
type WatchOptions struct {
	// Prefix limits the watch to the keys that begin with these bytes.
	Prefix string
	// Existing delivers the present keys first. It has no effect on a watch that continues at a Cursor.
	Existing bool
	// Cursor continues after a page of a watch with the same bucket, Prefix, Part and Parts.
	Cursor string
	// Parts divides the keys into equal shares for parallel consumers, and Part chooses one, from 0.
	Part, Parts int
}

// WatchPage is one step of a watch. Handle its entries, and then store its cursor.
type WatchPage[T any] struct {
	// Entries hold the present state of keys that have changed. [Versioned.Found] is false for a key
	// that was deleted or has expired.
	Entries []Versioned[T]
	// Cursor is the place after this page. Store it also after empty pages, since an old cursor expires.
	Cursor string
	// Complete is true if the watch has now delivered every write that was acknowledged between its
	// start and the request for this page.
	Complete bool
	// MissingNodes names the members that did not answer. Changes that only they hold come later.
	MissingNodes []string
}

// Watch yields the changes of the bucket, from the moment at which the first page is read. After a key
// changes, its state from then or later is delivered at least once. While nothing changes, an empty page
// arrives every two seconds. The bucket needs a feed: "kvctl bucket set NAME --changes 3d".
//
// Any node can serve a page. If the context has no deadline, [Config.Timeout] applies to each one, and
// an idle watch adds its two seconds. The loop ends at its first error. Another loop over the same sequence
// continues it, and so does another Watch with the last cursor. If a loop is left early, the next one begins
// with the same page again, since it may be only half handled. After [ReasonCursorExpired], changes are
// missing: discard your copy, and begin again with Existing.
func (b Bucket[T]) Watch(ctx context.Context, options WatchOptions) iter.Seq2[WatchPage[T], error] {
	first, err := newWatcher(b, options)
	var resumeAt atomic.Pointer[watcher[T]]
	resumeAt.Store(first)
	return func(yield func(WatchPage[T], error) bool) {
		if err != nil {
			yield(WatchPage[T]{}, err)
			return
		}
		w := *resumeAt.Load()
		defer resumeAt.Store(&w)
		for {
			page, err := w.next(ctx)
			w.unhandled = page
			// The program may reorder or clear its entries.
			page.Entries = slices.Clone(page.Entries)
			if !yield(page, err) || err != nil {
				return
			}
			w.unhandled = WatchPage[T]{}
		}
	}
}

type watcher[T any] struct {
	bucket                      Bucket[T]
	prefix, firstHash, lastHash []byte
	position                    watchPosition
	// listing is the bucket as the ring lists it. It is nil until a page has had entries.
	listing *kvpb.Topology_Bucket
	// unhandled is the page at which a loop was left. It has no entries if there is nothing to repeat.
	unhandled WatchPage[T]
	// idle is true if the last call has waited in vain.
	idle bool
}

func newWatcher[T any](b Bucket[T], options WatchOptions) (w *watcher[T], err error) {
	if b.options.Touch != 0 {
		return nil, invalidRequest("", "a watch cannot touch keys; watch without Touch")
	}
	w = &watcher[T]{bucket: b, prefix: []byte(options.Prefix), position: watchPosition{scanning: options.Existing}}
	if part, parts := options.Part, options.Parts; part != 0 || parts != 0 {
		if part < 0 || part >= parts {
			return nil, invalidRequest("", "Part must be from 0 to Parts - 1, but is %d of %d", part, parts)
		}
		w.firstHash, w.lastHash = hashRange(part, parts)
	}
	if options.Cursor != "" {
		w.position, err = parseWatchPosition(options.Cursor)
	}
	return w, err
}

// hashRange returns the first and the last hash of one of several equal shares.
func hashRange(part, parts int) (first, last []byte) {
	const size = len(keyHash{})
	bound := func(index int, offset int64) []byte {
		n := big.NewInt(int64(index))
		n.Lsh(n, uint(8*size)).Div(n, big.NewInt(int64(parts))).Add(n, big.NewInt(offset))
		return n.FillBytes(make([]byte, size))
	}
	return bound(part, 0), bound(part+1, -1)
}

// next takes the feed's cursor before the scan, so that it covers the changes during the scan.
func (w *watcher[T]) next(ctx context.Context) (WatchPage[T], error) {
	if page := w.unhandled; len(page.Entries) > 0 {
		w.unhandled = WatchPage[T]{}
		// The watch may have fallen behind since.
		page.Complete = false
		return page, nil
	}
	if w.position.scanning && len(w.position.feed) > 0 {
		return w.existing(ctx)
	}
	return w.changes(ctx)
}

func (w *watcher[T]) existing(ctx context.Context) (WatchPage[T], error) {
	response, err := fetchWatched[*kvpb.ScanResponse](ctx, w, &kvpb.ScanRequest{
		Bucket: w.bucket.name, Prefix: w.prefix, FirstHash: w.firstHash, LastHash: w.lastHash,
		PageToken: w.position.scanToken, KnowsGroups: true,
		Options: &kvpb.ReadOptions{Consistency: kvpb.Consistency_CONSISTENCY_QUORUM},
	})
	if err != nil {
		return WatchPage[T]{}, err
	}
	w.position.scanToken = response.GetNextPageToken()
	w.position.scanning = len(w.position.scanToken) > 0
	return w.page(response.GetEntries()), nil
}

func (w *watcher[T]) changes(ctx context.Context) (WatchPage[T], error) {
	request := &kvpb.ChangesRequest{
		Bucket: w.bucket.name, Prefix: w.prefix, FirstHash: w.firstHash, LastHash: w.lastHash,
		Cursor: w.position.feed,
	}
	if len(w.position.feed) > 0 {
		request.Wait = durationpb.New(w.wait(ctx))
	}
	response, err := fetchWatched[*kvpb.ChangesResponse](ctx, w, request)
	if err != nil {
		w.idle = false
		return WatchPage[T]{}, err
	}
	w.position.feed = response.GetCursor()
	w.idle = request.GetWait() != nil && response.GetCaughtUp() && len(response.GetEntries()) == 0
	page := w.page(response.GetEntries())
	page.Complete = response.GetComplete() && !w.position.scanning
	page.MissingNodes = response.GetMissingNodes()
	return page, nil
}

// wait returns how long the node may wait for a change. A context's deadline cannot be extended, so most of
// its time is left for other attempts.
func (w *watcher[T]) wait(ctx context.Context) time.Duration {
	limit := max(0, time.Until(w.bucket.client.deadline(ctx))) / 4
	if !w.idle {
		return min(changesWait, limit)
	}
	if _, fixed := ctx.Deadline(); fixed {
		return min(idleChangesWait, limit)
	}
	return idleChangesWait
}

// watchedResponse is a ScanResponse or a ChangesResponse.
type watchedResponse interface {
	proto.Message
	GetEntries() []*kvpb.ScanResponse_Entry
}

// fetchWatched reads a page. For the first entries, it also asks their node for the bucket's separator, since
// the client's own ring may be older than the bucket.
func fetchWatched[R watchedResponse, T any](ctx context.Context, w *watcher[T], request proto.Message) (R, error) {
	client, name := w.bucket.client, w.bucket.name
	fetch := call{client: client, bucket: name, request: request, terms: retryTerms{persistent: true}}
	if _, fixed := ctx.Deadline(); w.idle && !fixed {
		fetch.extraTime = waitOf(request)
	}
	response, err := run[R](ctx, &fetch)
	if err == nil && w.listing == nil && len(response.GetEntries()) > 0 {
		w.listing, err = client.learnBucket(ctx, name, fetch.node)
	}
	return response, err
}

func (w *watcher[T]) page(sent []*kvpb.ScanResponse_Entry) WatchPage[T] {
	entries := make([]Versioned[T], len(sent))
	for i, entry := range sent {
		entries[i] = newEntry(w.bucket.codec, entry, string(w.listing.GetSeparator()), false)
	}
	return WatchPage[T]{Entries: entries, Cursor: w.position.String()}
}
