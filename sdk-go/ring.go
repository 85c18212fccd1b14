package quorate

import (
	"slices"

	"quorate.dev/sdk-go/internal/kvpb"
)

// ring says which nodes own which keys. It is immutable. Until the first topology arrives, it has
// epoch 0 and knows only the seeds.
type ring struct {
	clusterID string
	epoch     uint64
	level     uint32
	hashSeed  []byte
	log2Slots uint32
	buckets   map[string]*kvpb.Topology_Bucket

	// nodes lists the members, followed by the seeds that are not members.
	nodes   []*node
	members int
	// far marks the members in other datacenters, and the seeds that are not members.
	far map[*node]bool
	// table has a row of rowWidth owners for each slot, in the order of preference.
	table    []*node
	rowWidth int
}

// newRing builds the ring of a topology, which may be nil. Nodes that stay keep their connections.
// A node that has left closes its connection when it stops.
func newRing(client *Client, topology *kvpb.Topology, previous []*node) *ring {
	r := &ring{
		clusterID: topology.GetClusterId(),
		epoch:     topology.GetEpoch(),
		level:     topology.GetLevel(),
		hashSeed:  topology.GetHashSeed(),
		log2Slots: topology.GetLog2Slots(),
		buckets:   map[string]*kvpb.Topology_Bucket{},
		members:   len(topology.GetNodes()),
		far:       map[*node]bool{},
		rowWidth:  int(topology.GetRowWidth()),
	}
	add := func(address string, far bool) {
		n := findNode(previous, address)
		if n == nil {
			n = newNode(client, address)
		}
		r.nodes = append(r.nodes, n)
		if far {
			r.far[n] = true
		}
	}
	home := client.config.Datacenter
	for _, member := range topology.GetNodes() {
		add(member.GetClientAddress(), home != "" && home != member.GetDatacenter())
	}
	// Behind a forwarded port or a load balancer, a seed is the only address that answers.
	for _, seed := range client.config.Seeds {
		if findNode(r.nodes, seed) == nil {
			add(seed, true)
		}
	}
	for _, position := range topology.GetOwners() {
		r.table = append(r.table, r.nodes[position])
	}
	for _, bucket := range topology.GetBuckets() {
		r.buckets[bucket.GetName()] = bucket
	}
	return r
}

func findNode(nodes []*node, address string) *node {
	if i := slices.IndexFunc(nodes, func(n *node) bool { return n.address == address }); i >= 0 {
		return nodes[i]
	}
	return nil
}

// isSoleEntrance reports whether n is a seed that is no member, such as a load balancer, and the client is
// connected to no member.
func (r *ring) isSoleEntrance(n *node) bool {
	return r.epoch != 0 && slices.Contains(r.nodes[r.members:], n) &&
		!slices.ContainsFunc(r.nodes[:r.members], (*node).isConnected)
}

// hasSeparator is false also if this ring does not know the bucket yet.
func (r *ring) hasSeparator(bucketName string) bool {
	return len(r.buckets[bucketName].GetSeparator()) > 0
}

func (r *ring) separator(bucketName string) string {
	return string(r.buckets[bucketName].GetSeparator())
}

// owners returns the replicas of a key, or nil if this ring does not know the bucket yet.
func (r *ring) owners(bucketName, key string) []*node {
	bucket, ok := r.buckets[bucketName]
	if !ok {
		return nil
	}
	row := hashInBucket(r.hashSeed, bucket, key).slot(r.log2Slots) * r.rowWidth
	return r.table[row : row+int(bucket.GetN())]
}
