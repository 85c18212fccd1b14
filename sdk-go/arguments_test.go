package quorate

import (
	"math"
	"math/big"
	"reflect"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

// seedless returns a bucket whose calls fail with CONNECT_FAILED once their arguments are accepted.
func seedless[T any](t *testing.T, codec Codec[T]) Bucket[T] {
	client := New(Config{})
	t.Cleanup(client.Close)
	return NewBucket(client, "default", codec)
}

func expectRefusal(t *testing.T, err error, reason string) {
	t.Helper()
	if !refused(err, reason) {
		t.Errorf("got %v, want %s", err, reason)
	}
}

func TestWithKeepsEveryEarlierOption(t *testing.T) {
	// The fields have no names here, so that this test does not compile until it has a new field too.
	all := Options{All, time.Hour, []byte("read"), true, true, true, true, time.Minute, 1, 2, Strict, "web 1"}
	bucket := seedless(t, Bytes()).With(all)
	if got := bucket.With(Options{}).options; !reflect.DeepEqual(got, all) {
		t.Errorf("got %+v", got)
	}
	if got := bucket.With(Options{TTL: time.Minute}).options; got.TTL != time.Minute || bucket.options.TTL != time.Hour {
		t.Errorf("got %+v from %+v", got, bucket.options)
	}
	if got := bucket.WithOnly(Options{IfAbsent: true}).options; !reflect.DeepEqual(got, Options{IfAbsent: true}) {
		t.Errorf("got %+v", got)
	}
}

func TestOptionsThatWouldBeDroppedAreRefused(t *testing.T) {
	bucket := NewBucket(fakeNode{}.start(t, Config{}).client, "default", Bytes())
	for _, options := range []Options{{TTL: 3600}, {TTL: -time.Second}, {Context: []byte{}}} {
		expectRefusal(t, bucket.With(options).Put(t.Context(), "key", nil), "REQUEST_INVALID")
	}
	expectRefusal(t, bucket.With(Options{Context: []byte{}}).Delete(t.Context(), "key"), "REQUEST_INVALID")
	_, err := bucket.With(Options{Context: []byte("read")}).Update(t.Context(), "key", Bytes().Encode)
	expectRefusal(t, err, "REQUEST_INVALID")
}

func TestJSONRefusesOnlyWhatItWouldChange(t *testing.T) {
	type private struct{ name string }
	type public struct {
		Name    string
		Skipped string `json:"-"`
		State   private
	}
	bucket := seedless(t, JSON[any](nil))
	for _, value := range []any{"\xff", &public{Name: "\xff"}, map[string]int{"\xff": 1}, []private{{"a"}}, *big.NewInt(7), math.NaN()} {
		expectRefusal(t, bucket.Put(t.Context(), "key", value), "CODEC_FAILED")
	}
	for _, value := range []any{nil, "\ufffd", []byte{0xff}, struct{}{}, time.Now(), []*big.Int{big.NewInt(7)}, public{"a", "\xff", private{"a"}}} {
		expectRefusal(t, bucket.Put(t.Context(), "key", value), "CONNECT_FAILED")
	}
}

func TestABucketNameThatCannotBeEncodedIsNotSent(t *testing.T) {
	bucket := NewBucket(seedless(t, Bytes()).client, "\xff", Bytes())
	expectRefusal(t, bucket.Put(t.Context(), "key", nil), ReasonRequestInvalid)
}

func TestARequestOwnsItsValue(t *testing.T) {
	value := []byte("a")
	request := seedless(t, Bytes()).writeRequest(mutation{key: "key", value: value})
	value[0] = 'b'
	if got := request.(*kvpb.PutRequest).GetValue(); string(got) != "a" {
		t.Errorf("got %q, want the value at the time of the call", got)
	}
}

func TestTouchIsRefusedWhereItCannotApply(t *testing.T) {
	bucket := seedless(t, Bytes()).With(Options{Touch: time.Hour})
	expectRefusal(t, bucket.Put(t.Context(), "key", nil), ReasonRequestInvalid)
	_, err := bucket.Update(t.Context(), "key", Bytes().Encode)
	expectRefusal(t, err, ReasonRequestInvalid)
	_, err = collectKeys(bucket.Scan(t.Context(), ""))
	expectRefusal(t, err, ReasonRequestInvalid)
	_, err = bucket.With(Options{Touch: 1800}).Read(t.Context(), "key")
	expectRefusal(t, err, ReasonRequestInvalid)
}

func TestNegativeQuorumsAreRefused(t *testing.T) {
	_, err := seedless(t, Bytes()).With(Options{R: -1}).Read(t.Context(), "key")
	expectRefusal(t, err, ReasonQuorumInvalid)
	expectRefusal(t, seedless(t, Bytes()).With(Options{W: -1}).Delete(t.Context(), "key"), ReasonQuorumInvalid)
}

func TestACounterRefusesQuorumsThatCouldLoseCounts(t *testing.T) {
	increment := func(count int64) (int64, error) { return count + 1, nil }
	for _, options := range []Options{{R: 1}, {W: 1}, {Mode: Sloppy}} {
		_, err := seedless(t, Counter()).With(options).Update(t.Context(), "key", increment)
		expectRefusal(t, err, ReasonRequestInvalid)
	}
}

func TestTextRefusesAStringThatIsNotUTF8(t *testing.T) {
	expectRefusal(t, seedless(t, Text(nil)).Put(t.Context(), "key", "\xff"), ReasonCodecFailed)
}
