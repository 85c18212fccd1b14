import type { Ring } from './ring.js';
import type { Scope } from './scope.js';
import type { Node } from './transport/node.js';
import { keyDraw } from './transport/pace.js';

// The node with the lowest sum of penalties gets the next attempt. Owners of the key win ties.
const TROUBLED_PENALTY = 1e6;
const PENALTY_PER_TRY = 2;
const REMOTE_PENALTY = 1;

/** Chooses the nodes for the attempts of one call. */
export class Route {
  private readonly penalties = new Map<Node, number>();

  constructor(
    private readonly scope: Scope,
    private readonly read = false,
  ) {}

  markTried(node: Node): void {
    this.penalties.set(node, (this.penalties.get(node) ?? 0) + PENALTY_PER_TRY);
  }

  hasTried(node: Node): boolean {
    return this.penalties.has(node);
  }

  exclude(node: Node): void {
    this.penalties.set(node, Infinity);
  }

  /** Returns the best node that is not excluded. Troubled nodes are probed on the way, so that they can recover. */
  choose(ring: Ring): Node | undefined {
    let best: Node | undefined;
    let lowest = Infinity;
    const owners = ring.owners(this.scope.bucket, this.scope.keyBytes);
    for (const candidates of [owners, ring.nodes]) {
      for (const node of candidates) {
        const penalty = this.penalty(node, ring);
        if (penalty === 0) return this.fittest(node, owners, ring);
        if (node.troubled) node.probe();
        if (penalty < lowest) {
          best = node;
          lowest = penalty;
        }
      }
    }
    return best;
  }

  /** Returns the first choice, unless that has just restarted or is slow, and another owner can stand in. */
  private fittest(first: Node, owners: Node[], ring: Ring): Node {
    if (owners.length < 2 || ring.typeOf(this.scope.bucket) === 'linearizable') return first;
    const now = performance.now();
    if (!this.read && first.pace.share(now) === 1) return first;
    const draw = this.read ? Math.random() : keyDraw(this.scope.keyBytes);
    let best = first;
    for (const node of owners) {
      if (best.pace.yieldsTo(node.pace, this.read, draw, now) && this.penalty(node, ring) === 0) best = node;
    }
    return best;
  }

  private penalty(node: Node, ring: Ring): number {
    const penalty = (this.penalties.get(node) ?? 0) + (node.troubled ? TROUBLED_PENALTY : 0);
    if (ring.isLocal(node)) return penalty;
    // Two coordinators of a linearizable key would compete, so the clients of all datacenters choose the same one.
    if (ring.typeOf(this.scope.bucket) === 'linearizable') return penalty;
    // A local quorum is counted in the coordinator's datacenter, so a remote node cannot provide it.
    return this.scope.options.consistency === 'local_quorum' ? Infinity : penalty + REMOTE_PENALTY;
  }
}
