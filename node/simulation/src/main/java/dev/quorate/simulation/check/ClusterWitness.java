package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Report;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.world.ClusterObserver;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimEventLoop;
import dev.quorate.simulation.world.SimMachine;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Passes what happens inside one cluster to the witnesses that judge it. */
final class ClusterWitness implements ClusterObserver {
    private final SimCluster cluster;
    private final Situations situations;
    private final SimMetrics metrics;
    private final Findings findings;
    private final Witness records;
    private final DotWitness dots;
    private final CopyWitness copies;
    private final LifecycleWitness lifecycle;
    private final MembershipWitness membership;
    private final UpgradeWitness levels;
    private final ClockWitness clocks;
    private final LinkWitness links;
    private final OrderWitness order;
    private final LostDisks disks = new LostDisks();

    // By machine, for the running processes that have several loops.
    private final Map<Integer, LoopWitness> loops = new TreeMap<>();

    ClusterWitness(
            Fleet fleet,
            SimCluster cluster,
            History history,
            DotWitness dots,
            CopyWitness copies,
            LifecycleWitness lifecycle,
            Findings findings) {
        this.cluster = cluster;
        this.situations = fleet.situations();
        this.metrics = fleet.metrics();
        this.findings = findings;
        this.clocks = new ClockWitness(fleet.world(), cluster, findings);
        this.records = new Witness(
                fleet.world(),
                history,
                situations,
                cluster.machineCount(),
                cluster.setup().n() - 1,
                cluster.settings().hashSeed(),
                cluster.ring(),
                dots,
                findings);
        this.dots = dots;
        this.copies = copies;
        this.lifecycle = lifecycle;
        this.membership = new MembershipWitness(situations, cluster.ring(), findings);
        this.levels = new UpgradeWitness(cluster, findings);
        this.links = new LinkWitness(cluster, findings);
        this.order = new OrderWitness(cluster, findings);
        if (cluster.ring().latest().scaling().replaces()) {
            cluster.ring().onChange(ring -> VacancyWitness.check(ring, findings));
            cluster.ring().onChange(new GivingUpWitness(cluster, findings, metrics)::adopted);
        }
    }

    Findings findings() {
        return findings;
    }

    Witness records() {
        return records;
    }

    UpgradeWitness levels() {
        return levels;
    }

    LinkWitness links() {
        return links;
    }

    LostDisks disks() {
        return disks;
    }

    @Override
    public void starting(SimMachine machine) {
        loops.remove(machine.number());
        records.restarting(machine.number(), machine.disk());
        order.starting(machine.number(), machine.disk());
    }

    @Override
    public MembershipListener listener(SimProcess process) {
        return membership.listener(process, () -> disks.exposed(process.machine()));
    }

    @Override
    public void started(SimProcess process) {
        if (process.core().shards().size() > 1) {
            loops.put(
                    process.machine(),
                    new LoopWitness(process, cluster.machine(process.machine()).disk(), findings));
        }
    }

    @Override
    public void ended(SimProcess process) {
        loops.remove(process.machine());
        links.ended(process);
    }

    @Override
    public void committing(SimProcess process, WriteBatch batch) {
        checkLoops(process, witness -> witness.committing(batch));
        lifecycle.committing(cluster, process, batch);
        records.committing(process, batch);
        copies.committing(batch);
        levels.committing(process.machine());
        order.committing(process, batch);
        clocks.committing(process);
    }

    @Override
    public void sent(SimProcess process, PeerRequest request) {
        records.sent(process, request);
        disks.handles(process.machine(), request);
        checkLoops(process, witness -> witness.sent(request));
    }

    @Override
    public void carried(SimMessage message) {
        levels.sent(message);
        if (message.isRequest()
                && message.request() instanceof PeerRequest.ForwardWrite forwarded
                && forwarded.command().attempt() <= 1) {
            dots.firstAttemptForwarded(
                    forwarded.command().requestId().utf8(), message.to().number());
        }
    }

    @Override
    public void answered(SimProcess process, PeerRequest request, PeerReply reply) {
        records.answered(process, request, reply);
        if (reply instanceof PeerReply.GroupSummarized) {
            order.checkSpans(process);
        }
        if (!(reply instanceof PeerReply.Refused)) {
            disks.handles(process.machine(), request);
        }
    }

    @Override
    public void answeredLink(PeerRequest request, PeerReply reply, RingState ringAtRequest) {
        links.answeredLink(request, reply, ringAtRequest);
    }

    @Override
    public void answersPing(SimProcess process, SimEventLoop serving) {
        checkLoops(process, witness -> witness.answersPing(serving));
    }

    @Override
    public void adopted(NodeId node, RingState ring) {
        membership.adopted(node, ring);
    }

    @Override
    public void erased(SimProcess process, List<Bytes> hashes) {
        links.erased(process, hashes);
        order.lost(hashes);
        hashes.forEach(hash -> {
            metrics.met("records_erased");
            records().erased(process, hash);
        });
    }

    @Override
    public void diskReplaced(SimMachine machine, int consulted) {
        links.diskReplaced(machine, consulted);
        disks.replaced(machine.number(), consulted > 0);
        metrics.met("disks_lost_"
                + (cluster.ring().latest().growth().isUnderWay()
                        ? "while_"
                                + cluster.ring()
                                        .latest()
                                        .growth()
                                        .phase()
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                        : "outside_growth"));
        if (records.diskReplaced(machine.number(), machine.disk(), consulted)) {
            situations.happened(Situation.OLD_DISK_CAME_BACK);
        }
    }

    @Override
    public void removed(NodeId node) {
        records.removed(node, cluster.setup().n() - 1);
    }

    private void checkLoops(SimProcess process, Consumer<LoopWitness> check) {
        LoopWitness witness = loops.get(process.machine());
        if (witness != null) {
            check.accept(witness);
        }
    }

    /** D3: only nodes in the datacenter of the asked node count for a local quorum. Returns that datacenter. */
    String localQuorumAnswered(Key key, int asked, Report report) {
        Deployment deployment = cluster.deployment();
        String datacenter = deployment.datacenter(asked);
        situations.happened(Situation.LOCAL_QUORUM_ANSWERED);
        if (!report.acknowledged().stream()
                .allMatch(node -> deployment.datacenter(node.number()).equals(datacenter))) {
            findings.violated(
                    "D3", key.bytes().utf8(), "a local quorum in " + datacenter + " counted " + report.acknowledged());
        }
        return datacenter;
    }

    /** I7: describes a difference between owners; empty if they are equal. */
    Optional<String> difference() {
        SortedMap<Integer, List<Shard>> trees = new TreeMap<>();
        for (int number : cluster.ring().activeMachines()) {
            SimProcess process = cluster.process(number);
            if (process == null) {
                return Optional.of("n" + number + " is down");
            }
            trees.put(number, process.core().shards());
        }
        return Optional.ofNullable(records.difference(cluster.ring().table(), trees));
    }

    /** Call it at the end of the run. */
    void finish() {
        clocks.finish();
        order.finish();
        loops.values().forEach(LoopWitness::atRest);
    }
}
