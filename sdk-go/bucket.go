package quorate

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Bucket reads and writes the keys of one bucket, with values of the type T. It is an immutable
// value that is cheap to create and safe for concurrent use.
type Bucket[T any] struct {
	client  *Client
	name    string
	codec   Codec[T]
	options Options
	// ofLease is true for the handle through which a lease makes its calls.
	ofLease bool
}

// NewBucket returns a handle for the bucket "default", or for one made by "kvctl bucket create". It
// sends no request, so a wrong name shows at the first call.
func NewBucket[T any](client *Client, name string, codec Codec[T]) Bucket[T] {
	return Bucket[T]{client: client, name: cmp.Or(name, "default"), codec: codec}
}

// Bucket returns a handle whose values, or the items of whose sets, are strings. It is short for
// [NewBucket] with the codec [Text] and no resolver.
func (c *Client) Bucket(name string) Bucket[string] {
	return NewBucket(c, name, Text(nil))
}

// Get returns the value of a key, and whether the key has one. An absent key is not an error.
// Siblings are resolved as in [Versioned.Value].
func (b Bucket[T]) Get(ctx context.Context, key string) (value T, found bool, err error) {
	seen, err := b.Read(ctx, key)
	if err != nil {
		return value, false, err
	}
	value, err = seen.Value()
	return value, err == nil && seen.Found(), err
}

// Read returns the siblings of a key, their expiry, and the context with which a write replaces them.
func (b Bucket[T]) Read(ctx context.Context, key string) (Versioned[T], error) {
	if err := cmp.Or(checkReplicas(key, "R", b.options.R), checkLifetime(key, "Touch", b.options.Touch)); err != nil {
		return newVersioned(b.codec, key, &kvpb.GetResponse{}), err
	}
	request := b.getRequest(key)
	if b.options.Touch != 0 {
		request.Touch = durationpb.New(b.options.Touch)
	}
	return b.read(ctx, key, request, retryTerms{})
}

func (b Bucket[T]) getRequest(key string) *kvpb.GetRequest {
	return &kvpb.GetRequest{Bucket: b.name, Key: []byte(key), Options: b.readOptions()}
}

func (b Bucket[T]) read(ctx context.Context, key string, request *kvpb.GetRequest, terms retryTerms) (Versioned[T], error) {
	get := b.newCall(key, request, terms)
	response, err := run[*kvpb.GetResponse](ctx, &get)
	seen := newVersioned(b.codec, key, response)
	seen.report = response.GetReport()
	seen.answeredBy = get.node
	seen.isSet = len(seen.siblings) > 1 && b.client.ring.Load().typeOf(b.name) == typeSet
	return seen, err
}

func (b Bucket[T]) newCall(key string, request proto.Message, terms retryTerms) call {
	return call{
		client:    b.client,
		bucket:    b.name,
		key:       key,
		request:   request,
		terms:     terms,
		localOnly: b.options.Consistency == LocalQuorum,
		ofLease:   b.ofLease,
	}
}
