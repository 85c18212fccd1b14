package dev.quorate.simulation;

import dev.quorate.core.NodeCore;
import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One of several clusters on the same virtual time: its machines, and the network between them. */
final class LinkedCluster implements SimNetwork.Paths, ObservedCluster {
    private static final RecordCodec RECORDS = new RecordCodec();

    /** Is called for every batch before it becomes visible. */
    interface CommitObserver {
        void committing(LinkedProcess process, WriteBatch batch);
    }

    private final SimWorld world;
    private final LinkedSettings settings;
    private final Subject subject;
    private final SimMetrics metrics;
    private final SimLines lines;
    private final SimRandom random;
    private final SimNetwork network;
    private final SimStorage.Character disks;
    private final List<SimMachine> machines = new ArrayList<>();
    private final SortedMap<Integer, LinkedProcess> processes = new TreeMap<>();

    private final Set<Bytes> torn = new TreeSet<>();
    private boolean wiped;
    private CommitObserver commits = (process, batch) -> {};
    /** Share of the messages that take seconds. */
    private double lateMessages;
    /** An earlier copy of a disk, and the number of its machine. */
    private @Nullable SimDisk image;

    private int imaged;
    /** The machine that runs on that copy; 0 for none. */
    private int restored;
    /** The machine that reaches no other one of this cluster; 0 for none. */
    private int isolated;

    LinkedCluster(SimWorld world, LinkedSettings settings, Subject subject, SimMetrics metrics, SimLines lines) {
        this.world = world;
        this.settings = settings;
        this.subject = subject;
        this.metrics = metrics;
        this.lines = lines;
        this.random = world.random("cluster", settings.number());
        this.network = new SimNetwork(world, settings.nodes(), processes::get, this, new Situations());
        this.disks = new SimStorage.Character(
                random.betweenByMagnitude(200_000, 20_000_000), random.chance(0.5) ? 0.3 : 0, 5_000_000);
        for (int number = 1; number <= settings.nodes(); number++) {
            // Machines of all clusters draw the same boot numbers: only the cluster's number tells their dots apart.
            machines.add(new SimMachine(
                    number,
                    new SimClock(
                            world, random.between(-LifecycleWorkload.SKEW_MILLIS, LifecycleWorkload.SKEW_MILLIS), 1),
                    world.random("boots", number)));
        }
    }

    LinkedSettings settings() {
        return settings;
    }

    boolean collects() {
        return !settings.lifecycle().equals(LifecycleConfig.DEFAULTS);
    }

    @Override
    public int machineCount() {
        return machines.size();
    }

    @Override
    public boolean writesStrictly() {
        return settings.buckets().get(0).writeMode() == Mode.STRICT;
    }

    @Override
    public boolean keepsAcknowledgedWrites() {
        return true;
    }

    @Override
    public boolean hasMember(int machine) {
        return processes.values().stream().allMatch(process -> process.ring().isActive(new NodeId(machine)));
    }

    void onCommit(CommitObserver observer) {
        commits = observer;
    }

    void delayMessages(double share) {
        lateMessages = share;
    }

    @Override
    public int nowSeconds(int machine) {
        return machines.get(machine - 1).clock().nowSeconds();
    }

    /** A machine on an old copy has none that counts. */
    @Override
    public @Nullable StoredRecord record(int machine, Bytes hash) {
        LinkedProcess process = processes.get(machine);
        Bytes stored = process != null
                ? process.storage().stored(hash)
                : machines.get(machine - 1).disk().table(Table.DATA).get(hash);
        return stored == null || machine == restored ? null : RECORDS.decode(stored);
    }

    /** A real node that has left learns it from the next greeting at the latest. */
    @Override
    public List<LinkedProcess> serving() {
        return processes.values().stream()
                .filter(LinkedProcess::serves)
                .filter(process -> processes.values().stream()
                        .allMatch(other -> other.ring().isActive(process.identity())))
                .toList();
    }

    /** Does something on the loop of a random one of them, if there is one. */
    void onAny(Consumer<LinkedProcess> action) {
        List<LinkedProcess> serving = serving();
        if (!serving.isEmpty()) {
            LinkedProcess process = random.pick(serving);
            process.loop().run(() -> action.accept(process));
        }
    }

    /** Starts the machines that are down, and ends all other faults. */
    void heal() {
        lateMessages = 0;
        processes.values().forEach(process -> process.loop().siblings().forEach(SimEventLoop::resume));
        isolated = 0;
        machines.forEach(machine -> start(machine.number()));
        processes.values().forEach(process -> process.storage().pressure(null));
    }

    void start(int number) {
        if (processes.containsKey(number)) {
            return;
        }
        SimMachine machine = machines.get(number - 1);
        List<SimEventLoop> loops =
                new SimLoops(world, machine.clock(), random, number, random.chance(0.2) ? 2 : 1).all();
        SimEventLoop first = loops.get(0);
        SimBoots boots = new SimBoots(world, first, machine.disk(), random, number, machine.freshBoot());
        SimStorage storage = new SimStorage(
                world,
                first,
                machine.disk(),
                random,
                disks,
                number,
                batch -> commits.committing(Objects.requireNonNull(processes.get(number)), batch));
        SafetyRules rules = subject.rules(metrics);
        if (loops.size() > 1) {
            storage.flushByLoop(rules.loops());
        }
        LinkedProcess started = new LinkedProcess(number, first, storage, process -> {
            List<NodeEnvironment> ports = new ArrayList<>();
            for (SimEventLoop loop : loops) {
                Capacity capacity = new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics);
                ports.add(new NodeEnvironment(
                        machine.clock(),
                        loop,
                        random,
                        storage,
                        settings.compression(),
                        network.transportOf(process),
                        boots,
                        metrics,
                        new MembershipListener() {},
                        capacity,
                        lines.transportOf(this, process, loop)));
            }
            return new NodeCore(settings.of(new NodeId(number)), ports, rules, subject.registerRules());
        });
        for (LinkedProcess other : processes.values()) {
            network.open(started, other);
            network.open(other, started);
        }
        processes.put(number, started);
        first.execute(() -> started.core().start().whenComplete((ready, failure) -> {
            if (failure != null) {
                world.defect(failure);
            }
        }));
    }

    /** Loses a random part of the unsynced batches. */
    void crash(int number) {
        LinkedProcess process = processes.remove(number);
        if (process == null) {
            return;
        }
        process.loop().siblings().forEach(SimEventLoop::die);
        Map<Bytes, Bytes> visible = new TreeMap<>(process.storage().content(Table.DATA));
        process.storage().crash(random.nextDouble());
        machines.get(number - 1).disk().table(Table.DATA).forEach(visible::remove);
        torn.addAll(visible.keySet());
        processes.keySet().forEach(other -> network.breakIfUp(other, number));
    }

    /** Once in a run, and only if each acknowledged write has another copy, and the other voters their memory. */
    void wipe(int number) {
        boolean mayLose = mayLoseADisk();
        crash(number);
        if (mayLose) {
            wiped = true;
            machines.get(number - 1).replaceDisk(new SimDisk());
        }
    }

    private boolean mayLoseADisk() {
        boolean allRemember = processes.size() == machines.size()
                && processes.values().stream()
                        .allMatch(process -> process.serves()
                                && !process.core().whole().topology().isForgetful());
        // A cluster that shrinks to two nodes has one voter, whose lost disk needs 'cluster recover'.
        boolean threeVote = processes.values().stream()
                .map(LinkedProcess::ring)
                .allMatch(ring -> ring.voters().size() > 2
                        && (machines.size() > 3
                                || ring.staged().isEmpty()
                                        && ring.moves().isEmpty()
                                        && ring.newVoters().isEmpty()));
        return !wiped && allRemember && threeVote && settings.w() > 1;
    }

    void copyDisk(int number) {
        image = machines.get(number - 1).disk().copy();
        imaged = number;
    }

    /** Starts the machine on that copy, once the floor has passed it. A younger one would pass, and its votes could fork the ring. */
    void restoreDisk() {
        SimDisk copy = image;
        if (copy == null || copy.table(Table.DATA).isEmpty() || !mayLoseADisk()) {
            return;
        }
        Bytes ring = copy.table(Table.META).get(Bytes.utf8("ring"));
        long version = (ring == null ? settings.genesis() : RingCodec.decode(ring))
                .version()
                .packed();
        if (processes.values().stream().allMatch(process -> process.ring().floor() > version)) {
            crash(imaged);
            wiped = true;
            restored = imaged;
            copy.startedAtLeast(machines.get(imaged - 1).disk().nextStart());
            machines.get(imaged - 1).replaceDisk(copy);
            start(imaged);
        }
    }

    /** As a real node does when its greeting is refused, it ends before it serves. Its operator gives it an empty disk. */
    private boolean turnsAway(LinkedProcess process, LinkedProcess other) {
        boolean old = process.machine() == restored
                && subject.registerRules()
                        .isOldCopy(
                                process.ring().version().packed(), other.ring().floor());
        if (old) {
            world.after(0, SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, () -> {
                if (processes.get(restored) == process) {
                    metrics.counter("sim_old_copies_turned_away_total", "").increment();
                    crash(restored);
                    machines.get(restored - 1).replaceDisk(new SimDisk());
                    restored = 0;
                    start(process.machine());
                }
            });
        }
        return old;
    }

    /** @param number 0 for none */
    void isolate(int number) {
        isolated = number;
    }

    @Override
    public void carry(SimMessage message) {
        LinkedProcess from = processes.get(message.from().number());
        LinkedProcess to = processes.get(message.to().number());
        if (from != null && to != null && (turnsAway(from, to) || turnsAway(to, from))) {
            return;
        }
        if (message.from().number() != isolated && message.to().number() != isolated) {
            boolean late = lateMessages > 0
                    && message.request() instanceof PeerRequest.Replicate
                    && random.chance(lateMessages);
            world.after(
                    late ? random.between(0, 8_000_000_000L) : random.betweenByMagnitude(100_000, 5_000_000),
                    message.to().number(),
                    SimWorld.EventKind.REQUEST,
                    message::arrive);
        }
    }

    /** Whether a crash lost a batch of this key, and so perhaps the mark of a write that other nodes have. */
    boolean wasTorn(KeyHash hash) {
        return torn.contains(hash.toBytes());
    }

    /** The disks that have all writes of the object; one that was wiped may have had them. */
    long durableCopies(KeyHash hash, VersionedObject object) {
        return (wiped ? 1 : 0)
                + machines.stream()
                        .flatMap(machine -> Stream.ofNullable(
                                machine.disk().table(Table.DATA).get(hash.toBytes())))
                        .filter(bytes -> object.dots().stream()
                                .allMatch(RECORDS.decode(bytes).object().context()::covers))
                        .count();
    }

    /** The siblings of a key on each of its owners. */
    Stream<List<Sibling>> replicas(KeyHash hash) {
        return serving().stream()
                .filter(process -> process.ring()
                        .table()
                        .owns(
                                process.identity(),
                                hash.slot(process.ring().table().log2Slots())))
                .map(process -> {
                    Bytes stored = process.storage().stored(hash.toBytes());
                    return stored == null
                            ? List.of()
                            : RECORDS.decode(stored).object().siblings();
                });
    }

    @Override
    public String toString() {
        return "c" + settings.number();
    }
}
