package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.proto.admin.v1.StagedChange;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One thing that the controller does, with its reason in words. */
sealed interface Action {
    String because();

    /** Orders machines until the rack has this total. */
    record Order(String rack, int total, String because) implements Action {}

    /** @param failed whether the machine never brought a node */
    record Release(Machine machine, boolean failed, String because) implements Action {}

    /**
     * Plans these changes, checks the plan, and commits it.
     *
     * @param failures machines that the changes give up
     */
    record Commit(List<StagedChange> changes, int failures, String because) implements Action {}

    /** Says why something is not done. */
    record Wait(String because) implements Action {}

    /** What is done, as an imperative. */
    default String words() {
        if (this instanceof Order order) {
            return "ask for " + order.total() + " machines"
                    + (order.rack().equals(Inventory.ALL_RACKS) ? "" : " in " + order.rack());
        }
        if (this instanceof Release release) {
            return "release " + release.machine().name();
        }
        if (this instanceof Commit commit) {
            return "commit "
                    + commit.changes().stream()
                            .map(change ->
                                    change.getChangeCase().name().toLowerCase(Locale.ROOT) + " " + change.getNode())
                            .collect(Collectors.joining(", "));
        }
        return "wait";
    }
}
