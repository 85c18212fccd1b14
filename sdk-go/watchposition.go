package quorate

import (
	"encoding/base64"
	"encoding/binary"
	"slices"
)

// The first byte of a watch's cursor says which form follows.
const (
	formFollowing = 'f'
	formScanning  = 's'
)

// watchPosition says how far a watch has come. Its text is the cursor that kvctl and all SDKs share.
type watchPosition struct {
	// feed is the cursor of the feed. It is empty before the first page.
	feed []byte
	// scanning is true while existing keys are due, and scanToken then fetches their next page.
	scanning  bool
	scanToken []byte
}

func (p watchPosition) String() string {
	head := []byte{formFollowing}
	if p.scanning {
		head = binary.BigEndian.AppendUint32([]byte{formScanning}, uint32(len(p.feed)))
	}
	return base64.RawURLEncoding.EncodeToString(slices.Concat(head, p.feed, p.scanToken))
}

func parseWatchPosition(text string) (watchPosition, error) {
	data, err := decodePosition(text)
	if err == nil && len(data) > 1 {
		switch form, rest := data[0], data[1:]; {
		case form == formFollowing:
			return watchPosition{feed: rest}, nil
		case form == formScanning && len(rest) > 4:
			if size, rest := binary.BigEndian.Uint32(rest), rest[4:]; size > 0 && size <= uint32(len(rest)) {
				return watchPosition{feed: rest[:size], scanning: true, scanToken: rest[size:]}, nil
			}
		}
	}
	return watchPosition{}, invalidRequest("", "Cursor is not the cursor of a watch; use the text of WatchPage.Cursor")
}
