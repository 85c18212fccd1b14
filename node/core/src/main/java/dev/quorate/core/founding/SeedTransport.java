package dev.quorate.core.founding;

import dev.quorate.core.model.Bytes;
import java.util.function.Consumer;

/** The way from a founder to the seeds, which it knows by their addresses. Each request gets exactly one reply, on the event loop. */
public interface SeedTransport {
    void promise(String seed, FoundingBallot ballot, Consumer<SeedReply> reply);

    void accept(String seed, FoundingBallot ballot, Bytes charter, Consumer<SeedReply> reply);

    /** All seeds have accepted the charter: the seed begins to serve. */
    void enact(String seed, Bytes charter, Consumer<SeedReply> reply);
}
