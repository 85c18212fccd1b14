package dev.quorate.integration.load;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The failures that a busy machine may cause in a healthy cluster: overload and timeouts. A broken failover causes the same, so a {@link Budget} bounds their number. */
public final class Starvation {
    /** The last two are timeouts between nodes: replicas answered too late, or have been silent for too long to be asked. */
    private static final Set<Reason> REASONS =
            EnumSet.of(Reason.OVERLOADED, Reason.DEADLINE, Reason.QUORUM_NOT_MET, Reason.NOT_ENOUGH_REPLICAS_ALIVE);

    /** The same in the words of nodes, SDKs and gRPC, for where no reason is at hand. */
    private static final Pattern MESSAGES =
            Pattern.compile("Overloaded|Quorum not met|Not enough replicas alive|The deadline passed"
                    + "|no result within|no answer (after|within)|(?i:deadline.?exceeded)");

    private static final Set<Reason> OF_A_RESTART =
            EnumSet.of(Reason.NODE_DRAINING, Reason.NODE_STARTING, Reason.CONNECT_FAILED, Reason.CONNECTION_LOST);

    private static final int AMPLE_RETRIES = 1_000_000;

    /** A linearizable write that goes to a second node may end with an unknown outcome. */
    private static final Duration LONG_ATTEMPT = QuorateClient.LONGEST_TIMEOUT.dividedBy(2);

    private Starvation() {}

    /** Its clients repeat such failures until the longest deadline, and do not give up an attempt at a node that is merely slow. */
    public static QuorateClient.Builder patientClient() {
        return QuorateClient.builder()
                .maxAttempts(Integer.MAX_VALUE)
                .requestTimeout(QuorateClient.LONGEST_TIMEOUT)
                .attemptTimeout(LONG_ATTEMPT)
                .retryReserve(AMPLE_RETRIES);
    }

    /** @param reason as in docs/reference/errors.md */
    public static boolean explainsReason(String reason) {
        return REASONS.stream().anyMatch(known -> known.name().equals(reason));
    }

    /** @param output of a program that has failed */
    public static boolean explainsOutput(String output) {
        return MESSAGES.matcher(output).find();
    }

    /** @param failure of the SDK, or of a plain gRPC stub */
    public static boolean explains(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return explains(failure.getCause());
        }
        if (failure instanceof StatusException checked) {
            return explains(checked.getStatus().asRuntimeException(checked.getTrailers()));
        }
        if (failure instanceof StatusRuntimeException status) {
            return status.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED || explainsReason(reasonOf(status));
        }
        return failure instanceof QuorateException refused
                && (REASONS.contains(refused.reason())
                        || isIncompleteDelete(refused)
                        || followsATimeout(refused)
                        || wentOnToARestartingNode(refused));
    }

    /** A call that a starved node has failed goes on to the next one, and ends with the reason of that node if it stops or starts. */
    private static boolean wentOnToARestartingNode(QuorateException failure) {
        List<QuorateException.Attempt> attempts = failure.attempts();
        return OF_A_RESTART.contains(failure.reason())
                && attempts.stream()
                        .filter(attempt -> !attempt.address()
                                .equals(attempts.get(attempts.size() - 1).address()))
                        .map(QuorateException.Attempt::cause)
                        .anyMatch(cause -> explainsOutput(cause) || cause.startsWith("no connection after"));
    }

    /** The owners of a linearizable key or a counter may be unable to tell the repetition of a write what became of an attempt that timed out. */
    private static boolean followsATimeout(QuorateException failure) {
        List<QuorateException.Attempt> open = failure.attempts().stream()
                .limit(Math.max(0, failure.attempts().size() - 1))
                .filter(QuorateException.Attempt::possiblyApplied)
                .toList();
        return failure.reason() == Reason.OUTCOME_UNKNOWN
                && !open.isEmpty()
                && open.stream().allMatch(attempt -> explainsOutput(attempt.cause()));
    }

    /** For a write that is not safe to repeat. Empty if it has failed in this way, and so may have been applied. Any other failure is thrown. */
    public static <T> Optional<T> answerOf(CompletableFuture<T> write) {
        try {
            return Optional.of(write.join());
        } catch (CompletionException failure) {
            if (!explains(failure)) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    /** Below level 12, a plain delete reports these failures in another way if they hit its read or its second write. */
    private static boolean isIncompleteDelete(QuorateException failure) {
        return failure.reason() == Reason.OUTCOME_UNKNOWN
                && failure.details().getOrDefault("cause", "").contains("may still hold a value");
    }

    /** Empty if the failure has not come from a node. */
    public static String reasonOf(StatusRuntimeException failure) {
        try {
            for (Any detail : StatusProto.fromStatusAndTrailers(failure.getStatus(), failure.getTrailers())
                    .getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    return detail.unpack(ErrorInfo.class).getReason();
                }
            }
            return "";
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** Makes a call again if it fails in this way, as often as {@link Repetitions} allows. Any other failure is thrown. The call must be safe to repeat. */
    public static <T> T outlast(Callable<T> call) {
        return Repetitions.despite("a call", call, Starvation::explains);
    }

    /**
     * Makes a call for each item, {@link Trial#IN_FLIGHT} at a time, and again for those that fail in this way. A slow disk may refuse writes for longer
     * than a call may take.
     */
    public static <T> void outlastEach(List<T> items, Function<T, CompletableFuture<?>> call) {
        for (int first = 0; first < items.size(); first += Trial.IN_FLIGHT) {
            List<T> batch = items.subList(first, Math.min(items.size(), first + Trial.IN_FLIGHT));
            List<CompletableFuture<?>> attempts = new ArrayList<>();
            batch.forEach(item -> attempts.add(call.apply(item)));
            for (int index = 0; index < batch.size(); index++) {
                T item = batch.get(index);
                try {
                    attempts.get(index).join();
                } catch (CompletionException failure) {
                    if (!explains(failure)) {
                        throw failure;
                    }
                    outlast(() -> call.apply(item).thenApply(answer -> true).join());
                }
            }
        }
    }

    /** The same for the numbers from 0 on. */
    public static void outlastEach(int count, Function<Integer, CompletableFuture<?>> call) {
        outlastEach(IntStream.range(0, count).boxed().toList(), call);
    }
}
