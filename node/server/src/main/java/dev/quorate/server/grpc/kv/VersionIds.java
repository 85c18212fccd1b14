package dev.quorate.server.grpc.kv;

import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The text of dots, as bytes. Each answer has one, and most are of a few actors, whose part of the text is cached. Any thread may use it. */
final class VersionIds {
    private static final class ActorText {
        private final Actor actor;
        private final byte[] bytes;

        ActorText(Actor actor) {
            this.actor = actor;
            this.bytes = (actor + ".").getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** Entries never change, so threads may overwrite each other's. Two actors that share a place make their text for each answer. */
    private static final @Nullable ActorText[] RECENT = new ActorText[4096];

    private VersionIds() {}

    /** Writes the same as {@link Dot#toString}. */
    static void write(FieldWriter out, int field, Dot dot) {
        out.numberedString(field, prefix(dot.actor()), dot.sequence());
    }

    private static byte[] prefix(Actor actor) {
        int place = (Long.hashCode(actor.boot()) + actor.node()) & (RECENT.length - 1);
        ActorText known = RECENT[place];
        if (known == null || known.actor.compareTo(actor) != 0) {
            known = new ActorText(actor);
            RECENT[place] = known;
        }
        return known.bytes;
    }
}
