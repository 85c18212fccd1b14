package quorate

import (
	"encoding/csv"
	"encoding/hex"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// vectors returns the rows of a file of the conformance suite, without its heading.
func vectors(t *testing.T, name string) [][]string {
	text, err := os.ReadFile("../integration-tests/sdk-conformance/" + name)
	noError(t, err)
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	if err != nil || len(rows) < 5 {
		t.Fatal(len(rows), "vectors", err)
	}
	return rows[1:]
}

func numbers(t *testing.T, text string) (all []int) {
	for _, field := range strings.Fields(text) {
		number, err := strconv.Atoi(field)
		noError(t, err)
		all = append(all, number)
	}
	return all
}

func TestTheOrderOfOwnersAgreesWithTheVectors(t *testing.T) {
	for _, row := range vectors(t, "order-vectors.csv") {
		shares, tries, far := numbers(t, row[1]), numbers(t, row[2]), numbers(t, row[3])
		var owners []candidate
		var places []int
		for i, lag := range numbers(t, row[0]) {
			owners = append(owners, candidate{lag: time.Duration(lag) * ms, share: shares[i], tries: tries[i], far: far[i] == 1})
			places = append(places, i)
		}
		order := orderOf(owners, numbers(t, row[4])[0], row[5] == "1")
		slices.SortStableFunc(places, func(a, b int) int { return order.compare(owners[a], owners[b]) })
		if !slices.Equal(places, numbers(t, row[6])) {
			t.Errorf("%q: got %v", row, places)
		}
	}
}

func TestTheDrawsOfKeysAgreeWithTheVectors(t *testing.T) {
	for _, row := range vectors(t, "draw-vectors.csv") {
		key, err := hex.DecodeString(row[0])
		noError(t, err)
		expectEqual(t, keyDraw(string(key)), numbers(t, row[1])[0])
	}
}
