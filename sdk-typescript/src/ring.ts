import type { Topology, Topology_Bucket } from './generated/quorate/kv/v1/topology_service.js';
import { BucketType as WireType } from './generated/quorate/kv/v1/types.js';
import { type HashedBucket, slot } from './hash.js';
import type { Node } from './transport/node.js';

/** Every type of a later release is `unknown`. */
export type BucketType = 'siblings' | 'latest' | 'linearizable' | 'counter' | 'set' | 'unknown';

const TYPES: Partial<Record<WireType, BucketType>> = {
  [WireType.UNSPECIFIED]: 'siblings',
  [WireType.SIBLINGS]: 'siblings',
  [WireType.LATEST]: 'latest',
  [WireType.LINEARIZABLE]: 'linearizable',
  [WireType.COUNTER]: 'counter',
  [WireType.SET]: 'set',
};

/** One version of the cluster's topology. Until a node has answered, the ring has epoch 0 and only the seeds. */
export class Ring {
  readonly clusterId: string;
  readonly epoch: bigint;
  readonly level: number;
  readonly hashSeed: Buffer;
  /** The members, followed by the other seeds. A seed may be a forwarded port, and the only address that answers. */
  readonly nodes: readonly Node[];
  private readonly local = new Set<Node>();
  private readonly members: ReadonlySet<Node>;
  /** The owners of all slots, row after row. */
  private readonly table: readonly Node[];
  /** The preference lists that calls have needed, by their end in the table. */
  private readonly lists = new Map<number, readonly Node[]>();
  private readonly buckets: ReadonlyMap<string, Topology_Bucket>;

  constructor(
    private readonly topology: Topology,
    seeds: readonly string[],
    datacenter: string | undefined,
    nodeAt: (address: string) => Node,
  ) {
    this.clusterId = topology.clusterId;
    this.epoch = topology.epoch;
    this.level = topology.level;
    this.hashSeed = Buffer.from(topology.hashSeed);
    this.buckets = new Map(topology.buckets.map((bucket) => [bucket.name, bucket]));

    const members = topology.nodes.map((member) => nodeAt(member.clientAddress));
    this.members = new Set(members);
    this.nodes = [...new Set([...members, ...seeds.map(nodeAt)])];
    this.table = topology.owners.map((position) => members[position]!);
    for (const member of topology.nodes) {
      if (datacenter === undefined || member.datacenter === datacenter) this.local.add(nodeAt(member.clientAddress));
    }
  }

  get memberCount(): number {
    return this.members.size;
  }

  /** Returns whether the node is a member in the client's datacenter. Without that setting, all members are local. */
  isLocal(node: Node): boolean {
    return this.local.has(node);
  }

  /** Returns whether the address is known only as a seed. It may then be a load balancer. */
  isOnlySeed(node: Node): boolean {
    return this.epoch > 0n && !this.members.has(node);
  }

  bucket(name: string): HashedBucket | undefined {
    return this.buckets.get(name);
  }

  separator(name: string): number | undefined {
    return this.buckets.get(name)?.separator[0];
  }

  hasSeparator(name: string): boolean {
    return Boolean(this.buckets.get(name)?.separator.length);
  }

  typeOf(name: string): BucketType | undefined {
    const bucket = this.buckets.get(name);
    return bucket && (TYPES[bucket.type] ?? 'unknown');
  }

  /** Returns the key's preference list, which is empty if this ring does not know the bucket. */
  owners(bucketName: string, key: Uint8Array): readonly Node[] {
    const bucket = this.buckets.get(bucketName);
    if (!bucket) return [];
    const { log2Slots, rowWidth } = this.topology;
    const rowStart = slot(this.hashSeed, bucket, key, log2Slots) * rowWidth;
    // No list is longer than a row, so its end identifies it.
    const end = rowStart + bucket.n;
    let list = this.lists.get(end);
    if (!list) this.lists.set(end, (list = this.table.slice(rowStart, end)));
    return list;
  }
}
