package quorate

import (
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestSlotsAgreeWithTheVectors(t *testing.T) {
	text, _ := os.ReadFile("../docs/hash-vectors.csv")
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	if err != nil || len(rows) < 10 {
		t.Fatal(len(rows), "vectors", err)
	}
	for _, row := range rows[1:] {
		seed, _ := hex.DecodeString(row[0])
		bucketID, _ := strconv.ParseUint(row[1], 10, 32)
		kind, described, _ := strings.Cut(row[2], ":")
		key, _ := hex.DecodeString(described)
		if length, _ := strconv.Atoi(described); kind == "counting" {
			key = make([]byte, length)
			for i := range key {
				key[i] = byte(i)
			}
		}
		slots := fmt.Sprint(slot(seed, uint32(bucketID), string(key), 10), slot(seed, uint32(bucketID), string(key), 16))
		if slots != row[4]+" "+row[5] {
			t.Errorf("%s: slots %s", row[6], slots)
		}
	}
}

// A key may hold any bytes when a program reads it as a set.
func FuzzMergedValue(f *testing.F) {
	f.Add([]byte("\x08\x01\x12\x07\x0a\x01a\x10\x01\x1a\x00"))
	f.Add([]byte("\x08\x01\x12\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Add([]byte("\x08\x01\x09\x01"))
	f.Fuzz(func(t *testing.T, stored []byte) {
		items, err := Set().Decode(stored)
		if again, _ := Set().Decode(join([]message{stored}).encode(1)); err == nil && fmt.Sprint(again) != fmt.Sprint(items) {
			t.Errorf("%q became %q", items, again)
		}
	})
}
