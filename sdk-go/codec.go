package quorate

import (
	"bytes"
	"errors"
	"strconv"
	"unicode/utf8"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Codec converts values to stored bytes and back. Its functions must be safe for concurrent use.
// Their errors reach the caller wrapped in an [*Error] with [ReasonCodecFailed].
type Codec[T any] struct {
	// Encode returns the bytes to store.
	Encode func(T) ([]byte, error)
	// Decode returns the value of stored bytes.
	Decode func([]byte) (T, error)
	// Resolve makes one value of two or more siblings. If it is nil, getting a key with siblings fails
	// with [ReasonConflict]. It must have no side effects: to tell it from [Latest], an update of JSON may
	// also call it with a sibling and the zero value.
	Resolve func(oldestFirst []T) T
	// DropUnknown makes a change store just what Encode returns. Otherwise, if the bytes are JSON,
	// [Bucket.Update] keeps the members and digits that Decode and Encode would lose, and so does a put in
	// [Client.Transact] of a key that the function has read.
	DropUnknown bool

	// foldsNames is true if Decode matches the names of members without regard to case.
	foldsNames bool

	// Only sets, maps and counters have the remaining fields.
	kind      kvpb.MergedValue_Kind
	toEntries func(value T, old entries, writer string) entries
}

// Bytes returns a codec that stores bytes as they are.
func Bytes() Codec[[]byte] {
	clone := func(value []byte) ([]byte, error) { return bytes.Clone(value), nil }
	return Codec[[]byte]{Encode: clone, Decode: clone}
}

var errNotUTF8 = errors.New("the value is not UTF-8; use the codec Bytes for binary values")

// Text returns a codec that stores strings as UTF-8. Other bytes fail with [ReasonCodecFailed], in
// both directions. The resolver may be nil, [Latest] or a function of your own.
func Text(resolve func(oldestFirst []string) string) Codec[string] {
	encode := func(value string) ([]byte, error) {
		if !utf8.ValidString(value) {
			return nil, errNotUTF8
		}
		return []byte(value), nil
	}
	decode := func(data []byte) (string, error) {
		if !utf8.Valid(data) {
			return "", errNotUTF8
		}
		return string(data), nil
	}
	return Codec[string]{Encode: encode, Decode: decode, Resolve: resolve}
}

// Integer returns a codec that stores whole numbers as decimal digits, which is how counters are read and
// what [Bucket.Increment] changes.
func Integer() Codec[int64] {
	return Codec[int64]{
		Encode: func(number int64) ([]byte, error) { return strconv.AppendInt(nil, number, 10), nil },
		Decode: func(digits []byte) (int64, error) { return strconv.ParseInt(string(digits), 10, 64) },
	}
}

// JSON returns a codec that stores values with [encoding/json]. The resolver may be nil, [Latest] or
// a function of your own.
//
// Strings that are not UTF-8 and structs without exported fields fail with [ReasonCodecFailed],
// because JSON would lose their content. So does a stored integer that a float would round, also in
// an any. Read it into an int64 or a json.Number, or use [ExactJSON].
func JSON[T any](resolve func(oldestFirst []T) T) Codec[T] {
	return Codec[T]{Encode: encodeJSON[T], Decode: jsonDecoder[T](false), Resolve: resolve, foldsNames: true}
}

// ExactJSON is like [JSON], but gives an any each number as a json.Number, which has all its digits.
func ExactJSON[T any](resolve func(oldestFirst []T) T) Codec[T] {
	codec := JSON(resolve)
	codec.Decode = jsonDecoder[T](true)
	return codec
}

// Latest is a resolver that keeps the last write by the nodes' clocks, and drops the others. With it,
// [Bucket.Update] loses concurrent updates by other clients. In a linearizable bucket it loses none.
func Latest[T any](oldestFirst []T) T {
	return oldestFirst[len(oldestFirst)-1]
}
