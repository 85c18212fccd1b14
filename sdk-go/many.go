package quorate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

// maxConcurrentKeys limits the calls that one call for many keys has under way.
const maxConcurrentKeys = 256

// GetMany reads keys concurrently, and leaves the absent ones out of its result. If some keys fail,
// it returns the other values and an error that joins one [*Error] for each failed key.
func (b Bucket[T]) GetMany(ctx context.Context, keys ...string) (map[string]T, error) {
	var mu sync.Mutex
	values := map[string]T{}
	err := forEachKey(keys, func(key string) error {
		value, found, err := b.Get(ctx, key)
		if found {
			mu.Lock()
			defer mu.Unlock()
			values[key] = value
		}
		return err
	})
	return values, err
}

// PutMany writes keys concurrently. It is not a transaction: each key succeeds or fails alone, and
// the error joins one [*Error] for each failed key.
func (b Bucket[T]) PutMany(ctx context.Context, values map[string]T) error {
	keys := slices.Collect(maps.Keys(values))
	return forEachKey(keys, func(key string) error { return b.Put(ctx, key, values[key]) })
}

// DeleteMany deletes keys concurrently. Each key succeeds or fails alone, as in [Bucket.PutMany].
// For the keys of a query, use [Bucket.DeleteRange].
func (b Bucket[T]) DeleteMany(ctx context.Context, keys ...string) error {
	return forEachKey(keys, func(key string) error { return b.Delete(ctx, key) })
}

func forEachKey(keys []string, do func(key string) error) error {
	failures := make([]error, len(keys))
	var workers sync.WaitGroup
	for first := range min(len(keys), maxConcurrentKeys) {
		workers.Go(func() {
			for i := first; i < len(keys); i += maxConcurrentKeys {
				failures[i] = do(keys[i])
			}
		})
	}
	workers.Wait()
	return errors.Join(failures...)
}
