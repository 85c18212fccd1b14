import type { Node } from './node.js';
import type { Topology, Topology_Bucket } from './generated/quorate/kv/v1/topology_service.js';

/** A Topology; before the first one it has only the seeds, and epoch 0. */
export class Ring {
  readonly clusterId: string;
  readonly epoch: number;
  readonly level: number;
  /** All nodes, with 1 for other datacenters and for seeds that are no members. */
  readonly far = new Map<Node, number>();
  private readonly table: Node[];
  private readonly buckets: Map<string, Topology_Bucket>;
  private readonly seed: Buffer;

  constructor(private readonly topology: Topology, seeds: readonly string[], datacenter: string | undefined, nodeAt: (address: string) => Node) {
    [this.clusterId, this.epoch, this.seed, this.level] = [topology.clusterId, Number(topology.epoch), Buffer.from(topology.hashSeed), topology.level];
    const members = topology.nodes.map((member) => {
      this.far.set(nodeAt(member.clientAddress), Number((datacenter ?? member.datacenter) !== member.datacenter));
      return nodeAt(member.clientAddress);
    });
    for (const node of seeds.map(nodeAt)) this.far.set(node, this.far.get(node) ?? 1);
    this.table = topology.owners.map((position) => members[position]!);
    this.buckets = new Map(topology.buckets.map((bucket) => [bucket.name, bucket]));
  }

  /** Empty for a bucket that this ring does not know yet. */
  owners(bucket: string, key: string): Node[] {
    const known = this.buckets.get(bucket);
    if (!known) return [];
    const first = slot(this.seed, known.id, Buffer.from(key), this.topology.log2Slots) * this.topology.rowWidth;
    return this.table.slice(first, first + known.n);
  }
}

/** The four numbers of SipHash, each as its low and its high half: BigInt would take longer than the rest of a call. */
const v = new Uint32Array(8);
const INITIAL = [0x70736575, 0x736f6d65, 0x6e646f6d ^ 0xee, 0x646f7261, 0x6e657261, 0x6c796765, 0x79746573, 0x74656462];

/** Adds number b to a, rotates b, and combines it with a. */
function mix(a: number, b: number, bits: number, swapHalves: boolean): void {
  const low = v[b]!, high = v[b + 1]!, sum = v[a]! + low, upper = v[a + 1]! + high + Number(sum > 0xffffffff);
  v[b] = ((low << bits) | (high >>> (32 - bits))) ^ sum;
  v[b + 1] = ((high << bits) | (low >>> (32 - bits))) ^ upper;
  v[a] = swapHalves ? upper : sum;
  v[a + 1] = swapHalves ? sum : upper;
}

/** Takes the first bits of SipHash-2-4-128, so the second half of the hash is not computed. */
export function slot(seed: Buffer, bucketId: number, key: Buffer, log2Slots: number): number {
  INITIAL.forEach((constant, i) => (v[i] = constant ^ seed.readUInt32LE((4 * i) % 16)));
  // The end of the hash is like two more words of 0, after a change of the third number.
  const size = 4 + key.length, end = size - (size % 8) + 8, text = Buffer.allocUnsafe(end + 16).fill(0);
  text.writeUInt32BE(bucketId);
  text.set(key, 4);
  text[end - 1] = size;
  for (let at = 0; at < text.length; at += 8) {
    const low = text.readUInt32LE(at), high = text.readUInt32LE(at + 4);
    if (at === end) v[4]! ^= 0xee;
    v[6]! ^= low;
    v[7]! ^= high;
    for (let round = 0; round < 2; round++) {
      mix(0, 2, 13, true);
      mix(4, 6, 16, false);
      mix(0, 6, 21, false);
      mix(4, 2, 17, true);
    }
    v[0]! ^= low;
    v[1]! ^= high;
  }
  text.writeInt32LE(v[0]! ^ v[2]! ^ v[4]! ^ v[6]!);
  return Math.floor(text.readUInt32BE() / 2 ** (32 - log2Slots));
}
