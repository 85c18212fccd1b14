package quorate

import (
	"bytes"
	"math"
	"math/big"
	"reflect"
	"testing"
	"time"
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

func TestACounterBeyondInt64IsNotCutOff(t *testing.T) {
	for _, sum := range []string{"9223372036854775807", "9223372036854775808", "many"} {
		stored := mergedValue{"a": {1, message(sum)}, "b": {1, message("1")}}.encode(counterKind)
		if count, err := Counter().Decode(stored); err == nil {
			t.Errorf("%s and 1 gave %d", sum, count)
		}
	}
}

func TestTheTimeLeftForOlderNodesStaysWithinTheirLimits(t *testing.T) {
	for at, left := range map[int64]time.Duration{1: time.Second, time.Now().Unix() + 1e9: maxLife} {
		timestamp := message{}.number(1, uint64(at))
		got, err := Options{KeepTTL: true}.expiryFields(expiry{}.including(timestamp))
		if want := (message{}).duration(9, left).bytes(12, message{}.bytes(1, timestamp)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %x and %v, want %x", got, err, want)
		}
	}
}

func TestHighFieldNumbersAreEncodedAndRead(t *testing.T) {
	if got := (message{}).number(16, 1).bytes(40, []byte("a")); string(got) != "\x80\x01\x01\xc2\x02\x01a" {
		t.Errorf("got %x", got)
	}
	if f := (message{}).number(10, 1).number(11, 2).number(12, 3).fields(); f[10].number != 1 || f[11].number != 2 || f[12].number != 3 {
		t.Errorf("got %v", f)
	}
}
