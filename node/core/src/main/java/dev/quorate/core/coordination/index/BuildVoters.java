package dev.quorate.core.coordination.index;

import dev.quorate.core.ring.Index;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the builder of indexes needs of the voters. Called on the first event loop. */
public interface BuildVoters {
    /** Whether this node is the leading voter, as far as it knows. */
    boolean leads();

    /**
     * Changes the ring.
     *
     * @param built the index with the progress of its build, which may make it ready
     * @param done receives why the change was refused; null if it was made, or may have been
     */
    void noteProgress(Index built, Consumer<@Nullable String> done);
}
