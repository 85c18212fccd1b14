package quorate

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"iter"
	"maps"
	"slices"
	"sync"
)

// ErrDelete deletes the key if the function of an update returns it.
var ErrDelete = errors.New("quorate: delete the key")

const maxRounds, manyAtOnce, maxRequestBytes = 5, 256, 2 << 20

// Bucket has the keys of one bucket, with values of one type. It is safe for concurrent use.
type Bucket[T any] struct {
	client  *Client
	name    string
	codec   Codec[T]
	options Options
}

// NewBucket names a bucket of the cluster: "default", or one from "kvctl bucket create".
func NewBucket[T any](client *Client, name string, codec Codec[T]) Bucket[T] {
	return Bucket[T]{client: client, name: cmp.Or(name, "default"), codec: codec}
}

// Get returns the value of a key, and whether it has one.
func (b Bucket[T]) Get(ctx context.Context, key string) (value T, found bool, err error) {
	seen, err := b.Read(ctx, key)
	if err == nil {
		value, err = seen.Value()
	}
	return value, err == nil && seen.Found(), err
}

// Read returns the concurrent values of a key, and the context by which a write replaces them.
func (b Bucket[T]) Read(ctx context.Context, key string) (Versioned[T], error) {
	return b.read(ctx, key, nil)
}

func (b Bucket[T]) read(ctx context.Context, key string, redo func() bool) (Versioned[T], error) {
	get := call{client: b.client, bucket: b.name, key: key, kind: opGet, options: Options{Consistency: b.options.Consistency}, redo: redo}
	answer, err := get.run(ctx, b.request(key).bytes(3, b.quorum(4)))
	return newVersioned(b.codec, key, answer, 1, 2), err
}

func (b Bucket[T]) request(key string) message {
	return make(message, 0, 64).bytes(1, []byte(b.name)).bytes(2, []byte(key))
}

// quorum begins ReadOptions or WriteOptions. The writer of a counter must see its own last write, so it needs strict quorums.
func (b Bucket[T]) quorum(modeField byte) message {
	if b.codec.kind == counterKind {
		return strictly(max(b.options.Consistency, Quorum), modeField)
	}
	return message{}.number(1, uint64(b.options.Consistency))
}

// strictly begins ReadOptions or WriteOptions in which only owners count.
func strictly(level Consistency, modeField byte) message {
	return message{}.number(1, uint64(level)).number(modeField, 1)
}

// Put writes a value. Without [Options.Context] it replaces every write of the key that was acknowledged before.
// The key's expiry is replaced too, unless [Options.KeepTTL] is set. docs/sdks.md has the terms of both, and of [Options.IfAbsent].
func (b Bucket[T]) Put(ctx context.Context, key string, value T) error {
	if b.codec.kind != 0 {
		return keyError(key, "REQUEST_INVALID", errors.New("a put would drop concurrent changes of a set, map or counter; use Update"))
	}
	data, err := b.codec.Encode(value)
	if err != nil {
		return keyError(key, "CODEC_FAILED", err)
	}
	return b.putOrDelete(ctx, key, opPut, data)
}

// Delete removes what Put would replace; of a set, map or counter all that it reads first.
func (b Bucket[T]) Delete(ctx context.Context, key string) (err error) {
	if b.codec.kind == 0 || b.options.Context != nil {
		return b.putOrDelete(ctx, key, opDelete, nil)
	}
	_, err = b.Update(ctx, key, func(old T) (T, error) { return old, ErrDelete })
	return err
}

func (b Bucket[T]) putOrDelete(ctx context.Context, key string, kind byte, data []byte) error {
	if b.options.Context != nil && len(b.options.Context) == 0 && !b.options.IfAbsent {
		return keyError(key, "REQUEST_INVALID",
			errors.New("the context is empty, which that of a read never is; nothing was written; omit it to replace whatever the key holds"))
	}
	return b.client.inLane(ctx, laneKey{b.name, key}, func(ctx context.Context, carried []byte) ([]byte, error) {
		if kind == opPut && b.options.IfAbsent {
			return b.create(ctx, key, data)
		}
		on := basis{context: b.options.Context}
		if on.context == nil && !b.options.IfAbsent && !b.options.IfCurrent {
			on = basis{context: carried, carried: len(carried) > 0}
		}
		if kind == opPut && b.options.KeepTTL {
			seen, err := b.Read(ctx, key)
			if err != nil {
				return nil, err
			}
			on.expiry = seen.expiry
		}
		next, _, err := b.write(ctx, &call{key: key, kind: kind}, data, on)
		if on.carried && refused(err, "CONTEXT_INVALID") {
			// The context is of a dropped bucket, say. Nothing was written, so this is a first attempt again.
			next, _, err = b.write(ctx, &call{key: key, kind: kind}, data, basis{expiry: on.expiry})
		}
		return next, err
	})
}

// basis is what a write knows of the values that it replaces.
type basis struct {
	context []byte
	carried bool // the client has remembered the context, and the caller gave none
	expiry  expiry
}

// write returns the context and the Report of its answer.
func (b Bucket[T]) write(ctx context.Context, c *call, data []byte, on basis) ([]byte, message, error) {
	flag := map[bool]uint64{true: 1}
	c.client, c.bucket, c.options = b.client, b.name, b.options
	c.writeOptions = b.quorum(8).number(5, flag[b.options.IfAbsent]).bytes(6, []byte(rand.Text())).number(10, flag[b.options.IfCurrent])
	c.writeOptions = c.writeOptions.number(11, flag[on.carried])
	request := b.request(c.key).bytes(3, on.context)
	if c.kind == opPut {
		life, err := b.options.expiryFields(on.expiry)
		if err != nil {
			return nil, nil, keyError(c.key, "REQUEST_INVALID", err)
		}
		request, c.writeOptions = b.request(c.key).bytes(3, data).bytes(4, on.context), append(c.writeOptions, life...)
	}
	answer, err := c.run(ctx, request)
	f := answer.fields()
	return bytes.Clone(f[1].data), f[3].data, err
}

// Update reads, resolves, changes and writes a value, and returns the result. It is not atomic: with the resolver [Latest],
// concurrent updates by other clients are lost. [Counter], [Set] and [Map] merge them.
//
// The key's expiry is replaced too, unless [Options.KeepTTL] is set. The function gets the zero value for an absent key,
// and may run several times. If a node fails meanwhile, the update goes on through another one where that does no harm: for sets,
// maps and counters, and if the function and the resolver leave the result as it is. Else it fails with OutcomeUnknown.
func (b Bucket[T]) Update(ctx context.Context, key string, change func(T) (T, error)) (result T, err error) {
	if len(b.options.Context) > 0 {
		return result, keyError(key, "REQUEST_INVALID", errors.New("an update uses the context of its own read; nothing was written; give yours to Put"))
	}
	err = b.client.inLane(ctx, laneKey{b.name, key}, func(ctx context.Context, _ []byte) (next []byte, err error) {
		var unsettled error
		for round := 1; ; {
			var data []byte
			write := &call{key: key, kind: opPut, redo: sync.OnceValue(func() bool { return b.codec.survives(change, data) })}
			seen, err := b.read(ctx, key, write.redo)
			if err != nil {
				return nil, cmp.Or(unsettled, err)
			}
			// The change must not see a part of the siblings: those are only merged.
			step, last := change, !seen.Partial || round == maxRounds
			if !last {
				step = func(old T) (T, error) { return old, nil }
			}
			if result, data, err = seen.changed(step, b.client.config.Writer); errors.Is(err, ErrDelete) {
				if !seen.Found() {
					return seen.Context, nil
				}
				write.kind = opDelete
			} else if err != nil {
				return nil, cmp.Or(unsettled, err)
			}
			write.anywhere = b.codec.kind != 0 || write.kind == opDelete
			switch next, _, err = b.write(ctx, write, data, basis{context: seen.Context, expiry: seen.expiry}); {
			case err == nil && last:
				return next, nil
			case write.handedBack:
				unsettled = cmp.Or(unsettled, err)
			case err == nil || round < maxRounds && refused(err, "TOO_MANY_SIBLINGS", "CONTEXT_INVALID", "PRECONDITION_FAILED"):
				round++
			default:
				return nil, cmp.Or(unsettled, err)
			}
		}
	})
	if err != nil {
		return *new(T), err
	}
	return result, nil
}

// GetMany reads keys at the same time, and leaves out absent ones. Its error joins those of the keys that failed.
func (b Bucket[T]) GetMany(ctx context.Context, keys ...string) (map[string]T, error) {
	values, mu := map[string]T{}, sync.Mutex{}
	return values, forMany(keys, func(key string) error {
		value, found, err := b.Get(ctx, key)
		if found {
			mu.Lock()
			defer mu.Unlock()
			values[key] = value
		}
		return err
	})
}

// PutMany writes keys at the same time; it is no transaction. Its error joins those of the keys that failed.
func (b Bucket[T]) PutMany(ctx context.Context, values map[string]T) error {
	return forMany(slices.Collect(maps.Keys(values)), func(key string) error { return b.Put(ctx, key, values[key]) })
}

func forMany(keys []string, do func(key string) error) error {
	failures := make([]error, len(keys))
	var workers sync.WaitGroup
	for first := range min(len(keys), manyAtOnce) {
		workers.Go(func() {
			for i := first; i < len(keys); i += manyAtOnce {
				failures[i] = do(keys[i])
			}
		})
	}
	workers.Wait()
	return errors.Join(failures...)
}

// Scan yields each key with the prefix once, in the order of the hashes. It is no snapshot, and ends at its first error.
func (b Bucket[T]) Scan(ctx context.Context, prefix string) iter.Seq2[Versioned[T], error] {
	return func(yield func(Versioned[T], error) bool) {
		for token, more := []byte(nil), true; more; more = len(token) > 0 {
			request := message{}.bytes(1, []byte(b.name)).bytes(3, []byte(prefix)).bytes(9, token).bytes(10, b.quorum(4))
			page, err := (&call{client: b.client, bucket: b.name, kind: opScan}).run(ctx, request)
			if err != nil {
				yield(Versioned[T]{}, err)
			}
			for entry := range page.repeated(1) {
				if !yield(newVersioned(b.codec, string(entry.fields()[2].data), entry, 3, 4), nil) {
					return
				}
			}
			token = page.fields()[2].data
		}
	}
}
