package quorate

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"unicode/utf8"
)

// maxCheckedDepth ends a cycle through a field that JSON leaves out, such as an embedded pointer to
// the same type.
const maxCheckedDepth = 100

var (
	jsonMarshaler = reflect.TypeFor[json.Marshaler]()
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
)

func jsonDecoder[T any](useNumber bool) func([]byte) (T, error) {
	floatBits := sync.OnceValue(func() int { return narrowestFloat(reflect.TypeFor[T](), useNumber, map[reflect.Type]bool{}) })
	return func(data []byte) (value T, err error) {
		// A decoder would not look behind the value, so invalid JSON goes to Unmarshal for its error.
		if useNumber && json.Valid(data) {
			decoder := json.NewDecoder(bytes.NewReader(data))
			decoder.UseNumber()
			err = decoder.Decode(&value)
		} else {
			err = json.Unmarshal(data, &value)
		}
		if err != nil {
			return value, err
		}
		return value, roundedInteger(data, &value, floatBits())
	}
}

func encodeJSON[T any](value T) ([]byte, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return data, lossInJSON(reflect.ValueOf(value), 0, false)
}

// lossInJSON finds what encoding/json changes without an error: strings that are not UTF-8, and
// structs without exported fields. Such a struct is allowed within another one, where it may
// be a mutex.
func lossInJSON(v reflect.Value, depth int, withinStruct bool) (err error) {
	if !v.IsValid() || depth > maxCheckedDepth || marshalsItself(v) {
		return nil
	}
	visit := func(part reflect.Value) {
		if err == nil {
			err = lossInJSON(part, depth+1, withinStruct || v.Kind() == reflect.Struct)
		}
	}
	switch v.Kind() {
	case reflect.String:
		if !utf8.ValidString(v.String()) {
			return errors.New("a string is not UTF-8, and JSON would replace its bytes; use []byte")
		}
	case reflect.Pointer, reflect.Interface:
		visit(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			visit(v.Index(i))
		}
	case reflect.Map:
		for name, value := range v.Seq2() {
			visit(name)
			visit(value)
		}
	case reflect.Struct:
		exported := false
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() || f.Anonymous {
				exported = true
				if f.Tag.Get("json") != "-" {
					visit(v.Field(i))
				}
			}
		}
		if !exported && !withinStruct && !v.IsZero() {
			return fmt.Errorf("%v has no exported field, and JSON would store it as {}; export its fields", v.Type())
		}
	}
	return err
}

func marshalsItself(v reflect.Value) bool {
	if v.CanAddr() && v.Kind() != reflect.Pointer && v.Kind() != reflect.Interface {
		v = v.Addr()
	}
	return v.Type().Implements(jsonMarshaler) || v.Type().Implements(textMarshaler)
}
