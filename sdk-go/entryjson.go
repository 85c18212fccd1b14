package quorate

import (
	"encoding/json"
	"fmt"
)

// entryJSON has the fields that all SDKs give an entry, and leaves out those that do not apply.
type entryJSON[T any] struct {
	Key       string   `json:"key"`
	SortKey   *SortKey `json:"sortKey,omitempty"`
	Value     *T       `json:"value,omitempty"`
	Siblings  []T      `json:"siblings,omitempty"`
	Partial   bool     `json:"partial,omitempty"`
	Version   uint64   `json:"version,omitempty,string"`
	ExpiresAt string   `json:"expiresAt,omitempty"`
	Context   []byte   `json:"context,omitempty"`
}

// MarshalJSON writes the key and the decoded value; docs/sdks.md lists the fields. It also writes the
// Context, so that a Versioned that was read from this JSON still serves a conditional write.
func (v Versioned[T]) MarshalJSON() ([]byte, error) {
	return v.marshal(nil, v.Context)
}

// String shows the key and the decoded value, or why that cannot be decoded.
func (v Versioned[T]) String() string {
	return v.show(nil)
}

// MarshalJSON writes the key, the sort key and the decoded value; docs/sdks.md lists the fields.
func (e PartitionEntry[T]) MarshalJSON() ([]byte, error) {
	return e.marshal(&e.SortKey, nil)
}

// String shows the key, the sort key and the decoded value, or why that cannot be decoded.
func (e PartitionEntry[T]) String() string {
	return e.show(&e.SortKey)
}

func (v Versioned[T]) show(sortKey *SortKey) string {
	text, err := v.marshal(sortKey, nil)
	if err != nil {
		return fmt.Sprintf(`{"key":%q,"error":%q}`, v.Key, err)
	}
	return string(text)
}

func (v Versioned[T]) marshal(sortKey *SortKey, context []byte) ([]byte, error) {
	fields := entryJSON[T]{Key: v.Key, SortKey: sortKey, Partial: v.Partial, Version: v.Version(), Context: context}
	if at, expires := v.ExpiresAt(); expires {
		fields.ExpiresAt = at.UTC().Format("2006-01-02T15:04:05.000Z")
	}
	var err error
	if len(v.siblings) > 1 && !v.codec.merges() && v.codec.Resolve == nil {
		fields.Siblings, err = v.Siblings()
	} else if len(v.siblings) > 0 {
		fields.Value = new(T)
		*fields.Value, err = v.Value()
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}
