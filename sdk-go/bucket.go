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
	"time"
)

// Consistency says how many replicas take part; 0 leaves it to the bucket.
type Consistency uint64

// The levels of consistency. LocalQuorum needs [Config.Datacenter] if the cluster has several.
const One, Quorum, All, LocalQuorum Consistency = 1, 2, 3, 4

// Options apply to all calls of a bucket that [Bucket.With] has made.
type Options struct {
	Consistency Consistency
	TTL         time.Duration // written values expire after it
	Context     []byte        // of a read: Put and Delete replace exactly what that has seen
	IfAbsent    bool          // fail with PRECONDITION_FAILED if the key has a value; no lock
	IfCurrent   bool          // the same if it has a value that Context has not seen
}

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

// With returns the same bucket with other options.
func (b Bucket[T]) With(options Options) Bucket[T] {
	return Bucket[T]{b.client, b.name, b.codec, options}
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
		return message{}.number(1, uint64(max(b.options.Consistency, Quorum))).number(modeField, 1)
	}
	return message{}.number(1, uint64(b.options.Consistency))
}

// Put writes a value. Without [Options.Context] it replaces this client's last write of the key, or at first what the node holds.
func (b Bucket[T]) Put(ctx context.Context, key string, value T) error {
	if b.codec.kind != 0 {
		return keyError(key, "REQUEST_INVALID", errors.New("a put would drop concurrent changes of a set, map or counter; use Update"))
	}
	data, err := b.codec.Encode(value)
	if err != nil {
		return keyError(key, "CODEC_FAILED", err)
	}
	return b.carry(ctx, key, opPut, data)
}

// Delete removes what Put would replace; of a set, map or counter all that it reads first.
func (b Bucket[T]) Delete(ctx context.Context, key string) (err error) {
	if b.codec.kind == 0 || b.options.Context != nil {
		return b.carry(ctx, key, opDelete, nil)
	}
	_, err = b.Update(ctx, key, func(old T) (T, error) { return old, ErrDelete })
	return err
}

func (b Bucket[T]) carry(ctx context.Context, key string, kind byte, data []byte) error {
	return b.client.inLane(ctx, laneKey{b.name, key}, func(ctx context.Context, carried []byte) ([]byte, error) {
		if b.options.Context != nil || b.options.IfAbsent || b.options.IfCurrent {
			return b.write(ctx, &call{key: key, kind: kind}, data, b.options.Context)
		}
		next, err := b.write(ctx, &call{key: key, kind: kind}, data, carried)
		if carried != nil && refused(err, "CONTEXT_INVALID") { // of a dropped bucket, say; a later attempt replaces nothing
			return b.write(ctx, &call{key: key, kind: kind, number: 1}, data, nil)
		}
		return next, err
	})
}

// write returns the context of its answer.
func (b Bucket[T]) write(ctx context.Context, c *call, data, seen []byte) ([]byte, error) {
	flag := map[bool]uint64{true: 1}
	c.client, c.bucket, c.options = b.client, b.name, b.options
	c.writeOptions = b.quorum(8).number(5, flag[b.options.IfAbsent]).bytes(6, []byte(rand.Text())).number(10, flag[b.options.IfCurrent])
	request := b.request(c.key).bytes(3, seen)
	if c.kind == opPut {
		request = b.request(c.key).bytes(3, data).bytes(4, seen)
		if b.options.TTL != 0 {
			c.writeOptions = c.writeOptions.duration(9, b.options.TTL)
		}
	}
	answer, err := c.run(ctx, request)
	return bytes.Clone(answer.fields()[1].data), err
}

// Update reads, resolves, changes and writes a value, and returns the result. The function gets the zero value for an absent key,
// and may run several times. If a node fails meanwhile, the update goes on through another one where that does no harm: for sets,
// maps and counters, and if the function and the resolver leave the result as it is. Else it fails with OutcomeUnknown.
func (b Bucket[T]) Update(ctx context.Context, key string, change func(T) (T, error)) (result T, err error) {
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
			switch next, err = b.write(ctx, write, data, seen.Context); {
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
