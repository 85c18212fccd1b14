package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.FIXED64;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A {@link PeerOperation} on the wire. The frequent kinds have their own {@link PeerFields}, and the others go through {@link PeerCodec}. */
final class WireOperation extends WireMessage {
    /** In place of a loop of the peer: the one at which the stream ends. */
    static final int LOOP_OF_STREAM = -1;

    private static final long MAX_MICROS = 0xffff_ffffL;

    private long id;
    private int timeoutMicros;
    private int loop = LOOP_OF_STREAM;
    private @Nullable PeerFields<PeerRequest> frequent;

    /** Has the request if it is of another kind. */
    private PeerOperation other = PeerOperation.getDefaultInstance();

    WireOperation(long id, PeerRequest request, Duration timeout) {
        this(id, LOOP_OF_STREAM, request, timeout);
    }

    WireOperation(long id, int loop, PeerRequest request, Duration timeout) {
        this.id = id;
        this.loop = loop;
        this.timeoutMicros = (int) Math.max(1, Math.min(MAX_MICROS, timeout.toNanos() / 1000));
        if (request instanceof PeerRequest.Read read) {
            frequent = new ReadFields(read);
        } else if (request instanceof PeerRequest.Replicate replicate) {
            frequent = new ReplicateFields(replicate);
        } else if (request instanceof PeerRequest.Offer offer) {
            frequent = new ReplicateFields(offer);
        } else if (request instanceof PeerRequest.Vote vote) {
            frequent = new VoteFields(vote);
        } else if (request instanceof PeerRequest.StoreEntry entry) {
            frequent = new StoreEntryFields(entry);
        } else {
            other = PeerCodec.operation(request);
        }
    }

    WireOperation(FieldReader in) throws IOException {
        super(in.remainingBytes());
        PeerOperation.Builder rest = null;
        while (in.next()) {
            switch (in.field()) {
                case PeerOperation.ID_FIELD_NUMBER | FIXED64 -> id = in.fixed64();
                case PeerOperation.TIMEOUT_MICROS_FIELD_NUMBER | VARINT -> timeoutMicros = in.int32();
                case PeerOperation.LOOP_FIELD_NUMBER | VARINT -> loop = PeerStream.withinLoops(in.int32());
                case PeerOperation.READ_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof ReadFields same ? same : new ReadFields());
                case PeerOperation.REPLICATE_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof ReplicateFields same ? same : new ReplicateFields());
                case PeerOperation.VOTE_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof VoteFields same ? same : new VoteFields());
                case PeerOperation.STORE_ENTRY_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof StoreEntryFields same ? same : new StoreEntryFields());
                default -> {
                    rest = rest == null ? PeerOperation.newBuilder() : rest;
                    in.passTo(rest);
                    if (rest.getOpCase() != PeerOperation.OpCase.OP_NOT_SET) {
                        frequent = null;
                    }
                }
            }
            // Of the members of a oneof, the last one counts.
            if (frequent != null) {
                rest = null;
            }
        }
        if (rest != null) {
            other = rest.build();
        }
    }

    @Override
    protected void writeFields(FieldWriter out) {
        out.fixed64(PeerOperation.ID_FIELD_NUMBER, id);
        out.uint32(PeerOperation.TIMEOUT_MICROS_FIELD_NUMBER, timeoutMicros);
        // In the order of the numbers, as the generated class writes them.
        boolean loopFirst = other.getOpCase().getNumber() > PeerOperation.LOOP_FIELD_NUMBER;
        if (loopFirst) {
            writeLoop(out);
        }
        if (frequent == null) {
            out.fieldsOf(other);
        } else {
            out.message(frequent.field(), frequent, (inner, fields) -> fields.writeTo(inner));
        }
        if (!loopFirst) {
            writeLoop(out);
        }
    }

    private void writeLoop(FieldWriter out) {
        if (loop != LOOP_OF_STREAM) {
            out.optionalUint32(PeerOperation.LOOP_FIELD_NUMBER, loop);
        }
    }

    long id() {
        return id;
    }

    /** The loop of the receiver that shall take it, or {@link #LOOP_OF_STREAM}. */
    int loop() {
        return loop;
    }

    Duration timeout() {
        return Duration.ofNanos(Integer.toUnsignedLong(timeoutMicros) * 1000);
    }

    /** Throws as the decoders of {@link PeerCodec} do. */
    PeerRequest request() {
        return frequent == null ? PeerCodec.request(other) : frequent.decoded();
    }
}
