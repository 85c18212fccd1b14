package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.List;

/** What no message holds. */
final class LargeObject {
    private LargeObject() {}

    static VersionedObject of(int bytes) {
        Dot dot = new Dot(new Actor(1, 1, 1), 1);
        return VersionedObject.of(
                CausalContext.EMPTY.withInterval(dot.actor(), 1, 1, 0),
                List.of(new Sibling(dot, 1, Sibling.Content.VALUE, Bytes.owning(new byte[bytes]))));
    }
}
