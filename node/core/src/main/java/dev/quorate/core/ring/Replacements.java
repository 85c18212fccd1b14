package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the ring remembers of the members that it has given up.
 *
 * @param diskChanges how often a member has become vacant, or has got a disk after that
 * @param awaited members that the cluster removed by itself, oldest first. Their machines join again without a command
 */
public record Replacements(int diskChanges, List<AwaitedMachine> awaited) {
    /** @param firstNumber the lowest that the machine's next node can have; older nodes on its host are others */
    public record AwaitedMachine(NodeId removed, int firstNumber) {}

    public static final Replacements NONE = new Replacements(0, List.of());

    /** Most of these machines never return. An operator commits the join of one that the ring has forgotten. */
    public static final int MOST_AWAITED = 64;

    public Replacements {
        awaited = List.copyOf(awaited);
        Check.argument(diskChanges >= 0, "%d changes of disks", diskChanges);
        Check.argument(awaited.size() <= MOST_AWAITED, "%d awaited machines", awaited.size());
    }

    public boolean awaits(NodeId removed) {
        return awaited.stream().anyMatch(machine -> machine.removed().equals(removed));
    }

    public Replacements withDiskChange() {
        return new Replacements(diskChanges + 1, awaited);
    }

    public Replacements awaiting(AwaitedMachine machine) {
        Stream<AwaitedMachine> kept = awaited.stream().skip(awaited.size() < MOST_AWAITED ? 0 : 1);
        return withAwaited(Stream.concat(kept, Stream.of(machine)).toList());
    }

    public Replacements notAwaiting(NodeId removed) {
        return withAwaited(awaited.stream()
                .filter(machine -> !machine.removed().equals(removed))
                .toList());
    }

    public Replacements withAwaited(List<AwaitedMachine> machines) {
        return new Replacements(diskChanges, machines);
    }
}
