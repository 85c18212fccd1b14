package quorate

import (
	"bytes"
	"context"
	"slices"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Add adds items to the set of a key, in a bucket of the type set. An add wins over a concurrent
// removal. The codec encodes each item, and items with equal bytes are the same. [Options.TTL] applies
// to these items.
func (b Bucket[T]) Add(ctx context.Context, key string, items ...T) error {
	encoded, err := b.encodeItems(key, items)
	if err != nil || len(items) == 0 {
		return err
	}
	return b.updateSet(ctx, key, &kvpb.UpdateSetRequest{Add: encoded})
}

// Remove removes items from the set of a key, and ignores those that it lacks.
func (b Bucket[T]) Remove(ctx context.Context, key string, items ...T) error {
	encoded, err := b.encodeItems(key, items)
	if err != nil || len(items) == 0 {
		return err
	}
	return b.updateSet(ctx, key, &kvpb.UpdateSetRequest{Remove: encoded})
}

// Members returns each item of a set once, in the order of the stored bytes. An absent key has none.
func (b Bucket[T]) Members(ctx context.Context, key string) ([]T, error) {
	seen, err := b.Read(ctx, key)
	if err != nil {
		return nil, err
	}
	if _, err := b.checkType(ctx, seen, membersDemand); err != nil {
		return nil, err
	}
	byValue := func(x, y *kvpb.Sibling) int { return bytes.Compare(x.GetValue(), y.GetValue()) }
	slices.SortFunc(seen.siblings, byValue)
	seen.siblings = slices.CompactFunc(seen.siblings, func(x, y *kvpb.Sibling) bool { return byValue(x, y) == 0 })
	return seen.Siblings()
}

func (b Bucket[T]) encodeItems(key string, items []T) ([][]byte, error) {
	if b.codec.merges() {
		return nil, invalidRequest(key, "Add and Remove need the codec of one item, such as Text; nothing was written")
	}
	encoded := make([][]byte, len(items))
	for i, item := range items {
		data, err := b.codec.Encode(item)
		if err != nil {
			return nil, keyError(key, ReasonCodecFailed, err)
		}
		encoded[i] = bytes.Clone(data)
	}
	return encoded, nil
}

func (b Bucket[T]) updateSet(ctx context.Context, key string, request *kvpb.UpdateSetRequest) error {
	options, err := b.changeOptions(key)
	if err != nil {
		return err
	}
	request.Bucket, request.Key, request.Options = b.name, []byte(key), options
	var makePart func() *part
	if !b.options.IfAbsent && !b.options.IfCurrent {
		makePart = func() *part { return b.newPart(key, request) }
	}
	_, err = b.inLane(ctx, OperationUpdateSet, key, makePart, func(ctx context.Context) (writeResponse, error) {
		change := b.newCall(key, request, retryTerms{})
		_, err := run[*kvpb.UpdateSetResponse](ctx, &change)
		return nil, err
	})
	return err
}
