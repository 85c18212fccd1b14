package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
)

const callTimeout = 2 * time.Second

// A cluster has one connection to each node.
type cluster struct {
	tls   credentials.TransportCredentials
	token string

	mutex sync.Mutex
	all   []*grpc.ClientConn
}

func newCluster(authority, token string) (*cluster, error) {
	tls, err := credentials.NewClientTLSFromFile(authority, "")
	return &cluster{tls: tls, token: token}, err
}

// use adds the nodes that are new. Those that have left stay, as they would in a client with an old list.
func (nodes *cluster) use(endpoints []string) error {
	nodes.mutex.Lock()
	defer nodes.mutex.Unlock()
	for _, address := range endpoints {
		if slices.ContainsFunc(nodes.all, func(node *grpc.ClientConn) bool { return node.Target() == address }) {
			continue
		}
		node, err := grpc.NewClient(address, grpc.WithTransportCredentials(nodes.tls), grpc.WithDisableRetry(), grpc.WithNoProxy(),
			grpc.WithConnectParams(grpc.ConnectParams{
				Backoff:           backoff.Config{BaseDelay: 200 * time.Millisecond, Multiplier: 1, MaxDelay: time.Second},
				MinConnectTimeout: 20 * time.Second,
			}))
		if err != nil {
			return err
		}
		nodes.all = append(nodes.all, node)
	}
	return nil
}

func (nodes *cluster) each() (single []store) {
	nodes.mutex.Lock()
	defer nodes.mutex.Unlock()
	for _, node := range nodes.all {
		single = append(single, &cluster{tls: nodes.tls, token: nodes.token, all: []*grpc.ClientConn{node}})
	}
	return single
}

// anyNode returns a connected node, or nil. A write to any other would only add an unknown outcome.
func (nodes *cluster) anyNode(random *rand.Rand) *grpc.ClientConn {
	nodes.mutex.Lock()
	defer nodes.mutex.Unlock()
	for _, i := range random.Perm(len(nodes.all)) {
		if nodes.all[i].GetState() == connectivity.Ready {
			return nodes.all[i]
		}
		nodes.all[i].Connect()
	}
	return nil
}

func (nodes *cluster) callContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), "authorization", "Bearer "+nodes.token), callTimeout)
}
