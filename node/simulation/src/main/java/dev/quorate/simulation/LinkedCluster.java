package dev.quorate.simulation;

import dev.quorate.core.NodeCore;
import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One of several clusters on the same virtual time: its machines, and the network between them. */
final class LinkedCluster implements SimNetwork.Paths {
    private static final RecordCodec RECORDS = new RecordCodec();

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
                    number, new SimClock(world, random.between(-500, 500), 1), world.random("boots", number)));
        }
    }

    LinkedSettings settings() {
        return settings;
    }

    /** The processes that are ready, and members of the ring. A real node that has left learns it from the next greeting at the latest. */
    List<LinkedProcess> serving() {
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
        SimStorage storage = new SimStorage(world, first, machine.disk(), random, disks, number, batch -> {});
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
        boolean allRemember = processes.size() == machines.size()
                && processes.values().stream()
                        .allMatch(process -> process.serves()
                                && !process.core().whole().topology().isForgetful());
        crash(number);
        if (!wiped && allRemember && machines.size() > 2 && settings.w() > 1) {
            wiped = true;
            machines.get(number - 1).replaceDisk(new SimDisk());
        }
    }

    /** @param number 0 for none */
    void isolate(int number) {
        isolated = number;
    }

    @Override
    public void carry(SimMessage message) {
        if (message.from().number() != isolated && message.to().number() != isolated) {
            world.after(
                    random.betweenByMagnitude(100_000, 5_000_000),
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
