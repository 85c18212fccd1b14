package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The commands on sorted sets. Each change writes the whole set. A removal that removes nothing is no change, because rate limiters send one with every call,
 * also with those that they reject.
 */
final class SortedSetCommands {
    private static final List<String> OPTIONS_OF_ADD = List.of("nx", "xx", "gt", "lt", "ch", "incr");
    private static final List<String> OPTIONS_OF_RANGE = List.of("byscore", "bylex", "rev", "limit");

    private SortedSetCommands() {}

    static Plan add(List<Bytes> request) {
        refuseOptions(request, request.subList(2, 3), OPTIONS_OF_ADD);
        return Plan.onKey(request.get(1), key -> {
            if (request.size() % 2 == 1) {
                throw CommandError.syntax();
            }
            List<ScoredMember> members = new ArrayList<>();
            for (int i = 2; i < request.size(); i += 2) {
                members.add(new ScoredMember(Scores.of(request.get(i)), request.get(i + 1)));
            }
            int before = key.sortedSet().size();
            key.change(KeyState::sortedSet, set -> members.forEach(set::put));
            return Reply.of(key.sortedSet().size() - before);
        });
    }

    static Reply remove(List<Bytes> request, KeyState key) {
        int before = key.sortedSet().size();
        for (Bytes name : request.subList(2, request.size())) {
            if (key.sortedSet().named(name) != null) {
                key.change(KeyState::sortedSet, set -> set.remove(name));
            }
        }
        return Reply.of(before - key.sortedSet().size());
    }

    static Reply score(List<Bytes> request, KeyState key) {
        ScoredMember member = key.sortedSet().named(request.get(2));
        return member == null ? Reply.NIL : Reply.real(member.score());
    }

    static Reply count(List<Bytes> request, KeyState key) {
        return Reply.of(byScore(request, key).count());
    }

    static Plan range(List<Bytes> request, boolean reversed) {
        List<Bytes> options = request.subList(4, request.size());
        refuseOptions(request, options, OPTIONS_OF_RANGE);
        return Plan.onKey(request.get(1), key -> {
            if (!options.stream().allMatch(option -> option.asWord().equals("withscores"))) {
                throw CommandError.syntax();
            }
            Ranks ranks = byRank(request, key);
            SortedSetContent set = key.sortedSet();
            List<Reply> elements = new ArrayList<>();
            for (int rank = ranks.first(); rank < ranks.endExclusive(); rank++) {
                ScoredMember member = set.at(reversed ? set.size() - 1 - rank : rank);
                elements.add(Reply.of(member.name()));
                if (!options.isEmpty()) {
                    elements.add(Reply.real(member.score()));
                }
            }
            return options.isEmpty() ? new Reply.Array(elements) : new Reply.Scored(elements);
        });
    }

    static Reply removeByScore(List<Bytes> request, KeyState key) {
        return removeRanks(byScore(request, key), key);
    }

    static Reply removeByRank(List<Bytes> request, KeyState key) {
        return removeRanks(byRank(request, key), key);
    }

    private static Reply removeRanks(Ranks ranks, KeyState key) {
        if (ranks.count() > 0) {
            key.change(KeyState::sortedSet, set -> set.remove(ranks));
        }
        return Reply.of(ranks.count());
    }

    /** Redis checks the bounds before the key's type. */
    private static Ranks byScore(List<Bytes> request, KeyState key) {
        Scores.Range range = new Scores.Range(request.get(2), request.get(3));
        return key.sortedSet().within(range);
    }

    private static Ranks byRank(List<Bytes> request, KeyState key) {
        long start = CommandError.number(request.get(2));
        long stop = CommandError.number(request.get(3));
        return Ranks.of(start, stop, key.sortedSet().size());
    }

    /** It runs when the command is planned, so that a transaction on several keys writes none of them. */
    private static void refuseOptions(List<Bytes> request, List<Bytes> options, List<String> unserved) {
        for (Bytes option : options) {
            if (unserved.contains(option.asWord())) {
                String what = request.get(0).asWord().toUpperCase(Locale.ROOT) + " with "
                        + option.asWord().toUpperCase(Locale.ROOT);
                throw new Refusal(
                        Refusal.Kind.UNSUPPORTED,
                        what,
                        "the Quorate gateway does not serve " + what + "; nothing was written");
            }
        }
    }
}
