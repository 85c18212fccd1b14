package quorate

import (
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
		"two conditions":          users.Item("17").Delete().IfAbsent().IfVersion(7),
		"a condition of a put":    users.With(Options{Context: []byte("seen")}).Item("17").Put("Ann"),
		"a TTL without a unit":    users.Item("17").Put("Ann").TTL(60),
		"a value that is no text": users.Item("17").Put("\xff"),
		"a zero value":            {},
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

func (f *fakeCluster) commit(value string) error {
	_, err := f.client.Transaction(f.client.Bucket(typeLinearizable).Item("17").Put(value)).Commit(f.t.Context())
	return err
}

func TestALostAnswerToATransactionIsRepeatedElsewhereWithTheSameIDAndStart(t *testing.T) {
	inCluster(t, func(t *testing.T, f *fakeCluster) {
		for _, m := range f.nodes {
			m.set(func(b *behaviour) { b.timeMillis = 1_800_000_000_000 })
		}
		f.warmUp()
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
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].refuse(ReasonDeadline)
		f.nodes[1].refuse(ReasonStorageFull)
		expectUnknown(t, f.commit("Ann"), ReasonDeadline)
	})
}

func TestAFailedConditionOfATransactionIsFinalAfterAnUnknownOutcome(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].refuse(ReasonDeadline)
		f.nodes[1].refuse(ReasonPreconditionFailed)
		expectRefusal(t, f.commit("Ann"), ReasonPreconditionFailed)
	})
}

func TestAFailedConditionOfAHedgeDoesNotWaitForAFrozenNode(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].freeze(time.Minute)
		f.nodes[1].refuse(ReasonPreconditionFailed)
		began := time.Now()
		expectRefusal(t, f.commit("Ann"), ReasonPreconditionFailed)
		expectWithin(t, time.Since(began), 0, 100*ms)
	})
}

func TestABacklogOfTransactionsWaitsInTheClient(t *testing.T) {
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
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
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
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
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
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
	inWarmCluster(t, func(t *testing.T, f *fakeCluster) {
		f.nodes[0].takes(1200 * ms)
		noError(t, f.commit(strings.Repeat("v", 1_000_000)))
		f.expectSeen("0")
		noError(t, f.commit("Ann"))
		f.expectSeen("0", "1")
	})
}
