package quorate

import (
	"encoding/binary"
	"iter"
	"time"
)

// message is an encoded protobuf message; field numbers are those of proto/src/main/proto/quorate/kv/v1.
// Generated types would need another module, and clash with those of programs that also use the stubs.
type message []byte

func (m message) tag(field, wireType byte) message {
	return binary.AppendUvarint(m, uint64(field)<<3|uint64(wireType))
}

func (m message) number(field byte, value uint64) message {
	if value == 0 {
		return m
	}
	return binary.AppendUvarint(m.tag(field, 0), value)
}

func (m message) bytes(field byte, value []byte) message {
	return append(binary.AppendUvarint(m.tag(field, 2), uint64(len(value))), value...)
}

func (m message) duration(field byte, d time.Duration) message {
	return m.bytes(field, make(message, 0, 12).number(1, uint64(d/time.Second)).number(2, uint64(d%time.Second)))
}

// field has data if it is present and not a varint.
type field struct {
	number uint64
	data   message
}

// each yields the fields in their order. If the message is malformed, the last one is field 0.
func (m message) each(yield func(uint64, field) bool) {
	for len(m) > 0 {
		tag, tagSize := binary.Uvarint(m)
		m = m[max(tagSize, 0):]
		value, size := binary.Uvarint(m)
		if wireType := tag & 7; wireType == 1 || wireType == 5 {
			value, size = 9-wireType, 0 // a fixed number, of 8 or 4 bytes
		} else if size <= 0 || wireType > 2 {
			tag = 0
		}
		if m = m[max(size, 0):]; tag < 8 || tag&7 != 0 && value > uint64(len(m)) {
			yield(0, field{number: 1})
			return
		}
		next := field{number: value}
		if tag&7 != 0 {
			next, m = field{data: m[:value:value]}, m[value:]
		}
		if !yield(tag>>3, next) {
			return
		}
	}
}

// fields has the last value of each field up to number 12. Asking for a higher constant does not compile.
func (m message) fields() (last [13]field) {
	for number, value := range m.each {
		if number < uint64(len(last)) {
			last[number] = value
		}
	}
	return last
}

func (m message) repeated(wanted uint64) iter.Seq[message] {
	return func(yield func(message) bool) {
		m.each(func(number uint64, value field) bool { return number != wanted || yield(value.data) })
	}
}

// rawCodec gives gRPC the messages as they are.
type rawCodec struct{}

func (rawCodec) Name() string                       { return "proto" }
func (rawCodec) Marshal(m any) ([]byte, error)      { return m.(message), nil }
func (rawCodec) Unmarshal(data []byte, m any) error { *m.(*message) = data; return nil }
