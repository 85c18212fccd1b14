package dev.quorate.core.model;

import org.jspecify.annotations.Nullable;

/** A member's number in its ring; never reused. Written {@code n2}. */
public record NodeId(int number) implements Comparable<NodeId> {
    public NodeId {
        Check.argument(number > 0, "node number %d is not positive", number);
    }

    /** Reads {@code n2}. */
    public static NodeId parse(String text) {
        Check.argument(text.matches("n[1-9][0-9]{0,8}"), "'%s' is not a node id such as n2", text);
        return new NodeId(Integer.parseInt(text.substring(1)));
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(number, other.number);
    }

    // Written out, because the generated equals and hashCode are slow until the optimising compiler has run.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId id && number == id.number;
    }

    @Override
    public int hashCode() {
        return number;
    }

    @Override
    public String toString() {
        return "n" + number;
    }
}
