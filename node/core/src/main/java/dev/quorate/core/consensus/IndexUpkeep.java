package dev.quorate.core.consensus;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the indexes of a bucket need of the batches that change its keys. Called on the event loop. */
public interface IndexUpkeep {
    /** Why the key must not get this value; null if it may. */
    @Nullable
    Failure objectionToValue(Key key, Sibling.Content kind, Bytes value);

    /** Why the request cannot correct its index for that state; null if it can. */
    @Nullable
    Failure objectionToReindex(RegisterOperation.CorrectIndex request, RegisterState state);

    BatchEntries forBatch(Key key);

    /** The entries of all attempts of one batch. */
    interface BatchEntries {
        /**
         * Notes an attempt that makes {@code next} of {@code latest}.
         *
         * @param reindexes the requests of that kind which the attempt answers
         * @return the entries that a majority of their owners must have before the accept
         */
        List<Key> missing(RegisterState latest, RegisterState next, List<RegisterOperation.CorrectIndex> reindexes);

        /** @param done receives null when all are stored, and otherwise the failure for the requests that need them */
        void store(List<Key> entries, long ballot, long asOf, Consumer<@Nullable Failure> done);

        /** The state of the last attempt is chosen. Deletes the entries that it lacks, without waiting. */
        void chosen(long ballot, long asOf);
    }
}
