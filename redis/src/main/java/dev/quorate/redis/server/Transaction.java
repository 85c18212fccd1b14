package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.RequestDecoder;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands between MULTI and EXEC. Together they have the limits of one command, or of a bulk call. */
final class Transaction {
    record Queued(Command command, List<Bytes> request) {}

    private final SizeLimit limit;
    private final ArrayList<Queued> queued = new ArrayList<>();
    private long wireBytes;
    private int arguments;
    private boolean aborted;
    private @Nullable Refusal cause;

    Transaction(SizeLimit limit) {
        this.limit = limit;
    }

    void add(Command command, RequestDecoder.Request request) {
        if (aborted) {
            return;
        }
        wireBytes += request.wireBytes();
        arguments += request.arguments().size();
        String excess = limit.excess(wireBytes, arguments);
        if (excess != null) {
            throw Refusal.limit("the size of a transaction", "the transaction " + excess);
        }
        queued.add(new Queued(command, request.arguments()));
    }

    /** After a command that could not be queued, EXEC runs nothing. */
    void abort() {
        aborted = true;
        queued.clear();
        queued.trimToSize();
    }

    /** For a cause of which the client has not heard, so that EXEC must name it. */
    void abort(Refusal untold) {
        abort();
        cause = untold;
    }

    @Nullable
    Refusal cause() {
        return cause;
    }

    boolean isAborted() {
        return aborted;
    }

    List<Queued> queued() {
        return queued;
    }
}
