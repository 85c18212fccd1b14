package main

import (
	"testing"
	"testing/synctest"
	"time"
)

// A failingNode answers nothing until its recovery. A call waits for that, or for its deadline.
type failingNode struct {
	recovery time.Time
	others   []store
}

func (*failingNode) use([]string) error { return nil }

func (node *failingNode) each() []store { return append([]store{node}, node.others...) }

func (node *failingNode) perform(*client, request) response {
	time.Sleep(min(callTimeout, time.Until(node.recovery)))
	if time.Now().Before(node.recovery) {
		return response{outcome: noEffect}
	}
	return response{outcome: done}
}

func outageOfOneRead(t *testing.T, nodes func(now time.Time) store) (longest time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		load := workload{begin: time.Now()}
		load.answered.Store(1)
		load.record(load.newClient(nodes(time.Now()), 0), &history{name: "k"}, request{kind: get})
		load.running.Wait()
		var lasting time.Duration
		if longest, lasting = load.outages.report(time.Now()); lasting != 0 {
			t.Errorf("an outage of %v lasts after the recovery", lasting)
		}
	})
	return longest
}

func TestAFailoverOfNineSecondsIsAnOutageOfNineSeconds(t *testing.T) {
	got := outageOfOneRead(t, func(now time.Time) store { return &failingNode{recovery: now.Add(9 * time.Second)} })
	if got != 9*time.Second {
		t.Errorf("got %v", got)
	}
}

func TestAnOutageEndsWhenAnotherNodeAnswers(t *testing.T) {
	got := outageOfOneRead(t, func(now time.Time) store {
		return &failingNode{recovery: now.Add(time.Hour), others: []store{&failingNode{recovery: now}}}
	})
	if want := lateAfter + betweenProbes; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAReportHasTheOutagesThatLastAndEachEndedOneOnce(t *testing.T) {
	var all outages
	all.open("ended", time.Unix(0, 0))
	all.close("ended", time.Unix(5, 0))
	all.open("lasts", time.Unix(4, 0))
	for _, want := range []time.Duration{5 * time.Second, 2 * time.Second} {
		if longest, lasting := all.report(time.Unix(6, 0)); longest != want || lasting != 2*time.Second {
			t.Errorf("got %v and %v, want %v and 2s", longest, lasting, want)
		}
	}
}
