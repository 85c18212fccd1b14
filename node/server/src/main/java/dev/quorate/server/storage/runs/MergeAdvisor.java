package dev.quorate.server.storage.runs;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds merges to those of the policy, or holds some back. The {@link Merger} calls it on any thread and under its lock, so it must be quick. */
public interface MergeAdvisor {
    /** Asked for ranges that have runs and no merge that is due. A proposal may not start, and is then asked for again. */
    default @Nullable Merge propose(RunRange range, MergePolicy policy) {
        return null;
    }

    /** What to do in place of a merge that is wanted; null for nothing. */
    default @Nullable Merge amend(Merge merge) {
        return merge;
    }

    /** A merge starts only if all advisors allow it. */
    default boolean allows(Merge merge, List<Merge> running) {
        return true;
    }

    default void merged(Merge merge) {}

    /** Returns whether the node can go on. The range is then tried again later. */
    default boolean failed(Merge merge, Exception failure) {
        return false;
    }
}
