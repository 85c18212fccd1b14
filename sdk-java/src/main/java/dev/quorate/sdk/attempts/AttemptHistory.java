package dev.quorate.sdk.attempts;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where one call has been, and what it has learned there. Only {@link Attempts} changes it. It allocates nothing until a second attempt.
 *
 * @param <N> a node
 */
public final class AttemptHistory<N extends Target> {
    /** The node of the newest attempt that is no hedge. */
    private @Nullable N last;

    private List<N> others = List.of();
    private List<N> avoided = List.of();
    private int possiblyApplied;
    private long doubtSinceNanos;
    private @Nullable Failure mostTelling;
    private @Nullable Failure uncertain;
    private @Nullable N coordinator;

    /** Open attempts and hedges count too. */
    public int attempts() {
        return others.size() + (last == null ? 0 : 1);
    }

    public int attemptsAt(N node) {
        int count = node == last ? 1 : 0;
        for (int i = 0; i < others.size(); i++) {
            count += others.get(i) == node ? 1 : 0;
        }
        return count;
    }

    /** Whether the call does not use the node for now, because it could not be reached or has lost an attempt. */
    public boolean avoids(N node) {
        return avoided.contains(node);
    }

    public boolean isEmpty() {
        return last == null && avoided.isEmpty();
    }

    /** Whether an attempt has ended that may have been applied. */
    public boolean isUncertain() {
        return uncertain != null;
    }

    /** The first failure after which a write may have been applied, or else the one that tells most. */
    public @Nullable Failure decisiveFailure() {
        return uncertain != null ? uncertain : mostTelling;
    }

    void began(N node) {
        if (last != null) {
            others = with(others, last);
        }
        last = node;
    }

    /** No node has seen the newest attempt, so it is still the same one at this node. */
    void moved(N node) {
        last = node;
    }

    void hedged(N node) {
        others = with(others, node);
    }

    void avoid(N node) {
        avoided = with(avoided, node);
    }

    void stopAvoiding(N node) {
        avoided = new ArrayList<>(avoided);
        avoided.removeIf(each -> each == node);
    }

    void avoidNone() {
        avoided = List.of();
    }

    private List<N> with(List<N> nodes, N node) {
        List<N> more = nodes.isEmpty() ? new ArrayList<>(3) : nodes;
        more.add(node);
        return more;
    }

    /** What a node said matters more than that another could not be reached. */
    void remember(Failure failure) {
        if (mostTelling == null || weight(failure) >= weight(mostTelling)) {
            mostTelling = failure;
        }
    }

    private static int weight(Failure failure) {
        return switch (failure.kind()) {
            case NOT_CONNECTED -> RetryPolicy.isDenial(failure) ? 2 : 0;
            case WRONG_CLUSTER -> 1;
            case LOST, SILENT, ANSWERED -> 2;
        };
    }

    void forgetRefusals() {
        mostTelling = null;
    }

    /** @param owner the node that has coordinated the attempt; null if that is unknown */
    void doubt(Attempt<N> attempt, Failure failure, @Nullable N owner) {
        long sentAtNanos = attempt.sent ? attempt.sentAtNanos : attempt.startNanos;
        if (possiblyApplied == 0 || sentAtNanos - doubtSinceNanos < 0) {
            doubtSinceNanos = sentAtNanos;
        }
        possiblyApplied++;
        if (uncertain == null) {
            uncertain = failure;
            coordinator = owner;
        }
    }

    void dispelDoubt() {
        uncertain = null;
    }

    int possiblyApplied() {
        return possiblyApplied;
    }

    /** Since the earliest of the attempts that {@link #possiblyApplied} counts was sent; 0 if there is none. */
    long doubtNanos(long nowNanos) {
        return possiblyApplied == 0 ? 0 : nowNanos - doubtSinceNanos;
    }

    /** Of the first attempt that may have been applied. */
    @Nullable
    N coordinator() {
        return coordinator;
    }
}
