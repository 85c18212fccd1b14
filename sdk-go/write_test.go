package quorate

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// puts describes each request since the last time. All of them must be puts.
func (f *fakeCluster) puts() (puts []string) {
	for _, each := range f.received() {
		put := each.request.(*kvpb.PutRequest)
		options := put.GetOptions()
		puts = append(puts, fmt.Sprintf("%q carried=%t #%d", put.GetContext(), options.GetCarried(), options.GetAttempt()))
	}
	return puts
}

func TestAPlainPutCarriesTheContextOfTheLastOneAndSaysSo(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		bucket := f.client.Bucket(typeSiblings)
		noError(t, bucket.Put(t.Context(), "key", "one"))
		noError(t, bucket.Put(t.Context(), "key", "two"))
		noError(t, bucket.With(Options{Context: []byte("given")}).Put(t.Context(), "key", "three"))
		expectEqual(t, f.puts(), []string{`"" carried=false #1`, `"one" carried=true #1`, `"given" carried=false #1`})
	})
}

func TestARefusedCarriedContextIsDroppedAndTheWriteStaysAFirstAttempt(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.client.contexts.put(bucketKey{typeSiblings, "key"}, []byte("stale"))
		f.nodes[0].set(func(b *behaviour) {
			b.refuses = func(request proto.Message) string {
				if request.(writeRequest).GetOptions().GetCarried() {
					return ReasonContextInvalid
				}
				return ""
			}
		})
		noError(t, f.client.Bucket(typeSiblings).Put(t.Context(), "key", "value"))
		expectEqual(t, f.puts(), []string{`"stale" carried=true #1`, `"" carried=false #1`})
	})
}

func TestAContestedPutIsWithdrawnAndMadeFiveTimesInAll(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) { b.contests = true })
		err := f.client.Bucket(typeSiblings).With(Options{IfAbsent: true}).Put(t.Context(), "key", "value")
		expectRefusal(t, err, ReasonPreconditionFailed)
		kinds := map[string]int{}
		for _, each := range f.received() {
			kinds[string(proto.MessageName(each.request).Name())]++
		}
		expectEqual(t, kinds, map[string]int{"PutRequest": 5, "DeleteRequest": 5})
	})
}

func TestTheWriteQuorumReachesTheNode(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		noError(t, f.client.Bucket(typeSiblings).With(Options{W: 3}).Put(t.Context(), "key", "value"))
		expectEqual(t, f.received()[0].request.(writeRequest).GetOptions().GetW(), 3)
	})
}

func TestNoCallIsSentBelowTheOldestLevel(t *testing.T) {
	var level atomic.Uint32
	level.Store(10)
	bucket := fakeNode{describe: func(topology *kvpb.Topology) { topology.Level = level.Load() }}.start(t, Config{})
	expectRefusal(t, bucket.Put(t.Context(), "key", "value"), ReasonNotBuilt)
	_, _, err := bucket.Get(t.Context(), "key")
	expectRefusal(t, err, ReasonNotBuilt)
	expectEqual(t, strings.Contains(err.Error(), "has level 10, and this SDK needs level 11"), true)

	level.Store(11)
	noError(t, bucket.Put(t.Context(), "key", "value"))
}
