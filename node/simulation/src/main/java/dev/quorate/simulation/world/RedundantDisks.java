package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.Table;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a cluster may lose a disk without losing an acknowledged write or a vote. Such a loss leaves every
 * guarantee in force, so plans may combine it with changes of the ring, collection and links.
 */
final class RedundantDisks {
    private final NodeSettings settings;
    private final MachineRoom room;
    private final SimMetrics metrics;
    private boolean lostOne;

    RedundantDisks(NodeSettings settings, MachineRoom room, SimMetrics metrics) {
        this.settings = settings;
        this.room = room;
        this.metrics = metrics;
    }

    /** Returns an empty disk for any machine, at most once in a run, if the cluster can bear that now. */
    Optional<SimDisk> empty() {
        if (lostOne || settings.setup().w() == 1 || !allRun(this::canSpareAVoter)) {
            return Optional.empty();
        }
        lostOne = true;
        return Optional.of(new SimDisk());
    }

    /**
     * The same for a certain machine. If the cluster began with one replica, a founder is spared until reads use more. Its new disk then gets the
     * present ring, as from an admission: with the first ring it would take itself for the only owner.
     */
    Optional<SimDisk> emptyFor(SimMachine machine, RingState latest) {
        if (settings.spec().firstReplicas().defaultBucket() > 1
                || machine.number() > settings.setup().founders()) {
            return empty();
        }
        Bucket bucket = latest.buckets().named(Bucket.DEFAULT_NAME);
        Optional<SimDisk> disk = bucket != null && bucket.n() > 1 ? empty() : Optional.empty();
        disk.ifPresent(fresh -> fresh.admitted(latest));
        return disk;
    }

    /**
     * Returns the disk that a machine serves from after an operator has restored the copy. A node whose greeting is refused
     * ends before it serves, and gets an empty disk. A copy that the floor has not passed is not restored, since its
     * votes could fork the ring.
     */
    Optional<SimDisk> afterRestoring(SimMachine machine, SimDisk copy) {
        long version = ringOf(copy);
        if (copy.table(Table.DATA).isEmpty()
                || !allRun(process -> process.ring().floor() > version)) {
            return Optional.empty();
        }
        return empty().map(empty -> {
            if (allRun(process -> version < process.ring().floor())) {
                metrics.met("old_copies_turned_away");
                return empty;
            }
            copy.startedAtLeast(machine.disk().nextStart());
            return copy;
        });
    }

    /** The same for a copy that the operator declares as one. If the floor has passed it, the node refuses it, and is started empty. */
    Optional<SimDisk> afterRecovering(SimDisk copy) {
        long version = ringOf(copy);
        return empty().map(empty -> allRun(process -> process.ring().floor() <= version) ? copy : empty);
    }

    long ringOf(SimDisk disk) {
        Bytes ring = disk.table(Table.META).get(Bytes.utf8("ring"));
        return (ring == null ? settings.genesis() : RingCodec.decode(ring))
                .version()
                .packed();
    }

    private boolean allRun(Predicate<SimProcess> condition) {
        return room.machines().stream().allMatch(machine -> {
            SimProcess process = machine.process();
            return process != null && condition.test(process);
        });
    }

    private boolean canSpareAVoter(SimProcess process) {
        RingState ring = process.ring();
        // A cluster that shrinks to two nodes has one voter, whose lost disk needs 'cluster recover'.
        boolean keepsThree = room.machines().size() > 3
                || settings.spec().grows()
                || ring.staged().isEmpty()
                        && ring.moves().isEmpty()
                        && ring.newVoters().isEmpty();
        return process.serves()
                && !process.core().whole().topology().isForgetful()
                && ring.voters().size() > 2
                && keepsThree;
    }
}
