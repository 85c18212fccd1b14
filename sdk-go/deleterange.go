package quorate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
)

// maxReadsOfKey limits the reads of a key with more siblings than one answer can carry. Each shows at
// least one more, so only a key that keeps getting large siblings needs more reads.
const maxReadsOfKey = 100

// foundKey is an entry without its values. The context of a partial one covers only some of the siblings.
type foundKey struct {
	key     string
	context []byte
	partial bool
}

// DeleteRange deletes the keys that [Bucket.Query] finds for the same arguments, and returns their number.
// An empty End and a Limit of 0 set no bound, and KeysOnly has no effect. Prefer DeleteBefore, Trim and Clear
// of a [Partition], which refuse a missing bound.
//
// Each delete has the context that the query gives. So it removes what the query saw, in every type of
// bucket and under every policy for blind writes. It is not a transaction: a key that is written meanwhile
// may stay.
//
// If a page or a delete fails, it returns the number so far and that error; call it again for the other
// keys. If the context has no deadline, [Config.Timeout] applies to each page and each delete.
func (b Bucket[T]) DeleteRange(ctx context.Context, prefix string, options QueryOptions) (int, error) {
	return b.deleteChosen(ctx, prefix, options, func(string) bool { return true })
}

func (b Bucket[T]) deleteChosen(ctx context.Context, prefix string, options QueryOptions, chosen func(key string) bool) (int, error) {
	if o := b.options; o.Context != nil || o.IfAbsent || o.IfCurrent {
		return 0, invalidRequest(prefix, "deleting a range uses the contexts of its query; omit Context, IfAbsent and IfCurrent")
	}
	options.KeysOnly = false // Such a query would give no contexts.
	var batch []foundKey
	total := 0
	for entry, err := range b.Query(ctx, prefix, options) {
		if err != nil {
			return total, err
		}
		if !chosen(entry.Key) {
			continue
		}
		if batch = append(batch, foundKey{entry.Key, entry.Context, entry.Partial}); len(batch) < maxConcurrentKeys {
			continue
		}
		deleted, err := b.deleteBatch(ctx, batch)
		if total += deleted; err != nil {
			return total, err
		}
		batch = nil
	}
	deleted, err := b.deleteBatch(ctx, batch)
	return total + deleted, err
}

func (b Bucket[T]) deleteBatch(ctx context.Context, batch []foundKey) (deleted int, first error) {
	failures := make([]error, len(batch))
	var deletes sync.WaitGroup
	for i, found := range batch {
		deletes.Go(func() { failures[i] = b.deleteFound(ctx, found) })
	}
	deletes.Wait()
	for _, err := range failures {
		// In a linearizable bucket the delete is a compare-and-set, which fails if the key has changed since.
		if e, ok := errors.AsType[*Error](err); ok && e.hasReason(ReasonPreconditionFailed) {
			continue
		}
		if first = cmp.Or(first, err); err == nil {
			deleted++
		}
	}
	return deleted, first
}

func (b Bucket[T]) deleteFound(ctx context.Context, found foundKey) error {
	for reads := 0; ; reads++ {
		if err := b.With(Options{Context: found.context}).Delete(ctx, found.key); err != nil || !found.partial {
			return err
		}
		if reads == maxReadsOfKey {
			const problem = "the key still has more siblings than one answer can carry after %d deletes; stop its writers, and call DeleteRange again"
			return keyError(found.key, ReasonTooManySiblings, fmt.Errorf(problem, maxReadsOfKey))
		}
		seen, err := b.Read(ctx, found.key)
		if err != nil || !seen.Found() {
			return err
		}
		found.context, found.partial = seen.Context, seen.Partial
	}
}
