package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	clientsPerGroup = 3
	callsPerGroup   = 60
	// A transaction costs about as much as this many plain operations, and counts so for the rate and the progress.
	transactionWeight = 8
)

// transactions runs the clients of a bank and of lists. Each of the two uses one group of keys at a time.
type transactions struct {
	nodes    *cluster
	settings *workload
	mistake  mistake
	// paces has one ticker for each client. They tick together, so that the calls on a group overlap at any rate.
	paces    []*time.Ticker
	began    time.Time
	stopping chan struct{}
	running  sync.WaitGroup

	mutex             sync.Mutex
	groups            [][]porcupine.Operation
	current           map[kind]int
	lastCommits       []time.Time
	longestCall       time.Duration
	answered, unknown int64
}

func newTransactions(nodes store, settings *workload, planted mistake) *transactions {
	return &transactions{
		nodes: nodes.(*cluster), settings: settings, mistake: planted, began: time.Now(),
		stopping: make(chan struct{}),
		groups:   make([][]porcupine.Operation, 2), current: map[kind]int{transfer: 0, appended: 1},
	}
}

func timePerTurn(rate int) time.Duration {
	return 2 * clientsPerGroup * transactionWeight * time.Second / time.Duration(rate)
}

func (t *transactions) start() {
	t.lastCommits = make([]time.Time, 2*clientsPerGroup)
	for number := range t.lastCommits {
		t.lastCommits[number] = t.began
		c := &transactionClient{
			nodes: t.nodes, bucket: t.settings.bucket, mistake: t.mistake,
			random: rand.New(rand.NewPCG(t.settings.seed, uint64(number))),
		}
		pace := time.NewTicker(timePerTurn(t.settings.rate))
		t.paces = append(t.paces, pace)
		t.running.Go(func() { t.serve(c, number, pace, []kind{transfer, appended}[number%2]) })
	}
}

func (t *transactions) serve(c *transactionClient, number int, pace *time.Ticker, writes kind) {
	for {
		select {
		case <-t.stopping:
			return
		case <-pace.C:
		}
		group := t.groupFor(writes)
		c.prefix = fmt.Sprintf("%s%d-", t.settings.prefix, group)
		call := func(in transaction) transactionResult { return t.record(number, group, in, c.perform) }
		script{c.random, c.random.Perm(keysPerGroup), call, t.mistake == inBatches}.play(writes)
	}
}

// groupFor leaves a group after some calls, since the time of its check can grow exponentially.
func (t *transactions) groupFor(writes kind) int {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if len(t.groups[t.current[writes]]) >= callsPerGroup {
		t.current[writes] = len(t.groups)
		t.groups = append(t.groups, nil)
	}
	return t.current[writes]
}

func (t *transactions) record(client, group int, in transaction, perform func(transaction) transactionResult) transactionResult {
	began := time.Since(t.began)
	out := perform(in)
	ended := time.Since(t.began)

	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.longestCall = max(t.longestCall, ended-began)
	switch out.outcome {
	case noEffect:
		return out
	case unknown:
		t.unknown++
		ended = math.MaxInt64
	default:
		t.answered += transactionWeight
	}
	if out.outcome == done && in.writes() {
		t.lastCommits[client] = t.began.Add(began)
	}
	t.groups[group] = append(t.groups[group], porcupine.Operation{ClientId: client, Input: in, Output: out, Call: int64(began), Return: int64(ended)})
	return out
}

// perform reports the longest call as the outage. An outage lasts for as long as any client has not committed.
func (t *transactions) perform(next step) progress {
	var found verdict
	if next.Check {
		close(t.stopping)
		t.running.Wait()
		found = checkGroups(t.groups)
	} else if next.Rate > 0 {
		for _, pace := range t.paces {
			pace.Reset(timePerTurn(next.Rate))
		}
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	var lasting time.Duration
	for _, commit := range t.lastCommits {
		lasting = max(lasting, time.Since(commit))
	}
	outage := t.longestCall
	t.longestCall = 0
	return progress{t.answered, t.unknown, 0, outage.Milliseconds(), lasting.Milliseconds(), found}
}
