package quorate

import (
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestHashesAndSlotsAgreeWithTheVectors(t *testing.T) {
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
		separator, _ := hex.DecodeString(row[7])
		hash := hashInBucket(seed, &kvpb.Topology_Bucket{Id: uint32(bucketID), Separator: separator}, string(key))
		got := fmt.Sprintf("%x %d %d", hash, hash.slot(10), hash.slot(16))
		if want := strings.Join(row[3:6], " "); got != want {
			t.Errorf("%s: got %s, want %s", row[6], got, want)
		}
	}
}
