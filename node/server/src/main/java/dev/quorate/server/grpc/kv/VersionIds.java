package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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

    /** Entries never change, so threads may overwrite each other's. */
    private static final @Nullable ActorText[] RECENT = new ActorText[64];

    private VersionIds() {}

    /** The same as {@link Dot#toString}. */
    static ByteString of(Dot dot) {
        byte[] prefix = prefix(dot.actor());
        int digits = 0;
        for (long rest = dot.sequence(); rest > 0; rest /= 10) {
            digits++;
        }
        byte[] text = Arrays.copyOf(prefix, prefix.length + digits);
        int at = text.length;
        for (long rest = dot.sequence(); rest > 0; rest /= 10) {
            text[--at] = (byte) ('0' + rest % 10);
        }
        return UnsafeByteOperations.unsafeWrap(text);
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
