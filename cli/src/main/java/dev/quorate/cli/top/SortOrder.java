package dev.quorate.cli.top;

import com.google.protobuf.util.Durations;
import dev.quorate.proto.admin.v1.GetLoadResponse.Node;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The columns by which nodes can be sorted. Each is chosen by its first letter. */
enum SortOrder {
    node(node -> 0),
    gets(node -> node.getLoad().getGetsPerSecond()),
    writes(node -> node.getLoad().getWritesPerSecond()),
    p99(node -> Durations.toSecondsAsDouble(node.getLoad().getP99())),
    errors(node -> node.getLoad().getErrorsPerSecond()),
    hints(node -> (double) TopText.hints(node.getLoad())),
    moves(node -> node.getSlotsArriving() + node.getSlotsLeaving()),
    disk(node -> node.getLoad().getDiskUsed());

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final ToDoubleFunction<Node> value;

    SortOrder(ToDoubleFunction<Node> value) {
        this.value = value;
    }

    static Optional<SortOrder> ofKey(int key) {
        return Arrays.stream(values())
                .filter(order -> order.name().charAt(0) == key)
                .findFirst();
    }

    /** The highest first; equal ones stay in the order of their numbers. */
    List<Node> sorted(List<Node> nodes) {
        return nodes.stream()
                .sorted(Comparator.comparingDouble(value).reversed())
                .toList();
    }
}
