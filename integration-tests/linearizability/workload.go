package main

import (
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	keysAtOnce    = 16
	clientsPerKey = 4
	// Each unknown outcome stays open to the end and may double the search, so keys change often.
	operationsPerUse = 200
	unknownPerUse    = 2
	// patience only guards against hangs.
	patience = 3 * time.Minute
)

// A history has all operations on one key that may have had an effect, or have seen one.
type history struct {
	name       string
	reused     bool
	lastUse    time.Time
	mutex      sync.Mutex
	operations []porcupine.Operation
}

// A workload has groups of clients. Each group contends for one key, and then goes on to the next.
type workload struct {
	bucket string
	prefix string
	seed   uint64
	rate   int

	answered, unknown atomic.Int64
	begin             time.Time
	pace              *time.Ticker
	stopping          atomic.Bool
	running           sync.WaitGroup
	outages           outages

	mutex        sync.Mutex
	all, resting []*history
	// So many of the first resting keys are used once more.
	toReuse int
}

// timePerKey applies the rate to whole keys, so that the operations on one key always overlap.
func timePerKey(rate int) time.Duration {
	return time.Second * operationsPerUse / time.Duration(rate)
}

func (w *workload) start(nodes store) {
	w.begin = time.Now()
	w.pace = time.NewTicker(timePerKey(w.rate))
	for group := range keysAtOnce {
		clients := make([]*client, clientsPerKey)
		for i := range clients {
			clients[i] = w.newClient(nodes, uint64(group*clientsPerKey+i))
		}
		w.running.Go(func() {
			for !w.stopping.Load() {
				<-w.pace.C
				w.contend(clients, w.nextKey())
			}
		})
	}
}

func (w *workload) newClient(nodes store, number uint64) *client {
	return &client{store: nodes, bucket: w.bucket, random: rand.New(rand.NewPCG(w.seed, number))}
}

// stop ends with a read of every key. A key that cannot be read ends the program.
func (w *workload) stop(nodes store) []*history {
	w.stopping.Store(true)
	w.running.Wait()
	reader := w.newClient(nodes, math.MaxUint64)
	for _, key := range w.all {
		reader.key = key.name
		for began := time.Now(); w.perform(reader, key, request{kind: get}) != done; {
			if time.Since(began) > patience {
				log.Fatalf("%s cannot be read in the healed cluster", key.name)
			}
		}
	}
	return w.all
}

// reuseKeysLeftBefore is called when the tombstones of such keys may have been collected.
func (w *workload) reuseKeysLeftBefore(moment time.Time) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for w.toReuse < len(w.resting) && w.resting[w.toReuse].lastUse.Before(moment) {
		w.toReuse++
	}
}

func (w *workload) keysToReuse() int {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.toReuse
}

func (w *workload) nextKey() *history {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.toReuse > 0 {
		w.toReuse--
		key := w.resting[0]
		w.resting, key.reused = w.resting[1:], true
		return key
	}
	key := &history{name: fmt.Sprint(w.prefix, len(w.all))}
	w.all = append(w.all, key)
	return key
}

func (w *workload) contend(clients []*client, key *history) {
	var begun, open atomic.Int64
	var running sync.WaitGroup
	for _, one := range clients {
		running.Go(func() {
			for begun.Add(1) <= operationsPerUse && open.Load() < unknownPerUse && !w.stopping.Load() {
				if w.record(one, key, one.choose(key.name)) == unknown {
					open.Add(1)
				}
			}
		})
	}
	running.Wait()
	w.readEarlierKey(clients[0])

	w.mutex.Lock()
	defer w.mutex.Unlock()
	if !key.reused {
		key.lastUse = time.Now()
		w.resting = append(w.resting, key)
	}
}

// readEarlierKey finds what a wipe or a move has lost since the clients left that key.
func (w *workload) readEarlierKey(reader *client) {
	w.mutex.Lock()
	key := w.all[reader.random.IntN(len(w.all))]
	w.mutex.Unlock()
	reader.key = key.name
	w.record(reader, key, request{kind: get})
}

// record counts the operation, and probes its key if it is late or fails.
func (w *workload) record(one *client, key *history, in request) outcome {
	began, ended := time.Now(), make(chan outcome, 1)
	w.running.Go(func() {
		select {
		case result := <-ended:
			if result == done || result == refused {
				return
			}
		case <-time.After(lateAfter):
		}
		w.probe(one.store, key, began)
	})
	result := w.perform(one, key, in)
	ended <- result
	switch result {
	case done, refused:
		w.answered.Add(1)
	case unknown:
		w.unknown.Add(1)
	}
	return result
}

// perform adds the operation to the history, unless it has had no effect.
func (w *workload) perform(one *client, key *history, in request) outcome {
	called := time.Since(w.begin)
	out := one.store.perform(one, in)
	operation := porcupine.Operation{Input: in, Output: out, Call: int64(called), Return: int64(time.Since(w.begin))}
	switch out.outcome {
	case noEffect:
		return noEffect
	case unknown:
		operation.Return = math.MaxInt64
	}
	key.mutex.Lock()
	defer key.mutex.Unlock()
	key.operations = append(key.operations, operation)
	return out.outcome
}
