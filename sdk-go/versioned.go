package quorate

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"
)

// Versioned is what a key holds: usually one value or none, and several siblings after concurrent writes.
type Versioned[T any] struct {
	Key     string
	Context []byte // for [Options.Context]
	Partial bool   // there are more siblings than an answer can carry; an update merges all

	codec  Codec[T]
	stored []message // oldest first
	expiry expiry
}

func newVersioned[T any](codec Codec[T], key string, answer message, siblingsField, contextField uint64) Versioned[T] {
	v := Versioned[T]{Key: key, codec: codec}
	for number, value := range answer.each {
		switch number {
		case siblingsField:
			v.stored = append(v.stored, value.data)
		case contextField:
			v.Context = value.data
		case 5:
			v.Partial = true
		}
	}
	slices.SortFunc(v.stored, func(a, b message) int {
		timeA, timeB := a.fields()[3].data.fields(), b.fields()[3].data.fields()
		return cmp.Or(cmp.Compare(timeA[1].number, timeB[1].number), cmp.Compare(timeA[2].number, timeB[2].number),
			bytes.Compare(a.fields()[2].data, b.fields()[2].data))
	})
	for i, sibling := range v.stored {
		f := sibling.fields()
		v.stored[i], v.expiry = f[1].data, v.expiry.including(f[4].data)
	}
	return v
}

// Found says whether the key has a value.
func (v Versioned[T]) Found() bool { return len(v.stored) > 0 }

// Siblings returns the concurrent values, oldest first.
func (v Versioned[T]) Siblings() (values []T, err error) {
	values = make([]T, len(v.stored))
	for i, data := range v.stored {
		if values[i], err = v.codec.Decode(data); err != nil {
			return nil, keyError(v.Key, "CODEC_FAILED", err)
		}
	}
	return values, nil
}

// Value returns the one value, what the codec makes of several, or the zero value. Sets and maps are never nil.
func (v Versioned[T]) Value() (value T, err error) {
	siblings, err := v.Siblings()
	switch {
	case err != nil:
	case len(siblings) == 1:
		value = siblings[0]
	case v.codec.kind != 0:
		if value, err = v.codec.Decode(join(v.stored).encode(v.codec.kind)); err != nil {
			err = keyError(v.Key, "CODEC_FAILED", err)
		}
	case len(siblings) > 1 && v.codec.Resolve != nil:
		value = v.codec.Resolve(siblings)
	case len(siblings) > 1:
		err = keyError(v.Key, "CONFLICT", fmt.Errorf("the key has %d concurrent values; give the codec a resolver, or use Read", len(siblings)))
	}
	return value, err
}

// changed returns the new value, and its bytes.
func (v Versioned[T]) changed(change func(T) (T, error), writer string) (none T, data []byte, err error) {
	value, err := v.Value()
	if err == nil {
		value, err = change(value)
	}
	if err != nil {
		return none, nil, err
	}
	if v.codec.kind == 0 {
		data, err = v.codec.Encode(value)
	} else {
		all := join(v.stored)
		all.become(v.codec.entries(value, all.live(), writer))
		data = all.encode(v.codec.kind)
		value, err = v.codec.Decode(data)
	}
	if err != nil {
		return none, nil, keyError(v.Key, "CODEC_FAILED", err)
	}
	return value, data, nil
}

// survives says whether the result of a change stays as it is if the change is made again, or the key comes to hold it twice.
func (c Codec[T]) survives(change func(T) (T, error), data []byte) bool {
	once, twice := Versioned[T]{codec: c, stored: []message{data}}, Versioned[T]{codec: c, stored: []message{data, data}}
	value, _ := once.Value()
	again, _, changeErr := once.changed(change, "")
	resolved, resolveErr := twice.Value()
	return changeErr == nil && resolveErr == nil && reflect.DeepEqual(value, again) && reflect.DeepEqual(value, resolved)
}
