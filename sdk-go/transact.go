package quorate

import (
	"context"
	"errors"
	"slices"
	"time"
)

// The longest pause after a round, in durations of that round, grows by the first factor up to the second.
const (
	pauseGrowth    = 4
	maxPauseFactor = 64
)

// Transact runs the function as one transaction on keys of linearizable buckets. The function reads with
// [Item.Get], and gives its changes to [Tx.Apply]. They take effect at one moment after it has returned nil, and
// only if all keys that it has read are unchanged. If one has changed, the function runs again, so it must have no
// other effects. A run that is then repeated may have seen its keys at different moments.
//
// If the function returns an error or panics, nothing is written. The caller gets that error or panic only if the
// reads were of one moment. An [*Error] and the error of a context pass at once.
//
// The context, or else [Config.Timeout], limits all runs together. If other writers leave no time for another, the
// error has [ReasonOverloaded] and names the busy key. Any other failure of the commit ends the call, also one
// with [Error.OutcomeUnknown].
func (c *Client) Transact(ctx context.Context, function func(*Tx) error) error {
	deadline := c.deadline(ctx)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for factor := pauseGrowth; ; factor = min(factor*pauseGrowth, maxPauseFactor) {
		began := time.Now()
		own, failure := c.runOnce(ctx, function)
		if failure == nil {
			return own
		}
		refusal, changed := changedRead(failure)
		if changed == nil {
			return failure
		}
		// A round that runs into the deadline would turn a clear refusal into an unknown outcome.
		round, left := time.Since(began), time.Until(deadline)
		if left < 3*round {
			c.Counters.TransactTimeouts.Add(1)
			return outrun(refusal, *changed)
		}
		if !c.sleep(ctx, time.Duration(c.random()*float64(min(time.Duration(factor)*round, left/4)))) {
			interrupted := c.interruption(ctx)
			interrupted.cause = ctx.Err()
			return interrupted
		}
		c.Counters.TransactRepeats.Add(1)
	}
}

// TransactWithResult is like [Client.Transact], and returns the result of the run that has committed. Unlike a
// variable that the function sets, it cannot be left over from an earlier run.
func TransactWithResult[T any](ctx context.Context, client *Client, function func(*Tx) (T, error)) (T, error) {
	var result, none T
	err := client.Transact(ctx, func(tx *Tx) (err error) {
		result, err = function(tx)
		return err
	})
	if err != nil {
		return none, err
	}
	return result, nil
}

// runOnce returns the function's own error, and the failure of the commit, which overrules that.
func (c *Client) runOnce(ctx context.Context, function func(*Tx) error) (own, failure error) {
	tx := &Tx{client: c, ctx: ctx, entries: map[bucketKey]*txEntry{}}
	returned := false
	defer func() {
		// A panic that passes is never recovered, so that it keeps its stack.
		if !returned {
			if failure = tx.commit(false); failure != nil {
				_ = recover()
			}
		}
	}()
	own = function(tx)
	returned = true
	if _, ofSDK := errors.AsType[*Error](own); ofSDK || errors.Is(own, context.Canceled) || errors.Is(own, context.DeadlineExceeded) {
		tx.end()
		return own, nil
	}
	return own, tx.commit(own == nil)
}

// changedRead returns the first key that has changed since its read. It returns nil if the commit has failed for
// another reason, or if no further round could succeed.
func changedRead(failure error) (*Error, *FailedAction) {
	if !refused(failure, ReasonPreconditionFailed) || errors.Is(failure, ErrLeaseLost) {
		return nil, nil
	}
	refusal, _ := errors.AsType[*Error](failure)
	index := slices.IndexFunc(refusal.Failed, func(failed FailedAction) bool {
		return failed.Condition == ConditionIfVersion || failed.Condition == ConditionIfAbsent
	})
	if index < 0 {
		return nil, nil
	}
	return refusal, &refusal.Failed[index]
}

func outrun(refusal *Error, busy FailedAction) *Error {
	err := newError(ReasonOverloaded, "other writers changed the key %q in bucket %s during the last run of this transaction, "+
		"and no time is left for another; nothing was written; try again, allow more time, or change a busy number by "+
		"an increment with a bound", busy.Key, busy.Bucket)
	err.Key, err.RequestID = busy.Key, refusal.RequestID
	return err
}
