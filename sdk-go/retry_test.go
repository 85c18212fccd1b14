package quorate

import (
	"cmp"
	"testing"
	"time"
)

func TestDecideRetry(t *testing.T) {
	var (
		lost       = failedAttempt{reason: ReasonConnectionLost, sent: true}
		down       = failedAttempt{reason: ReasonConnectFailed}
		foreign    = failedAttempt{reason: ReasonClusterMismatch}
		queueFull  = failedAttempt{reason: ReasonOverloaded}
		overloaded = failedAttempt{reason: ReasonOverloaded, sent: true, retryAfter: 700 * ms}
		denied     = failedAttempt{reason: ReasonTokenUnknown}
		novel      = failedAttempt{reason: "NOT_INVENTED_YET", sent: true}

		pinned = retryState{pinned: true}
	)
	now := func(action retryAction) retryDecision { return retryDecision{action: action} }
	after := func(delay time.Duration, action retryAction) retryDecision {
		return retryDecision{action: action, delay: delay, costsBudget: true}
	}
	tests := []struct {
		name    string
		state   retryState
		failure failedAttempt
		want    retryDecision
	}{
		{"a lost request goes to any node", retryState{}, lost, after(10*ms, retryAnyNode)},
		{"an unreachable node is skipped for free", retryState{}, down, now(retryAnyNode)},
		{"a node of another cluster is skipped", retryState{}, foreign, now(retryAnyNode)},
		{"a full queue costs a retry", retryState{}, queueFull, after(10*ms, retryAnyNode)},
		{"a refused token is final", retryState{}, denied, now(giveUp)},
		{"an unknown reason is final", retryState{}, novel, now(giveUp)},
		{"a defect of the node is final", retryState{}, failedAttempt{reason: ReasonInternal, sent: true}, now(giveUp)},

		{"a pinned write returns to its node", pinned, lost, after(10*ms, retrySameNode)},
		{"a pinned write stays pinned after a refusal", pinned, overloaded, after(700*ms, retrySameNode)},
		{"a pinned write ends with its node", pinned, down, now(giveUp)},

		{"the delay doubles", retryState{failures: 4}, lost, after(80*ms, retryAnyNode)},
		{"the fifth failure is final", retryState{failures: 5}, lost, now(giveUp)},
		{"a persistent call goes on", retryState{failures: 5, persistent: true}, lost, after(160*ms, retryAnyNode)},
		{"the delay is bounded", retryState{failures: 999, persistent: true}, lost, after(500*ms, retryAnyNode)},
		{"the node's delay counts", retryState{timeLeft: 701 * ms}, overloaded, after(700*ms, retryAnyNode)},
		{"no delay reaches the deadline", retryState{timeLeft: 700 * ms}, overloaded, now(giveUp)},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.state.failures = cmp.Or(test.state.failures, 1)
			test.state.timeLeft = cmp.Or(test.state.timeLeft, time.Minute)
			if got := decideRetry(test.state, test.failure); got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestAWriteMayHaveAppliedUnlessItWasUnsentOrRefused(t *testing.T) {
	for failure, want := range map[failedAttempt]bool{
		{reason: ReasonDeadline}:                 false,
		{reason: ReasonDeadline, sent: true}:     true,
		{reason: ReasonQuorumNotMet, sent: true}: true,
		{reason: ReasonInterrupted, sent: true}:  true,
		{reason: "NOT_INVENTED_YET", sent: true}: true,
		{reason: ReasonOverloaded, sent: true}:   false,
		{reason: ReasonNodeDraining, sent: true}: false,
	} {
		if got := failure.mayHaveApplied(); got != want {
			t.Errorf("%+v: got %v, want %v", failure, got, want)
		}
	}
}

func TestOnlyALostConnectionOverdrawsTheBudgetAndByOneReserve(t *testing.T) {
	for reason, want := range map[string]int{ReasonOverloaded: 100, ReasonConnectionLost: 200} {
		var budget retryBudget
		retries := 0
		for budget.spendAfter(failedAttempt{reason: reason, sent: true}) {
			retries++
		}
		expectEqual(t, retries, want)
		expectEqual(t, budget.spend(), false)
	}
}
