package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.sdk.attempts.AttemptWindows;
import dev.quorate.sdk.attempts.CallAge;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The attempts of one write of a latest value or a set. Once the last has succeeded, none of them can undo a later write (rules.md T5, N9). */
final class WriteAttempts {
    private static final String NEEDED_MILLIS = "needed_millis";

    /** As long as the longest window. One that ends later lies above a time from a wrong clock. */
    private static final long LONGEST_WAIT_MILLIS = 12_000;

    /** Owners that cannot tell what became of a write so often have restarted or forgotten it, and will never know. */
    private static final int MAX_UNSETTLED_REPETITIONS = 3;

    private final AttemptWindows windows = new AttemptWindows();
    private final boolean named;

    private ByteString requestId = ByteString.EMPTY;
    /** Null before the first attempt, and once the write is given up. */
    private @Nullable Write last;

    private int number;
    private int unsettledRepetitions;
    private long firstSentNanos;
    private long sentNanos;

    private WriteAttempts(boolean named) {
        this.named = named;
    }

    /** For a latest value without {@code Feature.OFFERS}. Its attempts may differ in their content: windows suffice, and an id would take room in the nodes' memory. */
    static WriteAttempts withoutRequestId() {
        return new WriteAttempts(false);
    }

    /** While an attempt is in doubt, the next must have the same content. */
    static WriteAttempts withRequestId() {
        return new WriteAttempts(true);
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
        sentNanos = System.nanoTime();
        if (writeInDoubt() == null) {
            requestId = named ? ByteString.copyFromUtf8(UUID.randomUUID().toString()) : ByteString.EMPTY;
            number = 0;
            unsettledRepetitions = 0;
            firstSentNanos = sentNanos;
        } else {
            options.setCallAgeMillis(CallAge.millisOf(sentNanos - firstSentNanos));
        }
        last = write;
        options.setRequestId(requestId).setAttempt(++number);
        AttemptWindows.Window window = windows.next(nodeMillis, backlogMillis);
        options.getWindowBuilder().setAfterMillis(window.afterMillis()).setUntilMillis(window.untilMillis());
        return attempt.build();
    }

    /** Returns whether the last attempt has only missed its window, and is to be repeated at once. */
    boolean failed(Status error, boolean possiblyApplied) {
        boolean missed = windows.failed(
                possiblyApplied,
                Map.of(NEEDED_MILLIS, NodeError.detail(error, NEEDED_MILLIS)),
                System.nanoTime() - sentNanos);
        unsettledRepetitions += number > 1 && possiblyApplied && !missed ? 1 : 0;
        return missed;
    }

    /** The write that has to be repeated; null if none is in doubt, or it is given up. */
    @Nullable
    Write writeInDoubt() {
        return isInDoubt() ? last : null;
    }

    /** Ends the repetitions if the owners cannot settle them. The next attempt is then a new write, whose window still follows the earlier ones. */
    void giveUpIfUnsettled() {
        if (unsettledRepetitions >= MAX_UNSETTLED_REPETITIONS) {
            last = null;
        }
    }

    boolean isGivenUp() {
        return isInDoubt() && last == null;
    }

    /** Whether an attempt may have been applied, or still may be. */
    boolean isInDoubt() {
        return windows.isInDoubt();
    }
}
