package dev.quorate.core.founding;

import dev.quorate.core.model.Bytes;
import java.util.SortedMap;

/** How an attempt to found a cluster ended. */
public sealed interface FoundingOutcome {
    /** The charter is in force; an earlier attempt may have drawn it. */
    record Enacted(Bytes charter) implements FoundingOutcome {}

    /** That seed is a member of a cluster, which another attempt or founding files have made. */
    record Exists(String seed, String clusterId) implements FoundingOutcome {}

    /** Seeds did not agree. The next attempt completes a charter that some of them have accepted. */
    record SeedsFailed(SortedMap<String, String> problems) implements FoundingOutcome {}

    /** No charter can be drawn for the nodes that wait. */
    record NotFounded(String because) implements FoundingOutcome {}
}
