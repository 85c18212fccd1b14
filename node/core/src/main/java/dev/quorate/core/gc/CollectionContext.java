package dev.quorate.core.gc;

import dev.quorate.core.link.Links;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;

/** What all runs of one shard share. */
record CollectionContext(
        MemberPoll members,
        int ownCluster,
        Links links,
        MemberAbsences absences,
        CollectionPace pace,
        CollectionCounters counters) {
    NodeContext node() {
        return members.local().node();
    }

    LifecycleConfig config() {
        return members.local().lifetimes().config();
    }

    /** This shard's part of the node's chunk. */
    int chunkKeys() {
        return members.local().range().share(config().chunkKeys());
    }
}
