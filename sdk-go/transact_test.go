package quorate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"quorate.dev/sdk-go/internal/kvpb"
)

const staleFirstRead = ReasonPreconditionFailed + "?action=0&condition=if_version&failed=if_version:0"

var errOwn = errors.New("the function's own error")

// inShop runs a test at level 12, where every key holds "old" with the version 7, and expires at the second 99.
func inShop(t *testing.T, test func(*testing.T, *fakeCluster, Bucket[string])) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.level.Store(valueConditionsLevel)
		f.warmUp()
		f.hold(&kvpb.Sibling{Value: []byte("old"), Version: 7, ExpireTime: &timestamppb.Timestamp{Seconds: 99}})
		test(t, f, f.client.Bucket(typeLinearizable))
	})
}

func (f *fakeCluster) hold(siblings ...*kvpb.Sibling) {
	f.nodes[0].set(func(b *behaviour) { b.siblings = siblings })
}

func (f *fakeCluster) lowerLevel() {
	f.level.Store(oldestLevel)
	noError(f.t, f.client.fetchRing(f.t.Context(), nil, nil))
}

// refuseCommits has the next commits fail for these reasons, at any node.
func (f *fakeCluster) refuseCommits(reasons ...string) {
	for _, m := range f.nodes {
		m.set(func(b *behaviour) {
			b.refuses = func(request proto.Message) (reason string) {
				if isCommit(request) && len(reasons) > 0 {
					reason, reasons = reasons[0], reasons[1:]
				}
				return reason
			}
		})
	}
}

// expectSent compares the requests since the last time with texts such as "get a" and "a put=new v7; b delete".
func (f *fakeCluster) expectSent(want ...string) {
	f.t.Helper()
	var sent []string
	for _, each := range f.received() {
		switch request := each.request.(type) {
		case *kvpb.GetRequest:
			sent = append(sent, fmt.Sprintf("get %s", request.GetKey()))
		case *kvpb.TransactWriteRequest:
			var actions []string
			for _, action := range request.GetActions() {
				actions = append(actions, describeAction(action))
			}
			sent = append(sent, strings.Join(actions, "; "))
		default:
			sent = append(sent, fmt.Sprintf("%T", request))
		}
	}
	expectEqual(f.t, sent, want)
}

func describeAction(a *kvpb.TransactWriteRequest_Action) string {
	text := string(a.GetKey())
	add := func(present bool, format string, args ...any) {
		if present {
			text += " " + fmt.Sprintf(format, args...)
		}
	}
	_, ifVersion := a.GetCondition().(*kvpb.TransactWriteRequest_Action_IfVersion)
	_, ifValue := a.GetCondition().(*kvpb.TransactWriteRequest_Action_IfValue)
	add(a.GetPut() != nil, "put=%s", a.GetPut())
	add(a.GetDelete(), "delete")
	add(a.GetIncrement() != 0, "%+d", a.GetIncrement())
	add(ifVersion, "v%d", a.GetIfVersion())
	add(ifValue, "is=%s", a.GetIfValue())
	add(a.AtLeast != nil, ">=%d", a.GetAtLeast())
	add(a.AtMost != nil, "<=%d", a.GetAtMost())
	add(a.GetKeepTtl(), "keep")
	add(a.GetExpireAfter() != nil, "ttl=%v", a.GetExpireAfter().AsDuration())
	add(a.GetKeptExpiry() != nil, "kept=%d", a.GetKeptExpiry().GetExpireTime().GetSeconds())
	return text
}

// getAll returns the values, with "-" for an absent key.
func getAll(t *testing.T, tx *Tx, b Bucket[string], keys ...string) (values []string) {
	t.Helper()
	for _, key := range keys {
		value, found, err := b.Item(key).Get(tx)
		noError(t, err)
		if !found {
			value = "-"
		}
		values = append(values, value)
	}
	return values
}

func failureOf(t *testing.T, err error) *Error {
	t.Helper()
	failure, ok := errors.AsType[*Error](err)
	if !ok {
		t.Fatalf("got %v, want an error of the SDK", err)
	}
	return failure
}

func TestAFunctionReadsEachKeyOnceAndSeesItsOwnChanges(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		values, err := TransactWithResult(t.Context(), f.client, func(tx *Tx) ([]string, error) {
			before := getAll(t, tx, b, "a", "a", "checked")
			tx.Apply(b.Item("a").Delete(), b.Item("a").Put("new"), b.Item("blind").Put("v"), b.Item("gone").Increment(1), b.Item("gone").Delete())
			return append(before, getAll(t, tx, b, "a", "blind", "gone")...), nil
		})
		noError(t, err)
		expectEqual(t, values, []string{"old", "old", "old", "new", "v", "-"})
		f.expectSent("get a", "get checked", "a put=new v7 keep; checked v7; blind put=v; gone delete")
	})
}

func TestACodecCannotChangeWhatALaterGetReturns(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		same := func(value []byte) ([]byte, error) { return value, nil }
		raw := NewBucket(f.client, typeLinearizable, Codec[[]byte]{Encode: same, Decode: same})
		noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			tx.Apply(b.Item("put").Put("new"))
			for _, key := range []string{"read", "read", "put"} {
				value, _, _ := raw.Item(key).Get(tx)
				clear(value)
			}
			expectEqual(t, getAll(t, tx, b, "read", "put"), []string{"old", "new"})
			return nil
		}))
	})
}

func TestIncrementsAddUpUnderAllTheirBounds(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			n := b.Item("n")
			tx.Apply(n.Increment(-5).AtLeast(0).AtMost(9).TTL(time.Second), n.Increment(1).AtLeast(-3).AtMost(12), n.Increment(0), n.Increment(2).TTL(time.Hour))
			tx.Apply(b.Item("m").Increment(1).AtLeast(1).AtMost(9), b.Item("m").Increment(1).AtLeast(2).AtMost(8))
			return nil
		}))
		f.expectSent("n -2 >=0 <=9 ttl=1s; m +2 >=2 <=8")
	})
}

func TestAMistakeOfAFunctionWritesNothing(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		k := b.Item("k")
		for name, actions := range map[string][]Action{
			"an increment after a put":    {k.Put("1"), k.Increment(1)},
			"an increment after a delete": {k.Delete(), k.Increment(1)},
			"too large a sum":             {k.Increment(math.MaxInt64), k.Increment(1)},
			"too small a sum":             {k.Increment(math.MinInt64), k.Increment(-1)},
			"a condition":                 {k.Put("v").IfAbsent()},
			"a check":                     {k.Check()},
			"a bound of a put":            {k.Put("1").AtLeast(0), k.Put("2")},
			"a zero value":                {{}},
		} {
			err := f.client.Transact(t.Context(), func(tx *Tx) error {
				tx.Apply(b.Item("other").Delete())
				tx.Apply(actions...)
				return nil
			})
			if !refused(err, ReasonRequestInvalid) {
				t.Errorf("%s gave %v", name, err)
			}
		}
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			tx.Apply(k.Increment(1))
			_, _, err := k.Get(tx)
			return err
		}), ReasonRequestInvalid)
		f.expectSent()
	})
}

func TestAFunctionReadsOnlyLinearizableBuckets(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, _ Bucket[string]) {
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			_, _, err := f.client.Bucket(typeLatest).Item("k").Get(tx)
			return err
		}), ReasonWrongBucketType)
	})
}

func TestThePutOfAKeyThatWasReadKeepsItsExpiryAtEachLevel(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		k := b.Item("k")
		expect := func(put Action, want string) {
			t.Helper()
			noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
				getAll(t, tx, b, "k")
				tx.Apply(put)
				return nil
			}))
			f.expectSent("get k", want)
		}
		expect(k.Put("v"), "k put=v v7 keep")
		expect(k.Put("v").TTL(time.Second), "k put=v v7 ttl=1s")
		expect(k.Put("v").KeepTTL(false), "k put=v v7")
		f.lowerLevel()
		expect(k.Put("v"), "k put=v v7 kept=99")
		expect(k.Put("v").KeepTTL(true).TTL(time.Second), "k put=v v7 kept=99")
		f.hold(&kvpb.Sibling{Version: 8})
		expect(k.Put("v"), "k put=v v8 kept=0")
		f.hold()
		expect(k.Put("v").KeepTTL(true).TTL(time.Second), "k put=v v0 ttl=1s")
	})
}

func TestAFunctionRunsAgainWithANewIDAfterAStaleRead(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		f.refuseCommits(staleFirstRead, ReasonPreconditionFailed+"?action=0&condition=at_least&failed=at_least:0+if_absent:1")
		runs := 0
		noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			runs++
			tx.Apply(b.Item("n").Increment(1))
			getAll(t, tx, b, "k")
			return nil
		}))
		ids := map[string]bool{}
		for _, each := range f.received() {
			if commit, ok := each.request.(*kvpb.TransactWriteRequest); ok {
				ids[string(commit.GetRequestId())] = true
				expectEqual(t, commit.GetActions()[0].GetIncrement(), 1)
			}
		}
		expectEqual(t, []int{runs, len(ids), int(f.client.Counters.TransactRepeats.Load())}, []int{3, 3, 2})
	})
}

func TestAFunctionDoesNotRunAgainAfterAnyOtherFailure(t *testing.T) {
	for _, reasons := range [][]string{
		{ReasonPreconditionFailed + "?action=0&condition=at_least&failed=at_least:0"},
		{ReasonDeadline, ReasonStorageFull},
	} {
		inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
			f.refuseCommits(reasons...)
			runs := 0
			failure := failureOf(t, f.client.Transact(t.Context(), func(tx *Tx) error {
				runs++
				getAll(t, tx, b, "n")
				tx.Apply(b.Item("n").Increment(-1).AtLeast(0))
				return nil
			}))
			expectEqual(t, runs, 1)
			expectEqual(t, failure.OutcomeUnknown, reasons[0] == ReasonDeadline)
		})
	}
}

func TestAnErrorOrAPanicPassesOnlyIfTheReadsWereOfOneMoment(t *testing.T) {
	for _, panics := range []bool{false, true} {
		inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
			f.refuseCommits(staleFirstRead)
			var returned error
			defer func() {
				expectEqual(t, recover() == errOwn, panics)
				expectEqual(t, returned == errOwn, !panics)
				f.expectSent("get a", "get b", "a v7; b v7", "get a", "get b", "a v7; b v7")
			}()
			returned = f.client.Transact(t.Context(), func(tx *Tx) error {
				getAll(t, tx, b, "a", "b")
				tx.Apply(b.Item("a").Put("dropped"), b.Item("c").Delete())
				if panics {
					panic(errOwn)
				}
				return errOwn
			})
		})
	}
}

func TestNothingIsCommittedAfterOneReadOrAnErrorOfTheSDK(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		for own, keys := range map[error][]string{nil: {"a"}, errOwn: {"a"}, context.Canceled: {"a", "b"}, newError(ReasonDeadline, ""): {"a", "b"}} {
			expectEqual(t, own == f.client.Transact(t.Context(), func(tx *Tx) error {
				getAll(t, tx, b, keys...)
				if own != nil {
					tx.Apply(b.Item("a").Delete())
				}
				return own
			}), true)
			f.expectSent([]string{"get a", "get b"}[:len(keys)]...)
		}
	})
}

func TestPausesGrowUntilTheTimeIsTooShortForAnotherRun(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		f.client.random = func() float64 { return 1 }
		f.nodes[0].takes(ms)
		f.refuseCommits(slices.Repeat([]string{ReasonPreconditionFailed + "?action=1&condition=if_version"}, 100)...)
		began := time.Now()
		var starts []time.Duration
		failure := failureOf(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			starts = append(starts, time.Since(began))
			tx.Apply(b.Item("calm").Delete())
			getAll(t, tx, b, "busy")
			return nil
		}))
		// Each round takes 2 ms.
		expectEqual(t, starts[:5], []time.Duration{0, 10 * ms, 44 * ms, 174 * ms, 304 * ms})
		expectWithin(t, time.Since(began), 1994*ms, 1999*ms)
		expectRefusal(t, failure, ReasonOverloaded)
		expectEqual(t, failure.Key, "busy")
		expectEqual(t, len(failure.Failed), 0)
		expectEqual(t, f.client.Counters.TransactTimeouts.Load(), 1)
	})
}

func TestACancellationEndsThePauseBeforeAnotherRun(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		f.client.random = func() float64 { return 1 }
		f.nodes[0].takes(ms)
		f.refuseCommits(staleFirstRead)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(5*ms, cancel)
		err := f.client.Transact(ctx, func(tx *Tx) error {
			getAll(t, tx, b, "a")
			tx.Apply(b.Item("a").Delete())
			return nil
		})
		expectEqual(t, errors.Is(err, context.Canceled) && refused(err, ReasonInterrupted), true)
	})
}

func TestAFunctionThatTakesAllTheTimeSendsNothing(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			tx.Apply(b.Item("a").Delete())
			f.pass(time.Minute)
			return nil
		}), ReasonDeadline)
		f.expectSent()
	})
}

func TestConcurrentGetsOfOneKeyAgree(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			var gets sync.WaitGroup
			defer gets.Wait()
			f.nodes[0].takes(5 * ms)
			gets.Go(func() { expectEqual(t, getAll(t, tx, b, "a"), []string{"new"}) })
			f.pass(ms)
			f.nodes[0].takes(0)
			f.hold(&kvpb.Sibling{Value: []byte("new"), Version: 8})
			expectEqual(t, getAll(t, tx, b, "a"), []string{"new"})
			tx.Apply(b.Item("a").Delete())
			return nil
		}))
		f.expectSent("get a", "get a", "a delete v8")
	})
}

func TestAFunctionThatLeavesAGoroutineBehindWritesNothing(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		f.nodes[0].takes(5 * ms)
		var left *Tx
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			left = tx
			tx.Apply(b.Item("half").Delete())
			go b.Item("a").Get(tx)
			f.pass(ms)
			return nil
		}), ReasonRequestInvalid)
		_, _, err := b.Item("b").Get(left)
		expectRefusal(t, err, ReasonRequestInvalid)
		f.expectSent("get a")
		defer func() { expectRefusal(t, recover().(error), ReasonRequestInvalid) }()
		left.Apply(b.Item("b").Delete())
	})
}

func TestAFailedGetFailsTheCallUnlessALaterOneReadsTheKey(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		failGet := func(tx *Tx) {
			f.nodes[0].set(func(b *behaviour) { b.refuses = func(proto.Message) string { return ReasonRightMissing } })
			_, _, err := b.Item("a").Get(tx)
			expectRefusal(t, err, ReasonRightMissing)
			f.refuseCommits()
		}
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			failGet(tx)
			tx.Apply(b.Item("a").Put("new"))
			getAll(t, tx, b, "a")
			return nil
		}), ReasonRightMissing)
		f.expectSent("get a")

		noError(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			failGet(tx)
			getAll(t, tx, b, "a")
			tx.Apply(b.Item("a").Put("new"))
			return nil
		}))
		f.expectSent("get a", "get a", "a put=new v7 keep")
	})
}

func TestAGetThatFindsNoWholeKeyFailsTheCall(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			_, _, _ = b.Partition("p").Item(NumberKey(1)).Get(tx)
			tx.Apply(b.Item("a").Put("new"))
			return nil
		}), ReasonWrongBucketType)
		f.expectSent()
	})
}

func TestALostLeaseEndsATransactionAndTheLease(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		captureLog(t)
		lease, err := b.Lease(t.Context(), "lock", time.Hour)
		noError(t, err)
		held := "lock is=" + string(f.received()[0].request.(*kvpb.PutRequest).GetValue())
		alone := func(tx *Tx) error { tx.Apply(WhileHeld(lease), WhileHeld(lease)); return errOwn }
		expectEqual(t, f.client.Transact(t.Context(), alone) == errOwn, true)
		f.expectSent(held)

		expectRefusal(t, f.client.Transact(t.Context(), func(tx *Tx) error {
			tx.Apply(WhileHeld(lease), b.Item("lock").Delete())
			return nil
		}), ReasonRequestInvalid)
		f.refuseCommits(ReasonPreconditionFailed + "?action=0&condition=if_version&failed=if_version:0+if_value:1")
		err = f.client.Transact(t.Context(), func(tx *Tx) error {
			getAll(t, tx, b, "a")
			tx.Apply(WhileHeld(lease))
			return nil
		})
		expectEqual(t, errors.Is(err, ErrLeaseLost), true)
		expectEqual(t, lease.Held(), false)
		f.expectSent("get a", "a v7; "+held)
	})
}
