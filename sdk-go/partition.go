package quorate

import "context"

// Partition reads and writes the keys of one partition key. The calls for one sort key do what those of
// [Bucket] do. It is an immutable value that is cheap to create and safe for concurrent use.
type Partition[T any] struct {
	bucket Bucket[T]
	name   string
}

// Partition returns the handle for one partition key, which may be any text but the empty one. It sends no
// request, so a mistake shows at the first call. The bucket needs a separator:
// "kvctl bucket create NAME --separator /".
func (b Bucket[T]) Partition(name string) Partition[T] {
	return Partition[T]{b, name}
}

// Name returns the partition key as it was given.
func (p Partition[T]) Name() string {
	return p.name
}

// With returns a copy of the partition with these options added, as [Bucket.With] does.
func (p Partition[T]) With(options Options) Partition[T] {
	return Partition[T]{p.bucket.With(options), p.name}
}

// Key returns the whole key, for the calls that only the bucket has. That of TextKey("") is the prefix of
// all keys, as a watch takes it.
func (p Partition[T]) Key(ctx context.Context, sortKey SortKey) (string, error) {
	stored, err := sortKey.stored("the sort key")
	if err != nil {
		return "", err
	}
	keys, err := p.keys(ctx)
	if err != nil {
		return "", err
	}
	return keys.prefix + stored, nil
}

// Get returns the value of a sort key, and whether it has one.
func (p Partition[T]) Get(ctx context.Context, sortKey SortKey) (value T, found bool, err error) {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return value, false, err
	}
	return p.bucket.Get(ctx, key)
}

// Read returns the siblings of a sort key, their expiry, and the context with which a write replaces them.
func (p Partition[T]) Read(ctx context.Context, sortKey SortKey) (PartitionEntry[T], error) {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return PartitionEntry[T]{}, err
	}
	seen, err := p.bucket.Read(ctx, key)
	seen.PartitionKey, seen.SortKey = p.name, sortKey
	return PartitionEntry[T]{seen, sortKey}, err
}

// Put stores a value.
func (p Partition[T]) Put(ctx context.Context, sortKey SortKey, value T) error {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return err
	}
	return p.bucket.Put(ctx, key, value)
}

// Delete removes what a put would replace.
func (p Partition[T]) Delete(ctx context.Context, sortKey SortKey) error {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return err
	}
	return p.bucket.Delete(ctx, key)
}

// Update reads, changes and writes a value, and returns the new one. It is atomic only in a linearizable bucket.
func (p Partition[T]) Update(ctx context.Context, sortKey SortKey, change func(T) (T, error)) (value T, err error) {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return value, err
	}
	return p.bucket.Update(ctx, key, change)
}

// Increment adds to a number in a counter or linearizable bucket, and returns the new number.
func (p Partition[T]) Increment(ctx context.Context, sortKey SortKey, amount int64) (int64, error) {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return 0, err
	}
	return p.bucket.Increment(ctx, key, amount)
}

// Add adds items to a set, in a bucket of the type set.
func (p Partition[T]) Add(ctx context.Context, sortKey SortKey, items ...T) error {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return err
	}
	return p.bucket.Add(ctx, key, items...)
}

// Remove removes items from a set, and ignores those that it lacks.
func (p Partition[T]) Remove(ctx context.Context, sortKey SortKey, items ...T) error {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return err
	}
	return p.bucket.Remove(ctx, key, items...)
}

// Members returns each item of a set once, in the order of the stored bytes.
func (p Partition[T]) Members(ctx context.Context, sortKey SortKey) ([]T, error) {
	key, err := p.Key(ctx, sortKey)
	if err != nil {
		return nil, err
	}
	return p.bucket.Members(ctx, key)
}

// DeleteBefore deletes the numbers below a number, or the texts below a text, and returns how many. It
// refuses the zero SortKey and the empty text.
//
// Like Trim and Clear, it deletes key by key, and a key that is written meanwhile may stay. After an error,
// call it again.
func (p Partition[T]) DeleteBefore(ctx context.Context, bound SortKey) (int, error) {
	keys, err := p.keys(ctx)
	if err != nil {
		return 0, err
	}
	end, err := keys.bound("the bound of DeleteBefore", bound)
	if err != nil {
		return 0, err
	}
	// As bytes, the text "5" lies above all numbers.
	chosen := func(key string) bool { return keys.sortKey(key).isNumber == bound.isNumber }
	return p.bucket.deleteChosen(ctx, keys.prefix, QueryOptions{End: end}, chosen)
}

// Trim finds the keep highest keys, deletes all below them, and returns how many. It refuses a keep below 1.
func (p Partition[T]) Trim(ctx context.Context, keep int) (int, error) {
	if keep < 1 {
		return 0, invalidRequest(p.name, "keep must be at least 1, not %d; nothing was deleted; use Clear to delete all keys", keep)
	}
	keys, err := p.keys(ctx)
	if err != nil {
		return 0, err
	}
	kept := 0
	for entry, err := range p.bucket.Query(ctx, keys.prefix, QueryOptions{Reverse: true, Limit: keep, KeysOnly: true}) {
		if err != nil {
			return 0, err
		}
		if kept++; kept == keep {
			return p.bucket.DeleteRange(ctx, keys.prefix, QueryOptions{End: entry.Key})
		}
	}
	return 0, nil
}

// Clear deletes all keys of this partition key, and returns how many.
func (p Partition[T]) Clear(ctx context.Context) (int, error) {
	keys, err := p.keys(ctx)
	if err != nil {
		return 0, err
	}
	return p.bucket.DeleteRange(ctx, keys.prefix, QueryOptions{})
}

// keys looks the separator up for each call, since a bucket may be created again with another one.
func (p Partition[T]) keys(ctx context.Context) (partitionKeys, error) {
	if p.name == "" {
		return partitionKeys{}, invalidRequest("", "the partition key is empty; give a text of at least one character")
	}
	client, name := p.bucket.client, p.bucket.name
	// The client may have no ring yet, or the bucket was created since.
	if known := client.ring.Load(); !known.hasSeparator(name) {
		if err := client.awaitSeparator(ctx, known, p.name); err != nil {
			return partitionKeys{}, err
		}
	}
	bucket, exists := client.ring.Load().buckets[name]
	if separator := bucket.GetSeparator(); len(separator) > 0 {
		return newPartitionKeys(name, p.name, separator[0]), nil
	}
	reason, problem := ReasonBucketNotFound, "does not exist, or this user has no right in it"
	if exists {
		reason, problem = ReasonWrongBucketType, "has no separator, so it has no partition keys"
	}
	err := newError(reason, "bucket %s %s; nothing was sent; create a bucket with 'kvctl bucket create NAME --separator /'", name, problem)
	err.Key, err.Details = p.name, map[string]string{"bucket": name}
	return partitionKeys{}, err
}
