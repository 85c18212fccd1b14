package dev.quorate.simulation.world;

import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records which members each running node holds to be DOWN, and counts the verdicts that were wrong. */
public final class DownVerdicts {
    /** The accusations against a dead node may still arrive somewhere before the news of its start. */
    private static final Duration NEWS_OF_A_START = Duration.ofSeconds(15);

    private record Observer(long startedNanos, SortedSet<Integer> down) {}

    private final SimWorld world;
    private final SortedMap<Integer, Observer> running = new TreeMap<>();
    private final SortedSet<Integer> everEnded = new TreeSet<>();
    private long wrong;

    DownVerdicts(SimWorld world) {
        this.world = world;
    }

    MembershipListener started(SimProcess process) {
        Observer observer = new Observer(world.now(), new TreeSet<>());
        running.put(process.machine(), observer);
        return new MembershipListener() {
            @Override
            public void judged(NodeId member, Verdict before, Verdict now, List<NodeId> accusers) {
                if (now == Verdict.DOWN) {
                    observer.down().add(member.number());
                    wrong += shouldBeKnownAlive(member.number()) ? 1 : 0;
                } else {
                    observer.down().remove(member.number());
                }
            }
        };
    }

    void ended(SimProcess process) {
        running.remove(process.machine());
        everEnded.add(process.machine());
    }

    private boolean shouldBeKnownAlive(int machine) {
        Observer accused = running.get(machine);
        return accused != null
                && (!everEnded.contains(machine) || world.now() - accused.startedNanos() > NEWS_OF_A_START.toNanos());
    }

    /** How often a node has declared a living one DOWN. */
    public long wrong() {
        return wrong;
    }

    /** Whether every running node holds exactly these machines to be DOWN. */
    public boolean allAgreeOn(Collection<Integer> down) {
        SortedSet<Integer> expected = new TreeSet<>(down);
        return running.values().stream().allMatch(observer -> observer.down().equals(expected));
    }
}
