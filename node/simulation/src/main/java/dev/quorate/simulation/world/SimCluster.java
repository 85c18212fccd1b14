package dev.quorate.simulation.world;

import dev.quorate.core.NodeState;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One cluster of a run. It connects the machines, their network, their faults and the operator that changes the ring. */
public final class SimCluster implements FaultyPaths.Host {
    private static final RecordCodec RECORDS = new RecordCodec();

    private final Setup setup;
    private final NodeSettings settings;
    private final AgreedRing ring;
    private final FaultyPaths network;
    private final MachineRoom room;
    private final Faults faults;
    private final Reachability reachability;
    private final SimOperator operator;
    private final Situations situations;
    private final SimRandom random;
    private int removedNodes;

    SimCluster(
            SimWorld world,
            NodeSettings settings,
            Subject subject,
            SimLines lines,
            SimMetrics metrics,
            Situations situations) {
        this.setup = settings.setup();
        this.situations = situations;
        this.settings = settings;
        this.random = setup.random("asked nodes", 0);
        this.ring = new AgreedRing(
                settings.genesis(),
                new KeyHasher(settings.hashSeed()),
                settings.buckets(),
                settings.spec().firstReplicas().defaultBucket(),
                this::removed);
        this.network = new FaultyPaths(world, this, setup, situations);
        this.room = new MachineRoom(world, settings, subject, network, ring, lines, metrics, situations);
        ChaosCalendar calendar = new ChaosCalendar(world);
        this.reachability = new Reachability(world, setup.nodes(), room, network);
        calendar.observe(reachability::update);
        RedundantDisks disks = new RedundantDisks(settings, room, metrics);
        this.faults = new Faults(world, settings, calendar, room, network, ring, disks, lines, metrics, situations);
        this.operator = new SimOperator(
                world, calendar, room, ring, situations, lines, settings.spec().number());
        room.onCommit(faults::committing);
    }

    /** Call it before the first process starts. */
    public void observe(ClusterObserver observer) {
        room.observe(observer);
    }

    ClusterObserver observer() {
        return room.observer();
    }

    MachineRoom room() {
        return room;
    }

    public int number() {
        return settings.spec().number();
    }

    public Setup setup() {
        return setup;
    }

    public NodeSettings settings() {
        return settings;
    }

    public SimMachine machine(int number) {
        return room.machine(number);
    }

    /** An operator has removed a node: data that only this node has is lost, now and when it ends. */
    private void removed(NodeId node) {
        situations.happened(Situation.NODE_REPLACED);
        removedNodes++;
        observer().removed(node);
    }

    @Override
    public void sent(SimMessage message) {
        // After a fault, a node may hold a peer for unreachable only from a timeout to its next answer.
        if (message.isRequest() && message.request() instanceof PeerRequest.Replicate copy && copy.hintFor() != null) {
            reachability.update();
        }
        observer().carried(message);
    }

    public int machineCount() {
        return setup.nodes();
    }

    /** False once any process knows that the node has left, or that the cluster has given up the disk in that machine. */
    public boolean hasMember(int machine) {
        return Absences.isMember(room.machine(machine), ring.latest());
    }

    /** What the nodes whose disks the cluster has given up copy into their files when they return. */
    public List<StoredRecord> rescuedWrites() {
        return faults.givenUpDisks().stream()
                .flatMap(disk -> disk.loneWrites().stream())
                .toList();
    }

    /** By the clock of that machine, with its skew but without an error. */
    public int nowSeconds(int machine) {
        return room.machine(machine).clock().nowSeconds();
    }

    /** The same in Unix milliseconds. */
    public long nowMillis(int machine) {
        return room.machine(machine).clock().rightMillis();
    }

    /** The latest second by which that machine may have judged expiry so far: the present one, unless all clocks have been ahead. */
    public int latestSeconds(int machine) {
        return keepsTime() ? nowSeconds(machine) : room.machine(machine).clock().latestSeconds();
    }

    /** False if all clocks are wrong for a while. Values then expire early or late, cursors expire, and collection may wait for years. */
    public boolean keepsTime() {
        return !settings.spec().has(Fault.Kind.ALL_CLOCKS_WRONG);
    }

    /** The record that a machine's process has, or that its next one will find. */
    public @Nullable StoredRecord record(int machine, Bytes hash) {
        SimProcess process = room.process(machine);
        Bytes stored = process != null
                ? process.storage().stored(hash)
                : room.machine(machine).disk().table(Table.DATA).get(hash);
        return stored == null ? null : RECORDS.decode(stored);
    }

    /** The processes that are ready, and members of the ring. */
    public List<SimProcess> serving() {
        return ring.activeMachines().stream()
                .flatMap(machine -> Stream.ofNullable(room.process(machine)))
                .filter(process -> process.core().state() == NodeState.READY)
                .toList();
    }

    /** Whether a read sees every write that was acknowledged before it began. */
    public boolean writesStrictly() {
        return setup.writeMode() == Mode.STRICT;
    }

    public boolean hasRemovedNodes() {
        return removedNodes > 0;
    }

    /** False once so many nodes were removed that writes acknowledged by a majority may be lost. */
    public boolean keepsAcknowledgedWrites() {
        return removedNodes <= setup.n() / 2;
    }

    @Override
    public String toString() {
        return "c" + number();
    }

    public Deployment deployment() {
        return settings.deployment();
    }

    public AgreedRing ring() {
        return ring;
    }

    public Reachability reachability() {
        return reachability;
    }

    public FaultyPaths network() {
        return network;
    }

    /** For each running node, the peers to which it sends nothing, with the reasons; for messages. */
    public String unreachable() {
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

    public boolean exists(int number) {
        return number >= 1 && number <= setup.nodes();
    }

    /** For tests: the machine's process ends now, and all others notice it. */
    public void kill(int number) {
        room.end(room.machine(number), 0, false);
    }

    /** For tests: starts a process on a machine without one. */
    public void revive(int number) {
        SimMachine machine = room.machine(number);
        if (machine.process() == null) {
            room.start(machine);
        }
    }

    /** For tests: a machine without a process loses all data on its disk. */
    public void wipe(int number) {
        room.replaceDisk(room.machine(number), new SimDisk(), 0);
    }

    /** Whether a running node still has hints. */
    public boolean hintsLeft() {
        for (int number = 1; number <= setup.nodes(); number++) {
            SimProcess process = room.process(number);
            if (process != null && !process.storage().content(Table.HINTS).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** The records of each running node, by its number. */
    public Map<Integer, Map<Bytes, Bytes>> contents() {
        Map<Integer, Map<Bytes, Bytes>> contents = new TreeMap<>();
        for (int number = 1; number <= setup.nodes(); number++) {
            SimProcess process = room.process(number);
            if (process != null) {
                contents.put(number, process.storage().content(Table.DATA));
            }
        }
        return contents;
    }

    public boolean answersReads(NodeId owner, Key key) {
        SimProcess process = room.process(owner.number());
        return process != null
                && !process.anyShard(shard -> shard.replica().recovering().contains(ring.slot(key)));
    }

    /** The row of a key, in preference order. */
    public List<NodeId> owners(Key key) {
        return ring.ownersInBucket(key);
    }

    /** The siblings of a key on each of its owners. */
    public Stream<List<Sibling>> replicas(Key key) {
        Bytes hash = ring.hash(key).toBytes();
        return owners(key).stream().map(owner -> {
            StoredRecord record = record(owner.number(), hash);
            return record == null ? List.of() : record.object().siblings();
        });
    }

    /** The records of all serving processes. */
    public Stream<StoredRecord> records() {
        return serving().stream()
                .flatMap(process -> process.storage().content(Table.DATA).values().stream())
                .map(RECORDS::decode);
    }

    public boolean exchanges() {
        return settings.antiEntropy().enabled();
    }

    /** Whether so many replies of owners include one of a node that knows of each removed one (rules.md A18). */
    public boolean isFenced(int replies) {
        return replies >= Math.min(setup.r(), setup.w());
    }

    public int removedAmong(List<NodeId> nodes) {
        return (int)
                nodes.stream().filter(node -> !ring.isActive(node.number())).count();
    }

    /** The maximum time for which replicas may differ after the last write. */
    public long convergesWithinNanos() {
        return 20 * settings.antiEntropy().interval().toNanos() + 5_000_000_000L;
    }

    /** Longer than the time in which every node compares itself with every other once. */
    public long roundNanos() {
        return 2 * settings.antiEntropy().interval().toNanos();
    }

    public int crashesThatLostData() {
        return room.crashesThatLostData();
    }

    public void onCrash(MachineRoom.CrashListener listener) {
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
    public boolean hearsClients(int machine) {
        return faults.hearsClients(machine);
    }

    /** Whether a machine's answer reaches its client now. */
    public boolean reachesClients(int machine) {
        return faults.reachesClients(machine);
    }

    /**
     * This process has answered a client's operation. Decides whether it crashes before the client receives the answer.
     */
    public boolean diesBeforeAnswering(SimProcess process, boolean acknowledgesWrite) {
        return faults.diesBeforeAnswering(process, acknowledgesWrite);
    }

    /** Call before the first start. The machines of nodes that the restored ring lacks stay switched off. */
    void fillDisks(Restore restore) {
        room.keepAddresses();
        for (SimMachine machine : room.machines()) {
            if (ring.isActive(machine.number())) {
                machine.replaceDisk(restore.diskOf(new NodeId(machine.number()), settings.genesis()));
            } else {
                machine.lost(true);
            }
        }
    }

    public void startAll() {
        room.machines().stream().filter(machine -> !machine.isLost()).forEach(room::start);
    }

    /** Schedules the faults and the changes of the ring. Their times count from now. */
    public void beginChaos() {
        settings.spec().faults().forEach(faults::schedule);
        settings.spec().changes().forEach(operator::schedule);
    }

    /** Schedules a further fault, whose time counts from now. */
    public void inflict(Fault fault) {
        faults.schedule(fault);
    }

    /**
     * Whether a client leaves this R or W to the default bucket. It does for majorities if the replicas grow, since no number fits every phase. The
     * history then takes each strict answer for one of a majority of the final N.
     */
    public boolean leavesToBucket(int quorum) {
        return settings.spec().grows() && quorum == setup.n() / 2 + 1;
    }

    /** Runs the action on the first loop of a random serving process, if there is one. */
    public void onAny(Consumer<SimProcess> action) {
        List<SimProcess> serving = serving();
        if (!serving.isEmpty()) {
            SimProcess process = random.pick(serving);
            process.loop().run(() -> action.accept(process));
        }
    }

    /** Asks a node to add a link to that cluster. */
    public void addLink(int there) {
        onAny(process -> operator.addLink(process, there));
    }

    /** Asks a node to raise the level. */
    public void upgrade() {
        serving().stream().findFirst().ifPresent(operator::upgrade);
    }

    /** Null if no moves are left, all nodes use the same ring, and all old data has been deleted. */
    public @Nullable String unrest() {
        String unrest = operator.unrest();
        return unrest == null && faults.awaitsReturn() ? "a replaced machine has not joined again" : unrest;
    }

    /** Ends all faults, except that some machines are lost: down, or cut off from all others. */
    public void healAllBut(List<Integer> lost, boolean byCrash) {
        reachability.update();
        faults.healAllBut(lost, byCrash);
    }

    /** Ends all faults. */
    public void heal() {
        reachability.update();
        faults.heal();
    }

    /** Switches off the nodes that have left meanwhile. */
    public void retireTheGone() {
        room.retireTheGone();
    }

    /** Starts a node empty that has refused the older copy from which it was to recover. */
    public void emptyRefusedCopies() {
        faults.emptyRefusedCopies();
    }

    /** Call at the end of the run. */
    public void finish() {
        room.finish();
    }
}
