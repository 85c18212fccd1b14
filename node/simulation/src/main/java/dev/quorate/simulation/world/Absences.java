package dev.quorate.simulation.world;

import dev.quorate.core.NodeState;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Machines that stay away until the cluster gives them up. When one returns to a vacant place, this class does what its server would: it sets the data
 * aside, and asks for admission with an empty disk. That is part of the product, so it goes on after the faults have ended.
 */
final class Absences {
    private static final long LOOK_NANOS = 300_000_000L;

    /** Long enough for a verdict. */
    private static final long BETWEEN_STARTS_NANOS = 16_000_000_000L;

    private static final long UNTIL_CRASH_NANOS = 3_000_000_000L;

    /** Until then, the process serves clients and meets peers with its former disk. */
    private static final double NOTICES_AT_A_LOOK = 0.3;

    private final SimWorld world;
    private final ChaosCalendar chaos;
    private final ChaosCalendar always;
    private final MachineRoom room;
    private final FaultyPaths network;
    private final AgreedRing ring;
    private final NewDisks newDisks;
    private final SimRandom random;
    private final int otherOwners;
    // By machine: the latest disk with which it has asked for admission.
    private final SortedMap<Integer, SimDisk> emptyDisks = new TreeMap<>();
    private final List<SimDisk> setAside = new ArrayList<>();
    private int disks;

    Absences(
            SimWorld world,
            NodeSettings settings,
            ChaosCalendar chaos,
            MachineRoom room,
            FaultyPaths network,
            AgreedRing ring,
            Situations situations) {
        this.world = world;
        this.chaos = chaos;
        this.always = new ChaosCalendar(world);
        this.room = room;
        this.network = network;
        this.ring = ring;
        this.newDisks = new NewDisks(always, room, ring, situations);
        this.random = settings.setup().random("absences", 0);
        this.otherOwners = settings.setup().n() - 1;
        if (ring.latest().scaling().replaces()) {
            room.keepAddresses();
            always.after(LOOK_NANOS, this::look);
        }
    }

    /** The machine is dead, cut off or suspended. In a third of the cases it returns in the moment in which the cluster gives it up. */
    void begin(SimMachine machine, Fault fault) {
        SimProcess process = machine.process();
        if (process == null) {
            return;
        }
        Runnable comeBack = switch (fault.pick() % 4) {
            case 0 -> cutOff(machine);
            case 1 -> {
                process.loop().siblings().forEach(SimEventLoop::pause);
                yield () -> process.loop().siblings().forEach(SimEventLoop::resume);
            }
            default -> {
                room.end(machine, fault.intensity(), fault.pick() % 5 == 0);
                yield () -> restart(machine);
            }
        };
        chaos.later(fault, comeBack);
        if (fault.pick() % 3 == 0) {
            long endsAtNanos = world.now() + fault.durationNanos();
            boolean[] returned = {false};
            ring.onChange(now -> {
                if (!returned[0] && world.now() < endsAtNanos && !isMember(machine, now)) {
                    returned[0] = true;
                    chaos.after(0, comeBack);
                }
            });
        }
    }

    void crashAgainAndAgain(SimMachine machine, Fault fault) {
        for (long at = 0; at < fault.durationNanos(); at += BETWEEN_STARTS_NANOS + UNTIL_CRASH_NANOS) {
            chaos.after(at, () -> room.end(machine, fault.intensity(), false));
            chaos.after(at + BETWEEN_STARTS_NANOS, () -> restart(machine));
        }
    }

    void restart(SimMachine machine) {
        if (machine.process() == null && !machine.isLost() && !awaitsAdmission(machine)) {
            room.start(machine);
        }
    }

    /** Those that were set aside, and those of removed nodes. */
    List<SimDisk> givenUpDisks() {
        Stream<SimDisk> removed = room.machines().stream()
                .filter(machine -> ring.wasRemoved(new NodeId(machine.number())))
                .map(SimMachine::disk);
        return Stream.concat(setAside.stream(), removed).toList();
    }

    private Runnable cutOff(SimMachine machine) {
        List<Partition.Cut> cuts =
                Partition.around(List.of(machine.number()), room.machines().size());
        cuts.forEach(cut -> network.cut(cut.from(), cut.to(), true));
        return () -> cuts.forEach(cut -> network.cut(cut.from(), cut.to(), false));
    }

    /** Whether the ring has the machine's node, with the disk that is in the machine. */
    static boolean isMember(SimMachine machine, RingState ring) {
        NodeId id = new NodeId(machine.number());
        if (!ring.isActive(id)) {
            return false;
        }
        RingState admitted = machine.disk().admitted();
        return !ring.scaling().replaces() || !ring.hasReplaced(id, admitted == null ? "" : uuidIn(admitted, id));
    }

    private static String uuidIn(RingState ring, NodeId id) {
        NodeEntry entry = ring.node(id);
        return Objects.requireNonNull(entry).uuid();
    }

    boolean awaitsAdmission(SimMachine machine) {
        return machine.disk() == emptyDisks.get(machine.number())
                && machine.disk().admitted() == null;
    }

    private void look() {
        always.after(LOOK_NANOS, this::look);
        for (SimMachine machine : room.machines()) {
            SimProcess process = machine.process();
            if (process == null) {
                continue;
            }
            if (ring.isActive(machine.number()) && noticesRefusal(machine)) {
                room.stop(process);
                setAside.add(machine.disk());
                joinWithEmptyDisk(machine);
            }
        }
    }

    void joinWithEmptyDisk(SimMachine machine) {
        emptyDisk(machine);
        join(machine);
    }

    /** Has no effect on a machine whose member was removed. */
    void join(SimMachine machine) {
        newDisks.join(machine, "next-disk-" + ++disks, disks);
    }

    void emptyDisk(SimMachine machine) {
        room.replaceDisk(machine, new SimDisk(), otherOwners);
        room.end(machine, 1, false);
        emptyDisks.put(machine.number(), machine.disk());
    }

    /** Whether the machine runs, and finds out at this look that the cluster has given it up. */
    boolean noticesRefusal(SimMachine machine) {
        SimProcess process = machine.process();
        return process != null && isRefused(machine, process) && random.chance(NOTICES_AT_A_LOOK);
    }

    /** By its own ring, or by the greeting of a peer. */
    private boolean isRefused(SimMachine machine, SimProcess process) {
        if (process.loop().paused() || process.loop().dead()) {
            return false;
        }
        return process.core().state() == NodeState.OLD_COPY
                || room.machines().stream().anyMatch(other -> {
                    SimProcess peer = other.process();
                    return peer != null
                            && !peer.loop().paused()
                            && process.core().router().peers().connected(peer.name())
                            && peer.ring().version().compareTo(process.ring().version()) > 0
                            && !isMember(machine, peer.ring());
                });
    }
}
