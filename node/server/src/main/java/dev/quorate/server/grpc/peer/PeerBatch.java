package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the messages of a stream between nodes have in both directions. The sender sets the fields before it sends the message. */
abstract class PeerBatch extends WireMessage {
    final List<WireAnswer> answers = new ArrayList<>();

    /** The share of its keys that the sender asks for, unsigned. A full one is not sent. */
    int share = OwnerOrder.FULL_SHARE;

    /** The sender's confirmed time, or 0. */
    long clusterMillis;

    /** Only in the first message. */
    @Nullable
    PeerGreeting greeting;

    /** One builder takes all occurrences, since a copy for each would make the time grow with the square of their number. */
    static PeerGreeting.Builder mergeGreeting(FieldReader in, PeerGreeting.@Nullable Builder earlier)
            throws IOException {
        PeerGreeting.Builder merged = earlier == null ? PeerGreeting.newBuilder() : earlier;
        in.mergeIntoGenerated(merged);
        return merged;
    }

    final void writeAnswers(FieldWriter out, int field) {
        for (WireAnswer answer : answers) {
            out.message(field, answer);
        }
    }

    final void writeShare(FieldWriter out, int field) {
        if (share < OwnerOrder.FULL_SHARE) {
            out.optionalUint32(field, share);
        }
    }
}
