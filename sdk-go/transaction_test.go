package quorate

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestAMistakeInAnActionNamesItsIndex(t *testing.T) {
	client := New(Config{})
	defer client.Close()
	users := client.Bucket("users")
	for name, action := range map[string]Action{
		"two conditions":                    users.Item("17").Delete().IfAbsent().IfVersion(7),
		"a condition of a put":              users.With(Options{Context: []byte("seen")}).Item("17").Put("Ann"),
		"a TTL without a unit":              users.Item("17").Put("Ann").TTL(60),
		"a value that is no text":           users.Item("17").Put("\xff"),
		"a bound of a put":                  users.Item("17").Put("1").AtMost(5),
		"KeepTTL of a delete":               users.Item("17").Delete().KeepTTL(true),
		"a value and a version":             users.Item("17").IfValue("Ann").Delete().IfVersion(7),
		"an expected value that is no text": users.Item("17").IfValue("\xff").Put("Ann"),
		"no lease":                          WhileHeld(nil),
		"a zero value":                      {},
	} {
		_, err := client.Transaction(users.Item("16").Delete(), action).Commit(t.Context())
		if failure, ok := errors.AsType[*Error](err); !ok || failure.Details["action"] != "1" || failure.OutcomeUnknown {
			t.Errorf("%s gave %v", name, err)
		}
	}
}

func TestAnEmptyRequestIDIsRefused(t *testing.T) {
	client := New(Config{})
	defer client.Close()
	_, err := client.Transaction(client.Bucket("users").Item("17").Delete()).WithRequestID("").Commit(t.Context())
	if failure, ok := errors.AsType[*Error](err); !ok || failure.Reason != ReasonRequestInvalid {
		t.Errorf("got %v", err)
	}
}

// inBothWays runs a test in a warm cluster whose greetings offer transactions, and in one whose greetings do not.
func inBothWays(t *testing.T, test func(*testing.T, *fakeCluster)) {
	for _, way := range []string{"stream", "unary"} {
		t.Run(way, func(t *testing.T) {
			inCluster(t, func(t *testing.T, f *fakeCluster) {
				for _, m := range f.nodes {
					m.set(func(b *behaviour) { b.unaryOnly, b.timeMillis = way == "unary", 1_800_000_000_000 })
				}
				f.warmUp()
				test(t, f)
			})
		})
	}
}

func (f *fakeCluster) commit(value string) error {
	_, err := f.client.Transaction(f.client.Bucket(typeLinearizable).Item("17").Put(value)).Commit(f.t.Context())
	return err
}

func TestALostAnswerToATransactionIsRepeatedElsewhereWithTheSameIDAndStart(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].refuse(ReasonDeadline)
		noError(t, f.commit("Ann"))
		arrivals := f.received()
		expectEqual(t, len(arrivals), 2)
		first := arrivals[0].request.(*kvpb.TransactWriteRequest)
		for number, each := range arrivals {
			request := each.request.(*kvpb.TransactWriteRequest)
			expectEqual(t, each.node, number)
			expectEqual(t, request.GetRequestId(), first.GetRequestId())
			expectEqual(t, request.GetStartTime().GetSeconds(), 1_800_000_000)
		}
	})
}

func TestWithoutAFinalAnswerTheOutcomeOfATransactionIsUnknown(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].refuse(ReasonDeadline)
		f.nodes[1].refuse(ReasonStorageFull)
		expectUnknown(t, f.commit("Ann"), ReasonDeadline)
	})
}

func TestAFailedConditionOfATransactionIsFinalAfterAnUnknownOutcome(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].refuse(ReasonDeadline)
		f.nodes[1].refuse(ReasonPreconditionFailed)
		expectRefusal(t, f.commit("Ann"), ReasonPreconditionFailed)
	})
}

func TestAFailedConditionOfAHedgeDoesNotWaitForAFrozenNode(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		f.nodes[1].refuse(ReasonPreconditionFailed)
		began := time.Now()
		expectRefusal(t, f.commit("Ann"), ReasonPreconditionFailed)
		expectWithin(t, time.Since(began), 0, 100*ms)
	})
}

func TestABacklogOfTransactionsWaitsInTheClient(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(410 * ms)
		began := time.Now()
		var commits sync.WaitGroup
		for range 100 {
			commits.Go(func() { noError(t, f.commit("Ann")) })
		}
		f.pass(400 * ms)
		expectEqual(t, f.counts(), [3]int{minLimitCalls, 0, 0})
		commits.Wait()
		expectEqual(t, time.Since(began), 820*ms)
	})
}

func (f *fakeCluster) deleteAtomically(keys int) error {
	var actions []Action
	for key := range keys {
		actions = append(actions, f.client.Bucket(typeLinearizable).Item(strconv.Itoa(17+key)).Delete())
	}
	_, err := f.client.Transaction(actions...).Commit(f.t.Context())
	return err
}

func TestATransactionWeighsAsMuchAsItsKeys(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].isBusy(410 * ms)
		var commits sync.WaitGroup
		for range 10 {
			commits.Go(func() { noError(t, f.deleteAtomically(30)) })
		}
		f.pass(400 * ms)
		expectEqual(t, f.counts(), [3]int{3, 0, 0})
		commits.Wait()
		expectEqual(t, f.counts(), [3]int{7, 0, 0})
	})
}

func TestATransactionIsOverdueLaterForEachKey(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(1200 * ms)
		noError(t, f.deleteAtomically(72))
		f.expectSeen("0")
		noError(t, f.deleteAtomically(65))
		f.expectSeen("0", "1")
	})
}

func TestAnAtomicReadCountsItsKeysAndAGetOne(t *testing.T) {
	expectEqual(t, keyCount(&kvpb.TransactGetRequest{Items: make([]*kvpb.TransactGetRequest_Item, 30)}), 30)
	expectEqual(t, keyCount(&kvpb.GetRequest{}), 1)
}

func TestALargeTransactionIsOverdueOnlyAfterItsTransfer(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(1200 * ms)
		noError(t, f.commit(strings.Repeat("v", 1_000_000)))
		f.expectSeen("0")
		noError(t, f.commit("Ann"))
		f.expectSeen("0", "1")
	})
}

// expectWay checks how the one transaction since the last time has reached the node.
func (m *member) expectWay(t *testing.T, small bool) {
	t.Helper()
	want := 1
	if small && !m.behaves().unaryOnly {
		want = 0
	}
	expectEqual(t, m.take(&m.unaryTransactions), want)
}

func TestATransactionTakesTheStreamIfItIsOfferedAndSmall(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		names := f.client.Bucket(typeLinearizable)
		results, err := f.client.Transaction(names.Item("17").Delete(), names.Item("18").Delete()).Commit(t.Context())
		noError(t, err)
		expectEqual(t, results, []ActionResult{{Existed: true}, {Existed: true}})
		f.nodes[0].expectWay(t, true)
		for keys, small := range map[int]bool{16: true, 17: false} {
			noError(t, f.deleteAtomically(keys))
			f.nodes[0].expectWay(t, small)
		}
		for size, small := range map[int]bool{65_000: true, 65_536: false} {
			noError(t, f.commit(strings.Repeat("v", size)))
			f.nodes[0].expectWay(t, small)
		}
	})
}

func TestAnAtomicReadTakesTheStreamIfItIsOfferedAndSmall(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		for keys, small := range map[int]bool{16: true, 17: false} {
			found := make([]Versioned[string], keys)
			var reads []ItemRead
			for key := range keys {
				reads = append(reads, f.client.Bucket(typeLinearizable).Item(strconv.Itoa(key)).Into(&found[key]))
			}
			noError(t, f.client.TransactGet(t.Context(), reads...))
			for key, each := range found {
				value, err := each.Value()
				noError(t, err)
				expectEqual(t, value, strconv.Itoa(key))
			}
			f.nodes[0].expectWay(t, small)
		}
	})
}

func TestEachAttemptOfATransactionFollowsTheGreetingOfItsNode(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[1].set(func(b *behaviour) { b.unaryOnly = true })
		f.warmUp()
		f.nodes[0].refuse(ReasonDeadline)
		noError(t, f.commit("Ann"))
		f.expectSeen("0", "1")
		f.nodes[0].expectWay(t, true)
		f.nodes[1].expectWay(t, true)
	})
}

func TestACancelledTransactionHasAnUnknownOutcomeAtOnce(t *testing.T) {
	inBothWays(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(400 * ms)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(100*ms, cancel)
		began := time.Now()
		_, err := f.client.Transaction(f.client.Bucket(typeLinearizable).Item("17").Delete()).Commit(ctx)
		expectEqual(t, time.Since(began), 100*ms)
		expectEqual(t, errors.Is(err, context.Canceled) && outcomeUnknown(err), true)
	})
}

func TestNoConditionOnAValueIsSentBelowItsLevel(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		for sent, action := range map[string]Action{
			"k +1 >=0":     b.Item("k").Increment(1).AtLeast(0),
			"k +1 <=0":     b.Item("k").Increment(1).AtMost(0),
			"k delete is=": b.Item("k").IfValue("").Delete(),
			"k put=v keep": b.With(Options{KeepTTL: true}).Item("k").Put("v"),
		} {
			f.lowerLevel()
			_, err := f.client.Transaction(action).Commit(t.Context())
			expectRefusal(t, err, ReasonNotBuilt)
			f.expectSent()
			f.level.Store(valueConditionsLevel)
			_, err = f.client.Transaction(action).Commit(t.Context())
			noError(t, err)
			f.expectSent(sent)
		}
	})
}

func TestTheErrorOfACommitNamesItsActionsAndItsRequestID(t *testing.T) {
	inShop(t, func(t *testing.T, f *fakeCluster, b Bucket[string]) {
		failed := func(index int, condition string) FailedAction {
			return FailedAction{index, typeLinearizable, strconv.Itoa(17 + index), condition}
		}
		for reason, want := range map[string]Error{
			ReasonPreconditionFailed + "?action=1&failed=if_version:1,3+at_least:2": {
				Key: "18", Failed: []FailedAction{failed(1, ConditionIfVersion), failed(2, ConditionAtLeast), failed(3, ConditionIfVersion)},
			},
			ReasonPreconditionFailed + "?action=2&condition=if_absent": {Key: "19", Failed: []FailedAction{failed(2, ConditionIfAbsent)}},
			ReasonRequestInvalid + "?action=3":                         {Key: "20"},
			ReasonRequestInvalid + "?action=4":                         {},
			ReasonStorageFull:                                          {},
		} {
			f.refuseCommits(reason)
			failure := failureOf(t, f.deleteAtomically(4))
			expectEqual(t, failure.Key, want.Key)
			expectEqual(t, failure.Failed, want.Failed)
			expectEqual(t, strings.Contains(failure.Error(), "key"), want.Key != "")
			expectEqual(t, failure.RequestID, string(f.received()[0].request.(*kvpb.TransactWriteRequest).GetRequestId()))
		}
	})
}

func TestAnEmptyTransactionAndAnEmptyReadSendNothing(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		noError(t, f.deleteAtomically(0))
		noError(t, f.client.TransactGet(t.Context()))
		f.expectSent()
	})
}
