package dev.quorate.simulation.check;

import dev.quorate.core.peer.GossipNews;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.world.AgreedRing;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.SimProcess;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * U1: nothing is sent or stored below its level, and the level rises only when all members support it. A machine of the
 * former release runs today's core too, so this witness objects to what that release could not bear.
 */
final class LevelWitness {
    private static final Set<Table> FIRST_TABLES = EnumSet.of(Table.DATA, Table.META, Table.MERKLE, Table.HINTS);

    private final AgreedRing ring;
    private final SimCluster cluster;
    private final Findings findings;
    // By machine: the level that all loops of its latest process were last seen to use.
    private final int[] levels;

    LevelWitness(SimCluster cluster, Findings findings) {
        this.ring = cluster.ring();
        this.cluster = cluster;
        this.findings = findings;
        this.levels = new int[cluster.machineCount() + 1];
        Arrays.fill(levels, ring.latest().level());
    }

    /** Whether every node uses a level with that feature, also those that are down or cut off. */
    boolean allNodesAllow(Feature feature) {
        boolean all = true;
        for (int machine = 1; machine < levels.length; machine++) {
            SimProcess process = cluster.process(machine);
            if (process != null && levels[machine] < feature.level()) {
                levels[machine] = process.core().shards().stream()
                        .mapToInt(shard -> shard.replica().node().ring().state().level())
                        .min()
                        .orElseThrow();
            }
            all &= levels[machine] >= feature.level() || process == null && !ring.isActive(machine);
        }
        return all;
    }

    void sent(SimMessage message) {
        PeerRequest request = message.request();
        if (!ring.latest().allows(Feature.SCALING) && carriesWork(message)) {
            violated(
                    message.from() + " announced work at level " + ring.latest().level());
        }
        if (!message.isRequest()) {
            return;
        }
        if (request instanceof PeerRequest.AcceptRing accept) {
            accept.ring().active().forEach(member -> supports(member.id().number(), accept.ring()));
        }
        boolean localQuorum =
                request instanceof PeerRequest.ForwardGet get && get.command().localQuorum()
                        || request instanceof PeerRequest.ForwardWrite write
                                && write.command().localQuorum();
        boolean ofLifecycle = request instanceof PeerRequest.OfCollection
                || request instanceof PeerRequest.ScanPage
                || request instanceof PeerRequest.Replicate sent && sent.conditional();
        if (ofLifecycle && !ring.latest().allows(Feature.CONDITIONS)) {
            violated(message.from() + " sent " + request + " at level "
                    + ring.latest().level());
        }
        if (request instanceof PeerRequest.VouchForSpans && !ring.latest().allows(Feature.SCALABLE_COLLECTION)) {
            violated(message.from() + " sent " + request + " below the level of answers for spans");
        }
        boolean ofPages = request instanceof PeerRequest.StoreRecords
                || request instanceof PeerRequest.SyncRange range
                        && !range.writtenSeconds().isEmpty();
        if (ofPages && !ring.latest().allows(Feature.RECORD_PAGES)) {
            violated(message.from() + " sent " + request + " below the level of pages of records");
        }
        boolean ofFeeds = request instanceof PeerRequest.ChangePage
                || request instanceof PeerRequest.Replicate copy && copy.changedSeconds() != 0;
        if (ofFeeds && !ring.latest().allows(Feature.CHANGES)) {
            violated(message.from() + " sent " + request + " below the level of change feeds");
        }
        if (request instanceof PeerRequest.QueryPage && !ring.latest().allows(Feature.GROUPS)) {
            violated(message.from() + " sent " + request + " below the level of groups");
        }
        if (request instanceof PeerRequest.TakeStep && !ring.latest().allows(Feature.TRANSACTIONS)) {
            violated(message.from() + " sent " + request + " below the level of transactions");
        }
        boolean ofOffers = request instanceof PeerRequest.Offer
                || request instanceof PeerRequest.FindCall
                || request instanceof PeerRequest.Replicate named && named.call() != PeerRequest.Replicate.NO_CALL
                || request instanceof PeerRequest.ForwardWrite aged
                        && aged.command().callAgeMillis() != 0;
        if (ofOffers && !ring.latest().allows(Feature.OFFERS)) {
            violated(message.from() + " sent " + request + " below the level of offers");
        }
        if (localQuorum && !ring.latest().allows(Feature.LOCAL_QUORUM)) {
            violated(message.from() + " forwarded a local quorum at level "
                    + ring.latest().level());
        }
    }

    private static boolean carriesWork(SimMessage message) {
        List<GossipNews.Item> items = List.of();
        if (message.reply() instanceof PeerReply.GossipReply reply) {
            items = reply.news().items();
        } else if (message.request() instanceof PeerRequest.GossipDelta delta) {
            items = delta.news().items();
        }
        return !items.isEmpty()
                && items.stream()
                        .map(GossipNews.Item::announcement)
                        .anyMatch(announcement -> announcement != null && announcement.work() != null);
    }

    void committing(int machine, WriteBatch batch) {
        if (ring.isActive(machine)) {
            supports(machine, ring.latest());
        }
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() == Table.CHANGES && !ring.latest().allows(Feature.CHANGES)) {
                violated("n" + machine + " logged a change below the level of change feeds");
            }
            if (change.table() == Table.ORDER && !ring.latest().allows(Feature.GROUPS)) {
                violated("n" + machine + " listed a sort key below the level of separators");
            }
            if (ring.latest().level() == Feature.FIRST_LEVEL && !FIRST_TABLES.contains(change.table())) {
                violated("n" + machine + " wrote to table " + change.table() + " at the first level");
            }
        }
    }

    private void supports(int machine, RingState state) {
        if (cluster.machine(machine).supportedLevel() < state.level()) {
            violated("ring " + state.version() + " has level " + state.level() + ", which n" + machine
                    + " does not support");
        }
    }

    private void violated(String text) {
        findings.violated("U1", "", text);
    }
}
