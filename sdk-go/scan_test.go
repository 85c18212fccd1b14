package quorate

import (
	"bytes"
	"iter"
	"slices"
	"sync/atomic"
	"testing"

	"quorate.dev/sdk-go/internal/kvpb"
)

var keysByHash = slices.SortedFunc(slices.Values([]string{"a", "b", "c", "d", "\xff"}), func(a, b string) int {
	hashA, hashB := hashKey(fakeHashSeed, fakeBucketID, a), hashKey(fakeHashSeed, fakeBucketID, b)
	return bytes.Compare(hashA[:], hashB[:])
})

// pages answers scans with these pages. A page's token has as many bytes as there are pages before it.
func pages(keys ...[]string) func(*kvpb.ScanRequest) (*kvpb.ScanResponse, error) {
	return func(request *kvpb.ScanRequest) (*kvpb.ScanResponse, error) {
		index, page := len(request.GetPageToken()), &kvpb.ScanResponse{}
		for _, key := range keys[index] {
			page.Entries = append(page.Entries, &kvpb.ScanResponse_Entry{Key: []byte(key)})
		}
		if index+1 < len(keys) {
			page.NextPageToken = make([]byte, index+1)
		}
		return page, nil
	}
}

func collectKeys[T any](scan iter.Seq2[Versioned[T], error]) (keys []string, err error) {
	for entry, err := range scan {
		if err != nil {
			return keys, err
		}
		keys = append(keys, entry.Key)
	}
	return keys, nil
}

func newScanner(t *testing.T, bucket Bucket[string], options ScanOptions) *Scanner[string] {
	t.Helper()
	scanner, err := bucket.Scanner(options)
	noError(t, err)
	return scanner
}

func expectKeys(t *testing.T, scan iter.Seq2[Versioned[string], error], want []string) {
	t.Helper()
	if got, err := collectKeys(scan); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestAScanResumesAfterEveryKey(t *testing.T) {
	bucket := fakeNode{scan: pages(keysByHash[:2], nil, keysByHash[2:])}.start(t, Config{})
	scanner := newScanner(t, bucket, ScanOptions{})
	positions := []string{scanner.Position()}
	for _, err := range scanner.All(t.Context()) {
		noError(t, err)
		positions = append(positions, scanner.Position())
	}
	for i := range len(keysByHash) + 1 {
		expectKeys(t, newScanner(t, bucket, ScanOptions{ResumeAfter: positions[i]}).All(t.Context()), keysByHash[i:])
	}
}

func TestAScanResumesAfterAKeyThatWasDeleted(t *testing.T) {
	bucket := fakeNode{scan: pages(keysByHash[:1], keysByHash[1:2], keysByHash[3:])}.start(t, Config{})
	deleted := position{last: &keyPlace{fakeBucketID, hashKey(fakeHashSeed, fakeBucketID, keysByHash[2])}}
	expectKeys(t, newScanner(t, bucket, ScanOptions{ResumeAfter: deleted.String()}).All(t.Context()), keysByHash[3:])
}

func TestAScannerContinuesAfterAnError(t *testing.T) {
	var requests atomic.Int32
	bucket := fakeNode{scan: func(request *kvpb.ScanRequest) (*kvpb.ScanResponse, error) {
		if requests.Add(1) == 2 {
			return nil, refusal(ReasonInternal)
		}
		return pages(keysByHash[:2], keysByHash[2:])(request)
	}}.start(t, Config{})
	scanner := newScanner(t, bucket, ScanOptions{})
	_, err := collectKeys(scanner.All(t.Context()))
	expectRefusal(t, err, ReasonInternal)
	expectKeys(t, scanner.All(t.Context()), keysByHash[2:])
}

func TestEachLoopOverAScanStartsAtTheFirstKey(t *testing.T) {
	scan := fakeNode{scan: pages(keysByHash)}.start(t, Config{}).Scan(t.Context(), "")
	expectKeys(t, scan, keysByHash)
	expectKeys(t, scan, keysByHash)
}

func TestAKeyWithoutItsValueDoesNotLookAbsent(t *testing.T) {
	bucket := fakeNode{scan: pages(keysByHash)}.start(t, Config{})
	next, stop := iter.Pull2(newScanner(t, bucket, ScanOptions{KeysOnly: true}).All(t.Context()))
	defer stop()
	entry, err, _ := next()
	if err != nil || !entry.Found() {
		t.Fatalf("got %+v and %v, want a key that is found", entry, err)
	}
	_, err = entry.Value()
	expectRefusal(t, err, ReasonRequestInvalid)
}

func TestADamagedOrForeignPositionIsRefused(t *testing.T) {
	bucket := fakeNode{scan: pages(keysByHash)}.start(t, Config{})
	foreign := position{last: &keyPlace{BucketID: fakeBucketID + 1}}.String()
	for _, text := range []string{" ", "no position", "AAAA", "ZQA", foreign[:12]} {
		_, err := bucket.Scanner(ScanOptions{ResumeAfter: text})
		expectRefusal(t, err, ReasonRequestInvalid)
	}
	_, err := collectKeys(newScanner(t, bucket, ScanOptions{ResumeAfter: foreign}).All(t.Context()))
	expectRefusal(t, err, ReasonRequestInvalid)
}
