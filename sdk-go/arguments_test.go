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
	all := Options{All, time.Hour, []byte("read"), true, true, true} // without names, so that a new field must be added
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
	bucket := seedless(t, Bytes())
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

func TestTheTimeLeftForOlderNodesStaysWithinTheirLimits(t *testing.T) {
	for at, want := range map[time.Time]time.Duration{time.Unix(1, 0): time.Second, time.Now().Add(2 * maxTTL): maxTTL} {
		left, kept := Options{KeepTTL: true}.expiryFields(expiry{at: at})
		if left.AsDuration() != want || !kept.GetExpireTime().AsTime().Equal(at) {
			t.Errorf("got %v and %v, want %v and %v", left, kept, want, at)
		}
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
