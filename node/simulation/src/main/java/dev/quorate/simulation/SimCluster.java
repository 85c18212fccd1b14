package dev.quorate.simulation;

import dev.quorate.core.NodeState;
import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Report;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of one run for clients and for the phases of the run. Connects its machines, its faults, the operator
 * that changes the ring, and the witness inside the nodes.
 */
final class SimCluster implements FaultyPaths.Host, ObservedCluster {
    private static final RecordCodec RECORDS = new RecordCodec();

    private final Setup setup;
    private final NodeSettings settings;
    private final AgreedRing ring;
    private final Witness witness;
    private final FaultyPaths network;
    private final MachineRoom room;
    private final LevelWitness levels;
    private final LifecycleWitness lifecycle;
    private final Faults faults;
    private final SimOperator operator;
    private final Situations situations;
    private final List<Violation> violations = new ArrayList<>();
    private int removedNodes;

    SimCluster(SimWorld world, Plan plan, Subject subject, History history, SimMetrics metrics, Situations situations) {
        this.setup = plan.setup();
        this.situations = situations;
        this.settings = new NodeSettings(world, plan);
        this.ring = new AgreedRing(
                settings.genesis(), new KeyHasher(settings.hashSeed()), setup.n(), violations::add, this::removed);
        this.witness = new Witness(
                world,
                history,
                situations,
                setup.nodes(),
                setup.n() - 1,
                settings.hashSeed(),
                settings.clusterKey(),
                ring);
        this.network = new FaultyPaths(world, this, setup, situations);
        this.room = new MachineRoom(world, settings, subject, network, ring, witness, metrics, situations);
        this.levels = new LevelWitness(ring, room, violations::add);
        this.lifecycle = new LifecycleWitness(
                List.of(this), witness.findings(), deployment().collects() ? witness::collected : (hash, object) -> {});
        room.onCommit(this::committing);
        ChaosCalendar calendar = new ChaosCalendar(world);
        this.faults = new Faults(world, settings, calendar, room, network, ring, witness, situations);
        this.operator = new SimOperator(world, calendar, room, ring, situations);
    }

    /** An operator has removed a node: data that only this node has is lost, now and when it ends. */
    private void removed(NodeId node) {
        situations.happened(Situation.NODE_REPLACED);
        removedNodes++;
        witness.removed(node, setup.n() - 1);
    }

    private void committing(SimMachine machine, SimProcess process, WriteBatch batch) {
        lifecycle.committing(this, process, batch);
        witness.committing(process, batch);
        levels.committing(machine.number(), batch);
        faults.committing(machine, process);
    }

    @Override
    public void sent(SimMessage message) {
        levels.sent(message);
    }

    @Override
    public int machineCount() {
        return setup.nodes();
    }

    @Override
    public boolean hasMember(int machine) {
        return ring.isActive(machine);
    }

    @Override
    public int nowSeconds(int machine) {
        return room.machine(machine).clock().nowSeconds();
    }

    @Override
    public @Nullable StoredRecord record(int machine, Bytes hash) {
        SimProcess process = room.process(machine);
        Bytes stored = process != null
                ? process.storage().stored(hash)
                : room.machine(machine).disk().table(Table.DATA).get(hash);
        return stored == null ? null : RECORDS.decode(stored);
    }

    @Override
    public List<SimProcess> serving() {
        return ring.activeMachines().stream()
                .flatMap(machine -> Stream.ofNullable(room.process(machine)))
                .filter(process -> process.core().state() == NodeState.READY)
                .toList();
    }

    @Override
    public boolean writesStrictly() {
        return setup.writeMode() == Mode.STRICT;
    }

    /** For buckets whose W is a majority. */
    @Override
    public boolean keepsAcknowledgedWrites() {
        return removedNodes <= setup.n() / 2;
    }

    @Override
    public String toString() {
        return "the cluster";
    }

    Deployment deployment() {
        return settings.deployment();
    }

    /** D3: only nodes in the datacenter of the asked node count for a local quorum. Returns that datacenter. */
    String localQuorumAnswered(Key key, int asked, Report report) {
        String datacenter = deployment().datacenter(asked);
        situations.happened(Situation.LOCAL_QUORUM_ANSWERED);
        if (!report.acknowledged().stream()
                .allMatch(node -> deployment().datacenter(node.number()).equals(datacenter))) {
            violations.add(new Violation(
                    "D3", key.bytes().utf8(), "a local quorum in " + datacenter + " counted " + report.acknowledged()));
        }
        return datacenter;
    }

    List<Violation> violations() {
        return violations;
    }

    AgreedRing ring() {
        return ring;
    }

    Witness witness() {
        return witness;
    }

    FaultyPaths network() {
        return network;
    }

    /** For each running node, the peers to which it sends nothing, with the reasons; for messages. */
    String unreachable() {
        StringBuilder text = new StringBuilder();
        for (int from = 1; from <= setup.nodes(); from++) {
            SimProcess process = room.process(from);
            text.append(" n")
                    .append(from)
                    .append(process == null ? " down" : " " + process.core().state());
            for (int to = 1; process != null && to <= setup.nodes(); to++) {
                String because =
                        to == from ? "" : process.core().router().peers().unreachableBecause(new NodeId(to));
                text.append(because.isEmpty() ? "" : " (not n" + to + ": " + because + ")");
            }
        }
        return text.toString();
    }

    boolean exists(int number) {
        return number >= 1 && number <= setup.nodes();
    }

    /** For tests: the machine's process ends now, and all others notice it. */
    void kill(int number) {
        room.end(room.machine(number), 0, false);
    }

    /** For tests: starts a process on a machine without one. */
    void revive(int number) {
        SimMachine machine = room.machine(number);
        if (machine.process() == null) {
            room.start(machine);
        }
    }

    /** For tests: a machine without a process loses all data on its disk. */
    void wipe(int number) {
        room.replaceDisk(room.machine(number), new SimDisk(), 0);
    }

    /** Whether a running node still has hints. */
    boolean hintsLeft() {
        for (int number = 1; number <= setup.nodes(); number++) {
            SimProcess process = room.process(number);
            if (process != null && !process.storage().content(Table.HINTS).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** The records of each running node, by its number. */
    Map<Integer, Map<Bytes, Bytes>> contents() {
        Map<Integer, Map<Bytes, Bytes>> contents = new TreeMap<>();
        for (int number = 1; number <= setup.nodes(); number++) {
            SimProcess process = room.process(number);
            if (process != null) {
                contents.put(number, process.storage().content(Table.DATA));
            }
        }
        return contents;
    }

    boolean answersReads(NodeId owner, Key key) {
        SimProcess process = room.process(owner.number());
        return process != null
                && !process.anyShard(shard -> shard.replica().recovering().contains(ring.slot(key)));
    }

    /** The row of a key, in preference order. */
    List<NodeId> owners(Key key) {
        return ring.owners(key);
    }

    boolean exchanges() {
        return settings.antiEntropy().enabled();
    }

    /** Whether so many replies of owners include one of a node that knows of each removed one (rules.md A18). */
    boolean isFenced(int replies) {
        return replies >= Math.min(setup.r(), setup.w());
    }

    int removedAmong(List<NodeId> nodes) {
        return (int)
                nodes.stream().filter(node -> !ring.isActive(node.number())).count();
    }

    /** I7: null if all owners are equal. */
    @Nullable
    String difference() {
        SortedMap<Integer, List<Shard>> trees = new TreeMap<>();
        for (int number : ring.activeMachines()) {
            SimProcess process = room.process(number);
            if (process == null) {
                return "n" + number + " is down";
            }
            trees.put(number, process.core().shards());
        }
        return witness.difference(ring.table(), trees);
    }

    /** The maximum time for which replicas may differ after the last write. */
    long convergesWithinNanos() {
        return 20 * settings.antiEntropy().interval().toNanos() + 5_000_000_000L;
    }

    /** Longer than the time in which every node compares itself with every other once. */
    long roundNanos() {
        return 2 * settings.antiEntropy().interval().toNanos();
    }

    long coldReads() {
        return room.coldReads();
    }

    long barriersWaited() {
        return room.barriersWaited();
    }

    int crashesThatLostData() {
        return room.crashesThatLostData();
    }

    void onCrash(MachineRoom.CrashListener listener) {
        room.onCrash(listener);
    }

    @Override
    public @Nullable SimProcess process(int machine) {
        return room.process(machine);
    }

    @Override
    public NodeAddresses addresses(int machine) {
        return room.machine(machine).addresses();
    }

    /** Whether a client's request reaches the machine now. */
    boolean hearsClients(int machine) {
        return faults.hearsClients(machine);
    }

    /** Whether a machine's answer reaches its client now. */
    boolean reachesClients(int machine) {
        return faults.reachesClients(machine);
    }

    /**
     * This process has answered a client's operation. Decides whether it crashes before the client receives the answer.
     */
    boolean diesBeforeAnswering(SimProcess process, boolean acknowledgesWrite) {
        return faults.diesBeforeAnswering(process, acknowledgesWrite);
    }

    void startAll() {
        room.machines().forEach(room::start);
    }

    /** Schedules a change by an operator. */
    void schedule(RingChange change) {
        operator.schedule(change);
    }

    /** Asks a node to raise the level. */
    void upgrade() {
        serving().stream().findFirst().ifPresent(operator::upgrade);
    }

    /** Schedules a fault. */
    void schedule(Fault fault) {
        faults.schedule(fault);
    }

    /** Null if no moves are left, all nodes use the same ring, and all old data has been deleted. */
    @Nullable
    String unrest() {
        return operator.unrest();
    }

    /** Ends all faults, except that some machines are lost: down, or cut off from all others. */
    void healAllBut(List<Integer> lost, boolean byCrash) {
        faults.healAllBut(lost, byCrash);
    }

    /** Ends all faults. */
    void heal() {
        faults.heal();
    }

    /** Switches off the nodes that have left meanwhile. */
    void retireTheGone() {
        room.retireTheGone();
    }

    /** Call at the end of the run. */
    void finish() {
        room.finish();
    }
}
