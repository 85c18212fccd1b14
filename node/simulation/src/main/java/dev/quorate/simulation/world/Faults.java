package dev.quorate.simulation.world;

import dev.quorate.core.NodeState;
import dev.quorate.core.model.Key;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Begins and ends the faults of the plan. {@link NetworkFaults}, {@link LimpingFaults}, {@link ClockFaults} and {@link Absences} do it for their kinds. */
final class Faults {
    /** The duration from which an outage counts as long. */
    static final long LONG_NANOS = 60_000_000_000L;

    private static final Set<Fault.Kind> FORGETFUL = EnumSet.of(
            Fault.Kind.RESTORED_IMAGE,
            Fault.Kind.SWAPPED_DISKS,
            Fault.Kind.WIPED_DISK,
            Fault.Kind.REDUNDANT_DISK_WIPED,
            Fault.Kind.OLD_COPY,
            Fault.Kind.RECOVERED_COPY,
            Fault.Kind.SNAPSHOT);

    /** The faults of one machine. */
    private static final class Victim {
        private final SimMachine machine;
        /** Images of the disk, by the number of the fault that will restore them. */
        private final Map<Integer, SimDisk> images = new TreeMap<>();
        /** The other one of two alternating disks. */
        private @Nullable SimDisk spare;
        /** A process that was asked to drain, and may not have noticed yet. */
        private @Nullable SimProcess draining;

        private @Nullable Fault awaitsUnsynced;
        private @Nullable Fault awaitsAcknowledgement;
        private int deafToClients;
        private int muteToClients;

        Victim(SimMachine machine) {
            this.machine = machine;
        }
    }

    private final SimWorld world;
    private final Setup setup;
    private final Deployment deployment;
    private final ChaosCalendar calendar;
    private final MachineRoom room;
    private final FaultyPaths network;
    private final NetworkFaults networkFaults;
    private final LimpingFaults limpingFaults;
    private final ClockFaults clockFaults;
    private final NewDisks newDisks;
    private final Absences absences;
    private final List<ReturningMachine> returns = new ArrayList<>();
    // By machine: the version of the ring in the copy that it was to recover from.
    private final Map<Integer, Long> ringsOfCopies = new TreeMap<>();
    private final AgreedRing ring;
    private final RedundantDisks redundantDisks;
    private final SimLines lines;
    private final int cluster;
    private final SimMetrics metrics;
    private final Situations situations;
    // Other owners with which a node on an empty disk completes exchanges before it answers reads.
    private final int consultedWhenEmpty;
    private final List<Victim> victims = new ArrayList<>();

    Faults(
            SimWorld world,
            NodeSettings settings,
            ChaosCalendar calendar,
            MachineRoom room,
            FaultyPaths network,
            AgreedRing ring,
            RedundantDisks redundantDisks,
            SimLines lines,
            SimMetrics metrics,
            Situations situations) {
        this.metrics = metrics;
        this.world = world;
        this.setup = settings.setup();
        this.deployment = settings.deployment();
        this.calendar = calendar;
        this.room = room;
        this.network = network;
        this.networkFaults = new NetworkFaults(setup.nodes(), calendar, network, situations);
        this.limpingFaults = new LimpingFaults(setup.nodes(), calendar, network);
        this.clockFaults = new ClockFaults(settings, calendar, room, ring, situations);
        this.newDisks = new NewDisks(calendar, room, ring, situations);
        this.absences = new Absences(world, settings, calendar, room, network, ring, situations);
        this.ring = ring;
        this.redundantDisks = redundantDisks;
        this.lines = lines;
        this.cluster = settings.spec().number();
        this.situations = situations;
        this.consultedWhenEmpty = settings.antiEntropy().enabled() ? setup.n() - 1 : 0;
        room.machines().forEach(machine -> victims.add(new Victim(machine)));
    }

    private Victim victim(int machine) {
        return victims.get(machine - 1);
    }

    boolean awaitsReturn() {
        return returns.stream().anyMatch(ReturningMachine::isUnderWay);
    }

    List<SimDisk> givenUpDisks() {
        return absences.givenUpDisks();
    }

    /** Whether a client's request reaches the machine now. */
    boolean hearsClients(int machine) {
        return victim(machine).deafToClients == 0;
    }

    /** Whether the answer of a machine reaches its client now. */
    boolean reachesClients(int machine) {
        return victim(machine).muteToClients == 0;
    }

    /** Schedules a fault, whose time counts from now. */
    void schedule(Fault fault) {
        Victim victim = victim(fault.machine());
        if (FORGETFUL.contains(fault.kind())) {
            // If most voters lose their disks, no change of the ring can be committed, not even for a new address.
            room.keepAddresses();
        }
        if (fault.kind() == Fault.Kind.RESTORED_IMAGE) {
            // Mostly old, sometimes only a moment.
            long takenAt = (long) (fault.atNanos() * (1 - fault.intensity() * fault.intensity()));
            calendar.after(
                    takenAt,
                    () -> victim.images.put(
                            fault.number(), victim.machine.disk().copy()));
        }
        calendar.after(fault.atNanos(), () -> strike(victim, fault));
    }

    private void strike(Victim victim, Fault fault) {
        world.note(SimWorld.WORLD_LANE, 3_000_017L + fault.kind().ordinal());
        SimMachine machine = victim.machine;
        SimProcess process = machine.process();
        switch (fault.kind()) {
            case CRASH -> crash(machine, fault, fault.intensity(), machine.freshBoot());
            case GRACEFUL_RESTART -> restart(victim, process, fault);
            case POWER_LOSS -> victim.awaitsUnsynced = fault;
            case COORDINATOR_CRASH -> victim.awaitsAcknowledgement = fault;
            case PAUSE -> pause(process, fault);
            case MACHINE_PAUSE -> pauseMachine(machine, fault);
            case LOOP_PAUSE -> pauseOneLoop(process, fault);
            case PARTITION -> networkFaults.halves(fault);
            case ONE_WAY_PARTITION -> networkFaults.oneWay(fault);
            case BRIDGE_PARTITION -> networkFaults.bridge(fault);
            case RING_PARTITION -> networkFaults.ring(fault);
            case FLAPPING -> networkFaults.flap(fault);
            case SWIZZLE_CLOG -> networkFaults.swizzle(fault);
            case RESTORED_IMAGE -> restore(victim, fault);
            case SWAPPED_DISKS -> swapDisks(victim, fault);
            case WIPED_DISK -> wipe(machine, fault);
            case NEW_ADDRESSES -> moveTogether(fault);
            case DATACENTER_LOST -> loseDatacenter(fault);
            case NEW_RELEASE -> install(machine, Feature.LATEST_LEVEL, fault);
            case FORMER_RELEASE -> install(machine, deployment.level(), fault);
            case FULL_DISK -> fillDisk(process, fault);
            case LINK_BREAK -> networkFaults.breakConnections(fault);
            case APPLIED_BUT_REPORTED_FAILED -> networkFaults.failDeliveries(fault);
            case LOSS -> networkFaults.lose(fault);
            case DUPLICATION -> networkFaults.duplicate(fault);
            case DELAY -> networkFaults.delay(fault);
            case SLOW_DISK -> slowDisk(process, fault);
            case WRITES_REFUSED -> refuseWrites(process, fault);
            case LOG_FAILURE -> failLog(machine, fault);
            case DAMAGED_BLOCK -> damageBlock(process, fault);
            case DAMAGED_RECORD -> damage(process, fault);
            case CLOCK_JUMP ->
                machine.clock()
                        .jump((fault.pick() % 2 == 0 ? 1 : -1)
                                * (long) (fault.intensity() * fault.intensity() * 3_600_000));
            case WRONG_CLOCK -> clockFaults.setOneWrong(machine, fault);
            case ALL_CLOCKS_WRONG -> clockFaults.setAllWrong(fault);
            case CLIENT_CUT -> cutClients(victim, fault);
            case IDENTITY_ROLLED_BACK -> rollBack(machine, fault);
            case LINE_CUT -> cutLine(fault);
            case LATE_REPLICATION -> networkFaults.delayReplication(fault);
            case REDUNDANT_DISK_WIPED ->
                redundantDisks.emptyFor(machine, ring.latest()).ifPresent(disk -> startOn(machine, disk, fault));
            case OLD_COPY -> restoreOldCopy(machine, fault);
            case RECOVERED_COPY, SNAPSHOT -> recoverCopy(machine, fault);
            case ABSENCE -> absences.begin(machine, fault);
            case RETURN -> returns.add(ReturningMachine.watch(world, calendar, room, ring, absences, fault));
            case CRASH_LOOP -> absences.crashAgainAndAgain(machine, fault);
            case WRONG_MOUNTS -> new WrongMounts(world, calendar, room, ring, absences, fault).begin(machine);
            case POOL_UPGRADE -> new PoolUpgrade(world, calendar, room, ring, absences, metrics, fault).drain(machine);
            case ROLLING_RESTART -> restartInTurn(machine, fault, world.now() + fault.durationNanos());
            case CROWDED_DISKS -> {
                room.crowdDisks(true);
                calendar.later(fault, () -> room.crowdDisks(false));
            }
            case SLOW_SYNCS -> limpingFaults.slowSyncs(machine, new Limp(fault));
            case STALLED_DISK -> limpingFaults.stallDisk(machine, new Limp(fault));
            case SHORT_PAUSES -> limpingFaults.pauseOften(machine, new Limp(fault));
            case SLOW_LINKS -> limpingFaults.slowLinks(new Limp(fault));
            case CUT_FROM_PEERS -> limpingFaults.cutFromPeers(new Limp(fault));
        }
    }

    /** A batch is about to become visible: a power loss may wait for this moment. */
    void committing(SimMachine machine, SimProcess process) {
        Victim victim = victim(machine.number());
        Fault fault = victim.awaitsUnsynced;
        if (fault != null) {
            victim.awaitsUnsynced = null;
            // At a random time during the sync that is about to begin.
            long delay = (long) (fault.intensity() * fault.intensity() * setup.syncNanos());
            calendar.after(delay, () -> losePower(victim, process, fault));
        }
    }

    private void losePower(Victim victim, SimProcess process, Fault fault) {
        SimMachine machine = victim.machine;
        if (machine.process() != process) {
            return;
        }
        if (!process.storage().hasUnsynced()) {
            victim.awaitsUnsynced = fault;
            return;
        }
        crash(machine, fault, fault.pick() % 3 == 0 ? (fault.pick() >> 8) % 101 / 100.0 : 0, machine.freshBoot());
    }

    /**
     * This process has answered a client's operation. Decides whether it crashes before the client receives the answer.
     */
    boolean diesBeforeAnswering(SimProcess process, boolean acknowledgesWrite) {
        Victim victim = victim(process.machine());
        SimMachine machine = victim.machine;
        Fault fault = victim.awaitsAcknowledgement;
        if (fault == null || !acknowledgesWrite || machine.process() != process || calendar.isHealed()) {
            return false;
        }
        victim.awaitsAcknowledgement = null;
        situations.happened(Situation.COORDINATOR_DIED_AFTER_W_ACKS);
        boolean before = fault.pick() % 2 == 0;
        // Not at once: the answer is given while core is still running.
        calendar.after(0, () -> {
            if (machine.process() == process) {
                crash(machine, fault, 0, machine.freshBoot());
            }
        });
        return before;
    }

    /** Ends the process; a later one starts with that boot number, unless the subject chooses another. */
    private void crash(SimMachine machine, Fault fault, double keptShare, long nextBoot) {
        if (machine.process() == null) {
            return;
        }
        room.end(machine, keptShare, fault.pick() % 5 == 0);
        if (fault.durationNanos() >= LONG_NANOS) {
            situations.happened(Situation.AWAY_FOR_A_MINUTE);
        }
        startLater(machine, fault, nextBoot);
    }

    private void startLater(SimMachine machine, Fault fault, long nextBoot) {
        calendar.later(fault, () -> {
            if (machine.process() == null && !machine.isLost() && !absences.awaitsAdmission(machine)) {
                room.start(machine, nextBoot);
            }
        });
    }

    private void restart(Victim victim, @Nullable SimProcess process, Fault fault) {
        if (process == null) {
            return;
        }
        process.loop().run(process.core()::drain);
        victim.draining = process;
        calendar.later(fault, () -> {
            if (victim.machine.process() == process) {
                room.stopDrained(process);
                crash(victim.machine, fault, 1, victim.machine.freshBoot());
            }
        });
    }

    private void restartInTurn(SimMachine machine, Fault fault, long endsAtNanos) {
        if (world.now() >= endsAtNanos) {
            return;
        }
        SimMachine next = room.machine(1 + machine.number() % setup.nodes());
        long awayNanos = (long) (fault.intensity() * 1e9);
        SimProcess process = machine.process();
        // A machine that is down already takes its turn too. One that is no member has none.
        boolean isMember = ring.isActive(machine.number());
        calendar.after(isMember ? awayNanos : 1, () -> restartInTurn(next, fault, endsAtNanos));
        if (isMember && process != null) {
            metrics.met("rolling_restarts");
            room.stopDrained(process);
            // It closes its connections, so its peers notice at once.
            room.end(machine, 1, false);
            startLater(machine, fault.lasting(awayNanos), machine.freshBoot());
        }
    }

    private void pause(@Nullable SimProcess process, Fault fault) {
        if (process == null || process.loop().paused()) {
            return;
        }
        if (process.anyShard(shard -> shard.operationsInFlight() > 0)) {
            situations.happened(Situation.PAUSED_WITH_WORK);
        }
        if (fault.durationNanos() >= LONG_NANOS) {
            situations.happened(Situation.PAUSED_FOR_A_MINUTE);
        }
        process.loop().siblings().forEach(SimEventLoop::pause);
        calendar.later(fault, () -> resume(process));
    }

    private void pauseMachine(SimMachine machine, Fault fault) {
        SimProcess process = machine.process();
        if (process != null) {
            long nanos = machine.clock().nanos();
            process.loop().siblings().forEach(SimEventLoop::pause);
            calendar.later(fault, () -> {
                machine.clock().continueFrom(nanos);
                resume(process);
            });
        }
    }

    private void pauseOneLoop(@Nullable SimProcess process, Fault fault) {
        if (process != null) {
            SimEventLoop loop = process.loop(fault.pick());
            loop.pause();
            calendar.later(fault, loop::resume);
        }
    }

    private static void resume(SimProcess process) {
        process.loop().siblings().forEach(SimEventLoop::resume);
    }

    private void restore(Victim victim, Fault fault) {
        SimDisk image = victim.images.get(fault.number());
        if (image != null) {
            startOn(victim.machine, image.copy(), fault);
        }
    }

    private void restoreOldCopy(SimMachine machine, Fault fault) {
        SimDisk copy = machine.disk().copy();
        calendar.later(
                fault,
                () -> redundantDisks.afterRestoring(machine, copy).ifPresent(disk -> startOn(machine, disk, fault)));
    }

    private void recoverCopy(SimMachine machine, Fault fault) {
        SimDisk copy = machine.disk().copy();
        if (fault.kind() == Fault.Kind.SNAPSHOT) {
            copy.markAsSnapshot();
        } else {
            copy.declareOldCopy(true);
        }
        ringsOfCopies.put(machine.number(), redundantDisks.ringOf(copy));
        calendar.later(fault, () -> {
            redundantDisks
                    .afterRecovering(copy)
                    .ifPresent(disk -> startOn(machine, disk, fault.lasting(fault.durationNanos() / 20)));
        });
    }

    /** The floor may pass a declared copy while its node starts. The node then refuses to serve, and the operator starts it empty, as its log says. */
    void emptyRefusedCopies() {
        for (SimMachine machine : room.machines()) {
            SimProcess process = machine.process();
            boolean passed = ring.latest().floor() > ringsOfCopies.getOrDefault(machine.number(), Long.MAX_VALUE);
            if (passed && process != null && process.core().state() == NodeState.OLD_COPY) {
                ringsOfCopies.remove(machine.number());
                room.stop(process);
                room.replaceDisk(machine, new SimDisk(), consultedWhenEmpty);
                room.end(machine, 1, false);
                room.start(machine);
            }
        }
    }

    private void swapDisks(Victim victim, Fault fault) {
        SimMachine machine = victim.machine;
        SimDisk other = victim.spare;
        SimDisk aside = machine.disk();
        if (machine.process() != null) {
            startOn(machine, other == null ? aside.copy() : other, fault);
            victim.spare = aside;
        }
    }

    /** Spares the last disk of a cluster whose ring has changed: without any, no node could know that ring. */
    private void wipe(SimMachine machine, Fault fault) {
        boolean last = ring.activeMachines().stream()
                .map(room::machine)
                .allMatch(other ->
                        other == machine || other.disk().table(Table.META).isEmpty());
        if (!last || ring.changes() == 0) {
            startOn(machine, new SimDisk(), fault);
            if (deployment.bootstrapFiles()) {
                ring.lostAllAfter(latestStoredRing());
            }
        }
    }

    private RingVersion latestStoredRing() {
        return ring.activeMachines().stream()
                .flatMap(number -> room.machine(number).disk().ring().stream())
                .map(RingState::version)
                .max(Comparator.naturalOrder())
                .orElse(ring.first());
    }

    /** The process ends, and the next one gets that disk. Data that only the former disk had is lost. */
    private void startOn(SimMachine machine, SimDisk disk, Fault fault) {
        SimProcess process = machine.process();
        if (process == null) {
            return;
        }
        room.stop(process);
        if (deployment.bootstrapFiles() && disk.table(Table.META).isEmpty()) {
            metrics.met("founders_wiped");
        }
        // A node on an empty disk completes exchanges with all other owners. A node on an old disk may not know that
        // it lacks data, unless the operator or a peer says so (rules.md A7, A21, A25).
        boolean empty = disk.table(Table.META).isEmpty();
        room.replaceDisk(
                machine, disk, empty || disk.isDeclaredOldCopy() || disk.isSnapshot() ? consultedWhenEmpty : 0);
        if (fault.kind() == Fault.Kind.WIPED_DISK && newDisks.joins(fault, setup.w())) {
            room.end(machine, 1, fault.pick() % 5 == 0);
            calendar.later(fault, () -> newDisks.join(machine, "disk-" + fault.number(), fault.number()));
        } else {
            crash(machine, fault, 1, machine.freshBoot());
        }
    }

    private void slowDisk(@Nullable SimProcess process, Fault fault) {
        if (process != null) {
            process.storage().slowness(1 + 60 * fault.intensity());
            calendar.later(fault, () -> process.storage().slowness(1));
        }
    }

    private void refuseWrites(@Nullable SimProcess process, Fault fault) {
        if (process != null) {
            process.storage()
                    .pressure(fault.pick() % 2 == 0 ? Storage.Pressure.OVERLOADED : Storage.Pressure.STORAGE_FULL);
            calendar.later(fault, () -> process.storage().pressure(null));
        }
    }

    private void fillDisk(@Nullable SimProcess process, Fault fault) {
        if (process != null) {
            process.storage().limit(true);
            calendar.later(fault, () -> process.storage().limit(false));
        }
    }

    /** The machine, and those on its side. */
    private void moveTogether(Fault fault) {
        List<SimMachine> moved = new ArrayList<>();
        for (Victim victim : victims) {
            int number = victim.machine.number();
            boolean chosen = number == fault.machine() || (fault.side() >> (number - 1) & 1) == 1;
            if (chosen && victim.machine.process() != null) {
                crash(victim.machine, fault, 1, victim.machine.freshBoot());
                moved.add(victim.machine);
            }
        }
        room.move(moved, fault.pick() % 2 == 0);
    }

    private void loseDatacenter(Fault fault) {
        List<Integer> lost = IntStream.rangeClosed(1, setup.nodes())
                .filter(number -> deployment.datacenter(number).equals(deployment.datacenter(fault.machine())))
                .boxed()
                .toList();
        if (fault.pick() % 2 == 0) {
            networkFaults.separate(fault, lost);
        } else {
            lost.stream().map(room::machine).forEach(machine -> crash(machine, fault, 0, machine.freshBoot()));
        }
    }

    private void install(SimMachine machine, int level, Fault fault) {
        crash(machine, fault, 1, machine.freshBoot());
        machine.install(level);
    }

    private void failLog(SimMachine machine, Fault fault) {
        SimProcess process = machine.process();
        if (process != null) {
            process.loop().run(process.storage()::fail);
            crash(machine, fault, fault.intensity(), machine.freshBoot());
        }
    }

    private void damage(@Nullable SimProcess process, Fault fault) {
        if (process != null) {
            Key key = Setup.key(fault.pick() % setup.keys());
            process.storage().damage(ring.hash(key).toBytes());
            calendar.later(fault, () -> process.storage().undamage());
        }
    }

    private void damageBlock(@Nullable SimProcess process, Fault fault) {
        // A node that has never served has no runs.
        if (process != null && process.serves()) {
            int leaves = Math.max(1, (int) (fault.intensity() * LeafSums.LEAVES));
            int first = fault.pick() % (LeafSums.LEAVES - leaves + 1);
            process.storage()
                    .damageBlock(
                            HashRange.ofLeaves(first, first + leaves - 1),
                            key -> (key.at(Long.BYTES) + fault.pick()) % 4 == 0);
            calendar.later(fault, process.storage()::merge);
        }
    }

    private void cutLine(Fault fault) {
        lines.cut(cluster, fault.other(), true);
        calendar.later(fault, () -> lines.cut(cluster, fault.other(), false));
    }

    private void cutClients(Victim victim, Fault fault) {
        if (fault.pick() % 2 == 0) {
            victim.deafToClients++;
            calendar.later(fault, () -> victim.deafToClients--);
        } else {
            victim.muteToClients++;
            calendar.later(fault, () -> victim.muteToClients--);
        }
    }

    /**
     * The disk is complete, only the identity is old: the node must notice it by dots that its records already contain.
     */
    private void rollBack(SimMachine machine, Fault fault) {
        SimProcess process = machine.process();
        if (process == null) {
            return;
        }
        long fresh = machine.freshBoot();
        room.stop(process);
        Actor former = new Actor(cluster, machine.number(), machine.disk().boot());
        boolean noticed = wouldNotice(machine.disk(), former);
        crash(machine, fault, 1, noticed ? machine.disk().boot() : fresh);
    }

    /**
     * Whether the record of every key on this disk covers the first dot of that boot: then the node notices that its
     * identity is old.
     */
    private static boolean wouldNotice(SimDisk disk, Actor formerSelf) {
        Dot first = new Dot(formerSelf, 1);
        return !disk.table(Table.DATA).isEmpty()
                && disk.table(Table.DATA).values().stream()
                        .allMatch(bytes -> new RecordCodec()
                                .decode(bytes)
                                .object()
                                .context()
                                .covers(first));
    }

    /** Ends all faults, except that some machines are lost: down, or cut off from all others. */
    void healAllBut(List<Integer> lost, boolean byCrash) {
        heal();
        for (int number : lost) {
            SimMachine machine = room.machine(number);
            machine.lost(true);
            if (byCrash) {
                room.end(machine, 0, false);
            } else {
                networkFaults.isolate(number);
            }
        }
    }

    /** Ends all faults. */
    void heal() {
        calendar.heal();
        network.heal();
        clockFaults.heal();
        room.crowdDisks(false);
        for (Victim victim : victims) {
            victim.awaitsUnsynced = null;
            victim.awaitsAcknowledgement = null;
            victim.deafToClients = 0;
            victim.muteToClients = 0;
            SimMachine machine = victim.machine;
            machine.lost(false);
            SimProcess process = machine.process();
            if (!ring.isActive(machine.number())) {
                room.retire(machine);
            } else if (process == null) {
                if (!absences.awaitsAdmission(machine)) {
                    room.start(machine);
                }
            } else if (victim.draining == process) {
                room.stopDrained(process);
                network.disconnect(process, false);
                room.start(machine);
            } else {
                process.storage().slowness(1);
                process.storage().syncDelay(0);
                process.storage().stall(false);
                process.storage().pressure(null);
                process.storage().limit(false);
                process.storage().undamage();
                resume(process);
            }
            SimProcess healed = machine.process();
            if (healed != null) {
                healed.storage().merge();
            }
        }
    }
}
