// Command linearizability records what concurrent clients see through plain gRPC stubs, or through go-redis and gateways, and checks each
// key's history with Porcupine.
//
// With -transactions, the clients make transactions on groups of keys instead, and each group's history is checked.
//
// It shares no code with the nodes or the SDKs. A test drives it with one line of JSON for each step, and gets one line back.
// The step {"endpoints": [...]} names the nodes or gateways to use, {"rate": 100} changes the pace, {"reuseAfterSeconds": 600} has the
// clients return to the keys that they left so long ago, and {"check": true} ends the clients and checks their history.
// Each answer has the progress, so an empty step asks only for that.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"
	"slices"
	"time"
)

type step struct {
	Endpoints []string `json:"endpoints"`
	Rate      int      `json:"rate"`
	Check     bool     `json:"check"`

	ReuseAfterSeconds int `json:"reuseAfterSeconds"`
}

type progress struct {
	Answered int64 `json:"answered"`
	Unknown  int64 `json:"unknown"`
	ToReuse  int   `json:"toReuse"`
	// The longest outage of a key since the last step, and the longest of those that last.
	OutageMillis  int64 `json:"outageMillis"`
	LastingMillis int64 `json:"lastingMillis"`
	verdict
}

func main() {
	var load workload
	authority := flag.String("ca", "", "the file with the cluster's authority")
	token := flag.String("token", "", "the token of a user who may write the bucket")
	throughGateways := flag.Bool("redis", false, "the endpoints are URLs of gateways for Redis clients, which need no -ca, -token or -bucket")
	flag.StringVar(&load.bucket, "bucket", "", "the bucket")
	flag.StringVar(&load.prefix, "prefix", "key-", "begins all keys, which must not exist yet")
	flag.Uint64Var(&load.seed, "seed", 1, "chooses the operations")
	flag.IntVar(&load.rate, "rate", 1000, "the most operations a second")
	inTransactions := flag.Bool("transactions", false, "make transactions")
	planted := flag.String("mistake", "", "imitate a part of the transactions wrongly: MultiWrite, CheckOnce or ReadOnce")
	flag.Parse()
	if !slices.Contains([]mistake{noMistake, inBatches, checksOnce, readsOnce}, mistake(*planted)) {
		log.Fatalf("-mistake must be MultiWrite, CheckOnce or ReadOnce, not %q", *planted)
	}

	var cluster store = newGateways()
	if !*throughGateways {
		var err error
		if cluster, err = newCluster(*authority, *token); err != nil {
			log.Fatal(err)
		}
	}
	var clients runner = &plainRunner{&load, cluster}
	if *inTransactions {
		clients = newTransactions(cluster, &load, mistake(*planted))
	}
	clients.start()
	steps, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var next step
		if err := steps.Decode(&next); err != nil {
			log.Fatal(err)
		}
		if len(next.Endpoints) > 0 {
			if err := cluster.use(next.Endpoints); err != nil {
				log.Fatal(err)
			}
		}
		if err := answers.Encode(clients.perform(next)); err != nil {
			log.Fatal(err)
		}
	}
}

// A runner has the clients, and takes the test's steps.
type runner interface {
	start()
	perform(next step) progress
}

type plainRunner struct {
	load    *workload
	cluster store
}

func (r *plainRunner) start() {
	r.load.start(r.cluster)
}

func (r *plainRunner) perform(next step) progress {
	load := r.load
	outage, lasting := load.outages.report(time.Now())
	var found verdict
	if next.Check {
		found = check(load.stop(r.cluster))
	} else if next.Rate > 0 {
		load.pace.Reset(timePerKey(next.Rate))
	} else if next.ReuseAfterSeconds > 0 {
		load.reuseKeysLeftBefore(time.Now().Add(-time.Duration(next.ReuseAfterSeconds) * time.Second))
	}
	return progress{load.answered.Load(), load.unknown.Load(), load.keysToReuse(), outage.Milliseconds(), lasting.Milliseconds(), found}
}
