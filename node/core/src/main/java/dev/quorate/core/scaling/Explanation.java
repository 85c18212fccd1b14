package dev.quorate.core.scaling;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.ScalingSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Puts a decision into words. They contain nothing that depends on the node that writes them. */
final class Explanation {
    private static final int HOT_SLOT_PERCENT = 25;

    /** A slot is hot only if it has so many times its even share of a node's work. */
    private static final int HOT_SLOT_SHARES = 3;

    private static final double BUSY_NODE_MEDIANS = 2;

    /** Below this rate, differences between nodes are chance. */
    private static final long LEAST_BUSY_DEMAND = 50;

    private static final int NOTABLE_LATE_PERCENT = 5;

    private final ScalingDecision decision;
    private final ScalingSettings settings;
    private final Demand demand;
    private final int nodes;
    private final List<String> paragraphs = new ArrayList<>();

    Explanation(ScalingDecision decision) {
        this.decision = decision;
        this.settings = decision.ring().scaling();
        this.demand = decision.work();
        this.nodes = decision.nodes();
    }

    List<String> paragraphs() {
        paragraphs.add(use() + " " + need());
        if (settings.isOn()) {
            paragraphs.add(change());
        }
        if (decision.holds().isEmpty()) {
            paragraphs.add("Held back: nothing.");
        }
        for (Hold hold : decision.holds()) {
            paragraphs.add(
                    "Held back, " + (hold.holdsJoins() ? "joins and leaves: " : "leaves: ") + hold.because() + ".");
        }
        noteHotSlots();
        noteLateness();
        return paragraphs;
    }

    private String use() {
        String subject = Words.nodes(nodes) + (nodes == 1 ? " does " : " do ");
        if (settings.capacity() == 0) {
            return String.format(
                    Locale.ROOT,
                    "%s%,d units of work a second. Only disks count until the capacity is set: see 'kvctl bench --capacity'.",
                    subject,
                    decision.demand());
        }
        return String.format(
                Locale.ROOT,
                "%s%d %% of what they can: %,d of %,d units a second; the target is %d %%.",
                subject,
                Math.round(100.0 * decision.demand() / Math.max(1, decision.capacity())),
                decision.demand(),
                decision.capacity(),
                settings.targetPercent());
    }

    private String need() {
        List<String> causes = new ArrayList<>();
        if (settings.capacity() > 0) {
            causes.add(decision.neededForTraffic() + " for traffic");
        }
        causes.add(decision.neededForDisks() + " for disks");
        causes.add(
                "at least " + Math.max(settings.least(), decision.ring().table().width()));
        if (decision.reserved() > 0) {
            causes.add("at least " + decision.reserved() + " until " + Words.time(settings.reservedUntilSeconds()));
        }
        if (settings.isOn()) {
            causes.add("at most " + settings.most());
        }
        return "Needed: " + Words.nodes(decision.needed()) + " (" + String.join(", ", causes) + ").";
    }

    private String change() {
        boolean held = decision.isHeld();
        int difference = (held ? decision.unhindered() : decision.wanted()) - nodes;
        if (difference > 0) {
            boolean bySetting = decision.unhindered() <= Math.max(settings.least(), decision.reserved());
            return (held ? "Would add " : "Adds ") + Words.nodes(difference) + ": "
                    + (bySetting
                            ? "the settings ask for more."
                            : "more were needed for " + Words.duration(settings.joinAfter()) + ".");
        }
        if (difference < 0) {
            return (held ? "Would remove " : "Removes ") + Words.nodes(-difference) + ": " + decision.enough()
                    + " were enough for " + Words.duration(settings.leaveAfter()) + ".";
        }
        if (decision.needed() > nodes) {
            return "Adds nodes once more were needed for " + Words.duration(settings.joinAfter()) + " without a break.";
        }
        if (decision.needed() < nodes) {
            return whyNoneLeaves();
        }
        boolean capped = Math.max(decision.neededForTraffic(), decision.neededForDisks()) > nodes;
        return capped ? "Adds none: the cluster has its most nodes. Next: raise --most." : "Adds and removes none.";
    }

    private String whyNoneLeaves() {
        String wait = Words.duration(settings.leaveAfter());
        if (WorkHistory.isChanging(decision.ring())) {
            return "Removes none while nodes join or leave, and for " + wait + " afterwards.";
        }
        if (decision.isSteady()) {
            return "Removes none: " + decision.enough() + " were needed within " + wait
                    + ", which is not a fifth fewer.";
        }
        long since = demand.known().stream()
                .mapToLong(node -> node.work().steadySinceSeconds())
                .max()
                .orElse(0);
        return since == 0
                ? "Removes none until the work of all nodes is known."
                : "Removes none before "
                        + Words.time(since + settings.leaveAfter().toSeconds()) + ", " + wait
                        + " after a node started, joined or left.";
    }

    private void noteHotSlots() {
        double median = demand.median(Work::demand);
        Comparator<Demand.Known> byRate = Comparator.comparingDouble(Explanation::rate);
        Demand.Known hot =
                demand.known().stream().filter(this::hasHotSlot).max(byRate).orElse(null);
        Demand.Known named =
                hot != null ? hot : demand.known().stream().max(byRate).orElse(null);
        if (named == null) {
            return;
        }
        boolean busy = median > 0
                && rate(named) > BUSY_NODE_MEDIANS * median
                && named.work().demand() >= LEAST_BUSY_DEMAND
                && !WorkHistory.isChanging(decision.ring());
        String times = busy
                ? String.format(
                        Locale.ROOT,
                        "%s does %.1f times the work of the median node. ",
                        named.member().id(),
                        rate(named) / median)
                : "";
        if (hot != null) {
            paragraphs.add(times + "Slot " + hot.work().busiestSlot() + " is hot: it has "
                    + hot.work().busiestPercent() + " % of the work of "
                    + hot.member().id() + ". More nodes will not help a hot key.");
        } else if (busy) {
            paragraphs.add(times + "Next: compare weights and racks in 'kvctl cluster status'.");
        }
    }

    private static double rate(Demand.Known node) {
        return node.work().demand() / node.member().weight();
    }

    private boolean hasHotSlot(Demand.Known node) {
        int percent = node.work().busiestPercent();
        int slots = decision.ring().table().slotsOf(node.member().id());
        return percent >= HOT_SLOT_PERCENT && percent * slots >= 100 * HOT_SLOT_SHARES;
    }

    private void noteLateness() {
        demand.known().stream()
                .max(Comparator.comparingInt(node -> node.work().latePercent()))
                .filter(node -> node.work().latePercent() >= NOTABLE_LATE_PERCENT)
                .ifPresent(node -> {
                    boolean belowTarget = 100 * rate(node) < (double) settings.targetPercent() * settings.capacity();
                    paragraphs.add(
                            node.member().id() + " refused " + node.work().latePercent()
                                    + " % of its operations, or answered them after 100 ms"
                                    + (belowTarget
                                            ? ", although it is below the target: the capacity may be set too high."
                                            : "."));
                });
    }
}
