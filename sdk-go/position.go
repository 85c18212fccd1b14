package quorate

import (
	"encoding/base64"
	"encoding/binary"
	"strings"
)

// The first byte of an encoded position says which form follows.
const (
	formAtPage   = 'p'
	formAfterKey = 'k'
	formAtEnd    = 'e'
)

// position says how far a scan has come. Its text is the same in the SDKs of all languages.
type position struct {
	// pageToken fetches a page that begins at or before the next key. It is empty for the first page.
	pageToken []byte
	// last is the last key that the program has received, if any. Nodes give tokens only between pages.
	// The hash marks a place within a page, even after its key has been deleted.
	last *keyPlace
	end  bool
}

// keyPlace has exported fields so that encoding/binary can fill them.
type keyPlace struct {
	BucketID uint32
	Hash     keyHash
}

func (p position) String() string {
	data := []byte{formAtPage}
	switch {
	case p.end:
		data = []byte{formAtEnd}
	case p.last != nil:
		data = binary.BigEndian.AppendUint32([]byte{formAfterKey}, p.last.BucketID)
		data = append(data, p.last.Hash[:]...)
	}
	return base64.RawURLEncoding.EncodeToString(append(data, p.pageToken...))
}

// parsePosition reads the result of String. An empty text is the position before the first key.
func parsePosition(text string) (position, error) {
	if text == "" {
		return position{}, nil
	}
	data, err := decodePosition(text)
	if err == nil && len(data) > 0 {
		switch form, rest := data[0], data[1:]; {
		case form == formAtEnd && len(rest) == 0:
			return position{end: true}, nil
		case form == formAtPage:
			return position{pageToken: rest}, nil
		case form == formAfterKey:
			var last keyPlace
			if size, err := binary.Decode(rest, binary.BigEndian, &last); err == nil {
				return position{pageToken: rest[size:], last: &last}, nil
			}
		}
	}
	return position{}, invalidRequest("", "ResumeAfter is not the position of a scan; use the text of Scanner.Position")
}

func decodePosition(text string) ([]byte, error) {
	return base64.RawURLEncoding.DecodeString(strings.TrimRight(strings.TrimSpace(text), "="))
}
