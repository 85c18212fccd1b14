package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.sdk.attempts.AttemptWindows;
import java.util.Map;
import java.util.UUID;

/** The attempts of one write of a latest value or a set. Once the last has succeeded, none of them can undo a later write (rules.md T5, N9). */
final class WriteAttempts {
    private static final String NEEDED_MILLIS = "needed_millis";

    /** As long as the longest window. One that ends later lies above a time from a wrong clock. */
    private static final long LONGEST_WAIT_MILLIS = 12_000;

    private final AttemptWindows windows = new AttemptWindows();
    /** Empty for a latest value: its windows suffice, and an id would take room in the nodes' memory. */
    private final ByteString requestId;

    private int number;
    private long sentNanos;

    private WriteAttempts(ByteString requestId) {
        this.requestId = requestId;
    }

    /** Its attempts may differ in their content. */
    static WriteAttempts ofLatestValue() {
        return new WriteAttempts(ByteString.EMPTY);
    }

    /** All its attempts must have the same content. */
    static WriteAttempts ofSet() {
        return new WriteAttempts(ByteString.copyFromUtf8(UUID.randomUUID().toString()));
    }

    /** A batch has long windows. An earlier repetition would get a time from the future, which the replicas follow. */
    long millisBeforeNext(long nodeMillis) {
        return Math.min(LONGEST_WAIT_MILLIS, windows.excessMillis(nodeMillis));
    }

    /** Returns the write as the next attempt. */
    Write next(Write write, long nodeMillis, long backlogMillis) {
        Write.Builder attempt = write.toBuilder();
        WriteOptions.Builder options = switch (write.getOpCase()) {
            case PUT -> attempt.getPutBuilder().getOptionsBuilder();
            case DELETE -> attempt.getDeleteBuilder().getOptionsBuilder();
            case UPDATE_SET -> attempt.getUpdateSetBuilder().getOptionsBuilder();
            case INCREMENT, OP_NOT_SET -> throw new IllegalArgumentException(write.getOpCase() + " takes no window");
        };
        options.setRequestId(requestId).setAttempt(++number);
        AttemptWindows.Window window = windows.next(nodeMillis, backlogMillis);
        options.getWindowBuilder().setAfterMillis(window.afterMillis()).setUntilMillis(window.untilMillis());
        sentNanos = System.nanoTime();
        return attempt.build();
    }

    /** Returns whether the last attempt has only missed its window, and is to be repeated at once. */
    boolean failed(Status error, boolean possiblyApplied) {
        return windows.failed(
                possiblyApplied,
                Map.of(NEEDED_MILLIS, NodeError.detail(error, NEEDED_MILLIS)),
                System.nanoTime() - sentNanos);
    }

    /** Whether an attempt may have been applied, or still may be. */
    boolean isInDoubt() {
        return windows.isInDoubt();
    }
}
