package quorate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// writeTime is how long each write of these tests takes.
const writeTime = 4 * ms

// started is a write under way.
type started struct {
	done   chan struct{}
	result WriteResult
	err    error
}

// start returns when the write has been sent, or waits in its lane.
func start(write func() (WriteResult, error)) *started {
	s := &started{done: make(chan struct{})}
	go func() {
		defer close(s.done)
		s.result, s.err = write()
	}()
	synctest.Wait()
	return s
}

func (s *started) wait() error {
	<-s.done
	return s.err
}

func startPut(ctx context.Context, b Bucket[string], value string) *started {
	return start(func() (WriteResult, error) { return b.PutWithResult(ctx, "key", value) })
}

func startPuts(ctx context.Context, b Bucket[string], values ...string) (puts []*started) {
	for _, value := range values {
		puts = append(puts, startPut(ctx, b, value))
	}
	return puts
}

func startAdd(ctx context.Context, b Bucket[string], items ...string) *started {
	return start(func() (WriteResult, error) { return WriteResult{}, b.Add(ctx, "key", items...) })
}

func expectSuccess(t *testing.T, writes ...*started) {
	t.Helper()
	for _, write := range writes {
		noError(t, write.wait())
	}
}

func withSlowWrites(t *testing.T, test func(*testing.T, *fakeCluster)) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.takes(writeTime)
		}
		test(t, f)
	})
}

// payload describes a write by its value or its items.
func payload(request proto.Message) string {
	switch request := request.(type) {
	case *kvpb.PutRequest:
		return string(request.GetValue())
	case *kvpb.UpdateSetRequest:
		if len(request.GetAdd()) == 0 {
			return "-" + string(bytes.Join(request.GetRemove(), []byte("-")))
		}
		return string(bytes.Join(request.GetAdd(), []byte("+")))
	}
	return ""
}

func (f *fakeCluster) expectWritten(want ...string) {
	f.t.Helper()
	var got []string
	for _, each := range f.received() {
		got = append(got, payload(each.request))
	}
	expectEqual(f.t, got, want)
}

// failWritesOf has all nodes fail the writes that contain the text.
func (f *fakeCluster) failWritesOf(text, reason string) {
	for _, m := range f.nodes {
		m.set(func(b *behaviour) {
			b.refuses = func(request proto.Message) string {
				if strings.Contains(payload(request), text) {
					return reason
				}
				return ""
			}
		})
	}
}

func TestOfWaitingPutsOnlyTheLastIsSentAndOnlyItGetsTheNewContext(t *testing.T) {
	for _, kind := range []string{typeSiblings, typeLatest} {
		withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
			bucket := f.client.Bucket(kind)
			puts := startPuts(t.Context(), bucket, "a", "b", "c", "d")
			expectSuccess(t, puts...)
			for i, want := range []string{"a", "a", "a", "d"} {
				expectEqual(t, string(puts[i].result.Context), want)
				expectEqual(t, puts[i].result.Report.Coordinator, "0")
			}
			noError(t, bucket.Put(t.Context(), "key", "e"))
			var got []string
			for _, each := range f.received() {
				put := each.request.(*kvpb.PutRequest)
				got = append(got, fmt.Sprintf("%s after %q, %t", put.GetValue(), put.GetContext(), put.GetOptions().GetCarried()))
			}
			expectEqual(t, got, []string{`a after "", false`, `d after "a", true`, `e after "d", true`})
		})
	}
}

func TestOnlyConsecutivePlainPutsWithEqualOptionsAreCombined(t *testing.T) {
	for name, options := range map[string]Options{
		"TTL": {TTL: time.Hour}, "W": {W: 3}, "Mode": {Mode: Strict}, "Consistency": {Consistency: All},
	} {
		t.Run(name, func(t *testing.T) {
			withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
				bucket := f.client.Bucket(typeSiblings)
				expectSuccess(t, slices.Concat(
					startPuts(t.Context(), bucket, "a", "b", "c"),
					startPuts(t.Context(), bucket.With(options), "d", "e"),
					startPuts(t.Context(), bucket, "f"))...)
				f.expectWritten("a", "c", "e", "f")
			})
		})
	}
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		bucket := f.client.Bucket(typeSiblings)
		puts := startPuts(t.Context(), bucket, "a", "b")
		deletion := start(func() (WriteResult, error) { return bucket.DeleteWithResult(t.Context(), "key") })
		expectSuccess(t, append(puts, deletion, startPut(t.Context(), bucket, "c"))...)
		f.expectWritten("a", "b", "", "c")
	})
}

func TestPutsThatAreNotPlainStaySingle(t *testing.T) {
	for name, test := range map[string]struct {
		kind    string
		options Options
	}{
		"linearizable": {typeLinearizable, Options{}},
		"a counter":    {typeCounter, Options{}},
		"a set":        {typeSet, Options{}},
		"a later type": {"future", Options{}},
		"a context":    {typeSiblings, Options{Context: []byte("seen")}},
		"if current":   {typeSiblings, Options{IfCurrent: true}},
		"if absent":    {typeSiblings, Options{IfAbsent: true}},
		"keep the TTL": {typeSiblings, Options{KeepTTL: true}},
	} {
		t.Run(name, func(t *testing.T) {
			withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
				bucket := f.client.Bucket(test.kind)
				first := startPut(t.Context(), bucket, "a")
				for _, put := range append(startPuts(t.Context(), bucket.With(test.options), "b", "c"), first) {
					<-put.done
				}
				got := ""
				for _, each := range f.received() {
					got += payload(each.request)
				}
				expectEqual(t, got, "abc")
			})
		})
	}
}

func TestPutsAreNotCombinedWithoutAnEarlierContext(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		f.failWritesOf("a", ReasonStorageFull)
		puts := startPuts(t.Context(), f.client.Bucket(typeSiblings), "a", "b", "c", "d")
		expectSuccess(t, puts[1:]...)
		f.expectWritten("a", "b", "d")
	})
}

func TestTheOthersGoOnWithoutARefusedLastPut(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		f.failWritesOf("d", ReasonValueTooLarge)
		puts := startPuts(t.Context(), f.client.Bucket(typeSiblings), "a", "b", "c", "d")
		expectRefusal(t, puts[3].wait(), ReasonValueTooLarge)
		expectSuccess(t, puts[:3]...)
		f.expectWritten("a", "d", "c")
	})
}

func TestAllPutsOfAGroupGetItsUnknownOutcome(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		f.failWritesOf("c", ReasonInternal)
		for _, put := range startPuts(t.Context(), f.client.Bucket(typeSiblings), "a", "b", "c")[1:] {
			expectUnknown(t, put.wait(), ReasonInternal)
		}
		f.expectWritten("a", "c")
	})
}

func TestCombinedPutsGoOnWithoutARefusedContext(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) {
			b.refuses = func(request proto.Message) string {
				if string(request.(*kvpb.PutRequest).GetContext()) == "a" {
					return ReasonContextInvalid
				}
				return ""
			}
		})
		expectSuccess(t, startPuts(t.Context(), f.client.Bucket(typeSiblings), "a", "b", "c")...)
		f.expectWritten("a", "c", "b", "b", "c")
	})
}

func TestAPutThatIsCancelledWhileItWaitsIsNotSent(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		bucket := f.client.Bucket(typeSiblings)
		ctx, cancel := context.WithCancel(t.Context())
		puts, last := startPuts(t.Context(), bucket, "a", "b", "c"), startPut(ctx, bucket, "d")
		cancel()
		expectRefusal(t, last.wait(), ReasonInterrupted)
		expectSuccess(t, puts...)
		f.expectWritten("a", "c")
	})
}

func TestEachPutOfAGroupKeepsItsOwnDeadline(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		bucket, began := f.client.Bucket(typeSiblings), time.Now()
		short, cancel := context.WithTimeout(t.Context(), writeTime+ms)
		defer cancel()
		patient := startPuts(t.Context(), bucket, "a", "b")
		hasty := startPuts(short, bucket, "c", "d")
		expectRefusal(t, hasty[0].wait(), ReasonDeadline)
		expectUnknown(t, hasty[1].wait(), ReasonDeadline)
		expectEqual(t, time.Since(began), writeTime+ms)
		expectSuccess(t, patient...)
		f.expectWritten("a", "d")
	})
}

func TestAGroupEndsWhenAllItsCallersHaveGone(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		bucket := f.client.Bucket(typeSiblings)
		ctx, cancel := context.WithCancel(t.Context())
		puts := startPuts(ctx, bucket, "a", "b", "c")
		f.nodes[0].takes(time.Hour)
		f.pass(writeTime)
		cancel()
		for _, put := range puts[1:] {
			expectEqual(t, errors.Is(put.wait(), context.Canceled), true)
		}
		expectUnknown(t, puts[2].err, ReasonInterrupted)
		synctest.Wait()
		expectEqual(t, len(f.client.lanes.busy), 0)
	})
}

func TestTheListenerHearsEachCombinedPutInItsOwnContext(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		type nameKey struct{}
		var mu sync.Mutex
		var heard []string
		f.client.config.Listener = func(ctx context.Context, call CallInfo) {
			mu.Lock()
			defer mu.Unlock()
			heard = append(heard, fmt.Sprintf("%v: %s %d %v", ctx.Value(nameKey{}), call.Operation, call.Attempts, call.Err))
		}
		var puts []*started
		for _, value := range []string{"a", "b", "c"} {
			puts = append(puts, startPut(context.WithValue(t.Context(), nameKey{}, value), f.client.Bucket(typeLatest), value))
		}
		expectSuccess(t, puts...)
		slices.Sort(heard)
		expectEqual(t, heard, []string{"a: put 1 <nil>", "b: put 1 <nil>", "c: put 1 <nil>"})
	})
}

func TestWaitingAddsShareARequestUpToARemoval(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		ctx, set := t.Context(), f.client.Bucket(typeSet)
		expectSuccess(t, startAdd(ctx, set, "a"), startAdd(ctx, set, "b", "c"), startAdd(ctx, set, "d"),
			start(func() (WriteResult, error) { return WriteResult{}, set.Remove(ctx, "key", "b") }),
			startAdd(ctx, set, "e"))
		f.expectWritten("a", "b+c+d", "-b", "e")
	})
}

func TestWaitingRemovalsShareARequestUpToAnAdd(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		ctx, set := t.Context(), f.client.Bucket(typeSet)
		remove := func(items ...string) *started {
			return start(func() (WriteResult, error) { return WriteResult{}, set.Remove(ctx, "key", items...) })
		}
		expectSuccess(t, remove("a"), remove("b", "c"), remove("d"), startAdd(ctx, set, "b"), remove("b"), remove("e"))
		f.expectWritten("-a", "-b-c-d", "b", "-b-e")

		half := make([]string, maxGroupItems/2)
		expectSuccess(t, remove("a"), remove(half...), remove(half...), remove("b"))
		f.expectWritten("-a", strings.Repeat("-", maxGroupItems), "-b")
	})
}

func TestARefusedItemFailsOnlyItsOwnAdd(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		ctx, set := t.Context(), f.client.Bucket(typeSet)
		f.failWritesOf("c", ReasonValueTooLarge)
		a, b, c, d := startAdd(ctx, set, "a"), startAdd(ctx, set, "b"), startAdd(ctx, set, "c"), startAdd(ctx, set, "d")
		expectRefusal(t, c.wait(), ReasonValueTooLarge)
		expectSuccess(t, a, b, d)
		f.expectWritten("a", "b+c+d", "b", "c", "d")
	})
}

func TestOverloadDoesNotSplitAGroupOfAdds(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		ctx, set := t.Context(), f.client.Bucket(typeSet)
		f.useUpBudget()
		f.failWritesOf("c", ReasonOverloaded)
		_, b, c := startAdd(ctx, set, "a"), startAdd(ctx, set, "b"), startAdd(ctx, set, "c")
		expectRefusal(t, b.wait(), ReasonOverloaded)
		expectRefusal(t, c.wait(), ReasonOverloaded)
		f.expectWritten("a", "b+c")
	})
}

func TestAGroupOfAddsIsBounded(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		var adds []*started
		for range 1 + maxGroupItems + 2 {
			adds = append(adds, startAdd(t.Context(), f.client.Bucket(typeSet), "a"))
		}
		expectSuccess(t, adds...)
		f.expectWritten("a", strings.Repeat("a+", maxGroupItems-1)+"a", "a+a")
	})
}

func TestAPutThatANodeMayRefuseForItsSizeIsNotSkipped(t *testing.T) {
	withSlowWrites(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].set(func(b *behaviour) {
			b.refuses = func(request proto.Message) string {
				if proto.Size(request) > maxSkippedBytes {
					return ReasonValueTooLarge
				}
				return ""
			}
		})
		puts := startPuts(t.Context(), f.client.Bucket(typeSiblings), "a", "b", strings.Repeat("c", maxSkippedBytes), "d")
		expectRefusal(t, puts[2].wait(), ReasonValueTooLarge)
		expectSuccess(t, puts[0], puts[1], puts[3])
	})
}
