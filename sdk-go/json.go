package quorate

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"unicode/utf8"
)

// maxCheckedDepth ends a cycle through a field that JSON leaves out, such as an embedded pointer to
// the same type.
const maxCheckedDepth = 100

var (
	jsonMarshaler = reflect.TypeFor[json.Marshaler]()
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
)

func decodeJSON[T any](data []byte) (T, error) {
	var value T
	err := json.Unmarshal(data, &value)
	return value, err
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
