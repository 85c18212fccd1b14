package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.proto.admin.v1.StagedChange;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One thing that the autoscaler does, with its reason in words. */
sealed interface ScalingAction extends Action {
    @Override
    String command();

    String because();

    @Override
    default String words() {
        return command() + ": " + because();
    }

    /** Orders machines until the rack has this total. */
    record Order(String rack, int total, String because) implements ScalingAction {
        @Override
        public String command() {
            return "ask for " + total + " machines" + (rack.equals(Inventory.ALL_RACKS) ? "" : " in " + rack);
        }

        @Override
        public boolean mayTakeLong() {
            return true;
        }

        /** After a release, the provider must see the lower number first, or it keeps the machine. */
        @Override
        public boolean isSupersededBy(Action applied) {
            return applied instanceof Release;
        }
    }

    /** @param failed whether the machine never brought a node */
    record Release(Machine machine, boolean failed, String because) implements ScalingAction {
        @Override
        public String command() {
            return "release " + machine.name();
        }

        @Override
        public boolean isIrreversible() {
            return true;
        }
    }

    /**
     * Plans these changes, checks the plan, and commits it. Of several commits, only the first that succeeds is made.
     *
     * @param failures machines that the changes give up
     */
    record Commit(List<StagedChange> changes, int failures, String because) implements ScalingAction {
        @Override
        public String command() {
            return "commit "
                    + changes.stream()
                            .map(change ->
                                    change.getChangeCase().name().toLowerCase(Locale.ROOT) + " " + change.getNode())
                            .collect(Collectors.joining(", "));
        }

        @Override
        public boolean isSupersededBy(Action applied) {
            return applied instanceof Commit;
        }
    }
}
