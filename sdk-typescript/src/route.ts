import { FULL_SHARE, isLate, keyDraw, order, TOLERATED_LAG_MILLIS } from './order.js';
import type { Ring } from './ring.js';
import type { Scope } from './scope.js';
import type { Node } from './transport/node.js';

/**
 * Chooses the nodes for the attempts of one call. The key's owners come first, in the order of order.ts. Other nodes,
 * which forward the call, stand in if no owner responds.
 */
export class Route {
  /** The node of each attempt. */
  private readonly tried: Node[] = [];
  private excluded: Set<Node> | undefined;
  private notServing: Set<Node> | undefined;

  constructor(private readonly scope: Scope) {}

  markTried(node: Node): void {
    this.tried.push(node);
  }

  /** Takes back the mark of an attempt that has moved before it was sent. */
  unmarkTried(node: Node): void {
    this.tried.splice(this.tried.lastIndexOf(node), 1);
  }

  hasTried(node: Node): boolean {
    return this.tried.includes(node);
  }

  /** Notes that the node stops or starts. It gets the call again only after the nodes that do not own the key. */
  markNotServing(node: Node): void {
    (this.notServing ??= new Set()).add(node);
  }

  exclude(node: Node): void {
    (this.excluded ??= new Set()).add(node);
  }

  owners(ring: Ring): readonly Node[] {
    return ring.owners(this.scope.bucket, this.scope.keyBytes);
  }

  /** Returns the owners to which the call may go. If the client knows none, all nodes stand in for them. */
  servers(ring: Ring): Node[] {
    const owners = this.owners(ring);
    return (owners.length > 0 ? owners : ring.nodes).filter((node) => this.allows(node, ring));
  }

  /** Returns the best node that is not excluded. */
  choose(ring: Ring): Node | undefined {
    const owners = this.owners(ring);
    const obvious = this.tried.length === 0 ? this.obviousChoice(owners, ring) : undefined;
    if (obvious) return obvious;

    const best = this.bestOf(this.responsive(this.preferred(owners, ring), ring), ring);
    if (best && !this.notServing?.has(best)) return best;
    const anyNode = this.bestOf(this.responsive(ring.nodes, ring), ring);
    return anyNode ?? this.lastResort([...owners, ...ring.nodes], ring);
  }

  /** Returns the best node if this one is late, or if it has the share 0 and the best one has more. */
  betterThan(node: Node, ring: Ring): Node | undefined {
    const preferred = this.responsive(this.preferred(this.owners(ring), ring), ring);
    const candidates = preferred.length > 0 ? preferred : this.responsive(ring.nodes, ring);
    const best = this.bestOf(candidates, ring);
    if (!best || best === node) return undefined;
    const late = !node.responsive || isLate(node.lagMillis, Math.min(...candidates.map((each) => each.lagMillis)));
    return late || (node.share === 0 && best.share > 0) ? best : undefined;
  }

  /** Returns the first in the order if that is plain without sorting, as it is in a healthy cluster. */
  private obviousChoice(owners: readonly Node[], ring: Ring): Node | undefined {
    for (const node of owners) {
      if (!node.responsive || node.share < FULL_SHARE || node.lagMillis > TOLERATED_LAG_MILLIS) return undefined;
      if (ring.isLocal(node) || this.isLinearizable(ring)) return node;
    }
    return undefined;
  }

  /** Returns the owners. If none is in the client's datacenter, the nodes there follow, to forward the call. */
  private preferred(owners: readonly Node[], ring: Ring): readonly Node[] {
    if (this.isLinearizable(ring) || owners.some((node) => ring.isLocal(node))) return owners;
    return [...owners, ...ring.nodes.filter((node) => ring.isLocal(node))];
  }

  /** Nodes in trouble are checked on the way. They get no calls, so nothing else would show that they have recovered. */
  private responsive(nodes: readonly Node[], ring: Ring): Node[] {
    const allowed = nodes.filter((node) => this.allows(node, ring));
    for (const node of allowed) node.check();
    return allowed.filter((node) => node.responsive);
  }

  private bestOf(nodes: readonly Node[], ring: Ring): Node | undefined {
    const standings = nodes.map((node) => ({
      lagMillis: node.lagMillis,
      share: node.share,
      tries: this.triesAt(node),
      far: !ring.isLocal(node),
    }));
    const [first] = order(standings, keyDraw(this.scope.keyBytes), this.isLinearizable(ring));
    return first === undefined ? undefined : nodes[first];
  }

  /** A node without a connection comes before a silent one, because a call that is not sent yet can still move. */
  private lastResort(nodes: readonly Node[], ring: Ring): Node | undefined {
    return nodes
      .filter((node) => this.allows(node, ring))
      .sort((a, b) => this.triesAt(a) - this.triesAt(b) || Number(b.down) - Number(a.down))[0];
  }

  private allows(node: Node, ring: Ring): boolean {
    if (this.excluded?.has(node)) return false;
    // A local quorum is counted in the coordinator's datacenter, so a remote node cannot provide it.
    return this.scope.options.consistency !== 'local_quorum' || ring.isLocal(node) || this.isLinearizable(ring);
  }

  private triesAt(node: Node): number {
    return this.tried.filter((each) => each === node).length;
  }

  private isLinearizable(ring: Ring): boolean {
    return ring.typeOf(this.scope.bucket) === 'linearizable';
  }
}
