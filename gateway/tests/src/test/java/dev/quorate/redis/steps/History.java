package dev.quorate.redis.steps;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What clients saw of one key that holds a number, and the search for an order that explains it. The model is independent of the gateway's commands. */
final class History {
    private static final long ABSENT = -1;
    private static final long OPEN = Long.MAX_VALUE;

    /** @param reply null if the outcome is unknown: then the command takes effect at any later time, or never */
    private record Call(String command, long start, long end, String reply) {}

    private record Effect(long value, String reply) {}

    private record Place(long done, long value) {}

    private final List<Call> calls = new ArrayList<>();

    /** A refused command is left out, so any effect of it is a violation. */
    void add(String command, long start, long end, String reply) {
        if (reply.startsWith("-ERR outcome unknown")) {
            calls.add(new Call(command, start, OPEN, null));
        } else if (!reply.startsWith("-TRYAGAIN")) {
            calls.add(new Call(command, start, end, reply));
        }
        assertThat(calls).hasSizeLessThanOrEqualTo(Long.SIZE);
    }

    boolean isLinearizable() {
        return explains(new Place(0, ABSENT), new HashSet<>());
    }

    private boolean explains(Place place, Set<Place> tried) {
        long firstEnd = OPEN;
        for (int i = 0; i < calls.size(); i++) {
            firstEnd = (place.done() >>> i & 1) == 0
                    ? Math.min(firstEnd, calls.get(i).end())
                    : firstEnd;
        }
        if (firstEnd == OPEN) {
            return true;
        }
        if (!tried.add(place)) {
            return false;
        }
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            if ((place.done() >>> i & 1) == 0 && call.start() < firstEnd) {
                Effect effect = apply(call.command(), place.value());
                if ((call.reply() == null || call.reply().equals(effect.reply()))
                        && explains(new Place(place.done() | 1L << i, effect.value()), tried)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Effect apply(String command, long value) {
        if (command.contains("; ")) {
            String[] both = command.split("; ");
            Effect first = apply(both[0], value);
            Effect second = apply(both[1], first.value());
            return new Effect(
                    second.value(), List.of(first.reply(), second.reply()).toString());
        }
        String[] words = command.split(" ");
        long number = words.length > 2 ? Long.parseLong(words[2]) : 0;
        String shown = value == ABSENT ? "nil" : "$" + value;
        return switch (words[0]) {
            case "GET" -> new Effect(value, shown);
            case "SET" -> new Effect(number, "+OK");
            case "SETNX" -> value == ABSENT ? new Effect(number, ":1") : new Effect(value, ":0");
            case "DEL" -> new Effect(ABSENT, value == ABSENT ? ":0" : ":1");
            case "GETDEL" -> new Effect(ABSENT, shown);
            case "INCRBY" -> new Effect(Math.max(0, value) + number, ":" + (Math.max(0, value) + number));
            default -> throw new IllegalArgumentException(command);
        };
    }

    @Override
    public String toString() {
        return calls.stream().map(Call::toString).collect(Collectors.joining("\n"));
    }
}
