package quorate

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// docs/internals/groups.md has the format of these keys and cursors, which never changes.
const (
	numberDigits     = 20
	cursorCheckBytes = 8
)

// SortKey orders the keys of a [Partition]. Make one with [NumberKey] or [TextKey]. The zero value is no sort
// key: it sets no bound in [PartitionOptions], and all calls refuse it. Sort keys can be compared with ==.
type SortKey struct {
	text             string
	number           int64
	isText, isNumber bool
}

// NumberKey returns a sort key that sorts as a number. Calls refuse a negative one.
func NumberKey(number int64) SortKey {
	return SortKey{number: number, isNumber: true}
}

// TextKey returns a sort key that sorts by its bytes. The text "17" is not the number 17.
func TextKey(text string) SortKey {
	return SortKey{text: text, isText: true}
}

// Number returns the number, and whether the sort key is one.
func (k SortKey) Number() (int64, bool) {
	return k.number, k.isNumber
}

// String returns the text, or the decimal digits of a number.
func (k SortKey) String() string {
	if k.isNumber {
		return strconv.FormatInt(k.number, 10)
	}
	return k.text
}

// MarshalJSON writes a number or a string.
func (k SortKey) MarshalJSON() ([]byte, error) {
	if k.isNumber {
		return json.Marshal(k.number)
	}
	return json.Marshal(k.text)
}

// stored returns the bytes that follow the separator.
func (k SortKey) stored(what string) (string, error) {
	switch {
	case k.isNumber && k.number < 0:
		return "", invalidRequest("", "%s must be a number from 0, not %d; nothing was sent", what, k.number)
	case k.isNumber:
		return fmt.Sprintf("%0*d", numberDigits, k.number), nil
	case !k.isText:
		return "", invalidRequest("", "%s is missing; nothing was sent; make it with NumberKey or TextKey", what)
	}
	if _, ok := leadingNumber(k.text); ok {
		// The zero byte tells the text from the number, and keeps its place among all other texts.
		return k.text + "\x00", nil
	}
	return k.text, nil
}

// leadingNumber reports whether the bytes are those of a number, followed by nothing but zero bytes.
func leadingNumber(stored string) (int64, bool) {
	digits := strings.TrimRight(stored, "\x00")
	if len(digits) != numberDigits {
		return 0, false
	}
	number, err := strconv.ParseUint(digits, 10, 63)
	return int64(number), err == nil
}

// partitionKeys converts between the sort keys of one partition key, their whole keys, and their cursors.
type partitionKeys struct {
	bucket, prefix string
}

func newPartitionKeys(bucket, name string, separator byte) partitionKeys {
	prefix := make([]byte, 0, len(name)+1)
	for _, b := range []byte(name) {
		if b == separator || b == escapeByte(separator) {
			prefix = append(prefix, escaped(b, separator)...)
		} else {
			prefix = append(prefix, b)
		}
	}
	return partitionKeys{bucket, string(append(prefix, separator))}
}

func escapeByte(separator byte) byte {
	if separator == '%' {
		return '~'
	}
	return '%'
}

func escaped(b, separator byte) string {
	return strings.ReplaceAll(fmt.Sprintf("%c%02X", escapeByte(separator), b), string([]byte{separator}), "~")
}

// splitKey returns zero values if there is no separator. In a key that no handle has made, an escape byte
// that begins neither of the two sequences stays.
func splitKey(key, separator string) (string, SortKey) {
	name, _, found := strings.Cut(key, separator)
	if separator == "" || !found {
		return "", SortKey{}
	}
	sortKey := partitionKeys{prefix: key[:len(name)+1]}.sortKey(key)
	if escape := escapeByte(separator[0]); strings.IndexByte(name, escape) >= 0 {
		pieces := strings.Split(name, escaped(separator[0], separator[0]))
		for i, piece := range pieces {
			pieces[i] = strings.ReplaceAll(piece, escaped(escape, separator[0]), string([]byte{escape}))
		}
		name = strings.Join(pieces, separator)
	}
	return name, sortKey
}

// bound returns the whole key of a bound, which must be neither missing nor empty.
func (p partitionKeys) bound(what string, bound SortKey) (string, error) {
	if bound == TextKey("") {
		return "", invalidRequest(p.prefix, "%s is empty; nothing was sent; give a sort key", what)
	}
	stored, err := bound.stored(what)
	return p.prefix + stored, err
}

func (p partitionKeys) sortKey(key string) SortKey {
	stored := key[len(p.prefix):]
	number, ok := leadingNumber(stored)
	switch {
	case !ok:
		return TextKey(stored)
	case len(stored) > numberDigits:
		return TextKey(stored[:len(stored)-1])
	}
	return NumberKey(number)
}

func (p partitionKeys) cursor(key string, reverse bool) string {
	direction := "\x01"
	if reverse {
		direction = "\x02"
	}
	check := sha256.Sum256([]byte(direction + p.bucket + "\x00" + key))
	return base64.RawURLEncoding.EncodeToString([]byte(direction + string(check[:cursorCheckBytes]) + key[len(p.prefix):]))
}

// keyIn returns the key behind which the next page begins.
func (p partitionKeys) keyIn(cursor string, reverse bool) (string, error) {
	if decoded, err := base64.RawURLEncoding.DecodeString(cursor); err == nil && len(decoded) > cursorCheckBytes {
		if key := p.prefix + string(decoded[1+cursorCheckBytes:]); p.cursor(key, reverse) == cursor {
			return key, nil
		}
	}
	return "", invalidRequest(p.prefix,
		"the cursor is damaged, or belongs to another bucket, partition key or direction; begin again without a cursor")
}
