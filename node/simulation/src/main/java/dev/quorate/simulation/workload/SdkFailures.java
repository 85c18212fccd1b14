package dev.quorate.simulation.workload;

import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure.Kind;
import dev.quorate.core.operation.Result;
import dev.quorate.sdk.attempts.Failure;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stands for the wire: it translates between the failures of core and those of the SDK. */
final class SdkFailures {
    static final Result<ClientAnswer> OVERLOADED = failed(Kind.OVERLOADED, new TreeMap<>());

    private SdkFailures() {}

    static boolean isSuccess(ClientChannel.Reply reply) {
        return reply instanceof ClientChannel.Reply.Answered answered && answered.result() instanceof Result.Answered;
    }

    /** Null for a success. */
    static @Nullable Failure of(ClientChannel.Reply reply, Failure.Target process) {
        if (reply instanceof ClientChannel.Reply.Answered answered) {
            return answered.result()
                    .match(
                            answer -> null,
                            failure -> new Failure(
                                    Failure.Kind.ANSWERED,
                                    process,
                                    failure.kind().name(),
                                    failure.toString(),
                                    failure.details(),
                                    0,
                                    null));
        }
        Failure.Kind kind =
                reply instanceof ClientChannel.Reply.NotSent ? Failure.Kind.NOT_CONNECTED : Failure.Kind.LOST;
        return Failure.local(kind, process.node(), process.address(), process.boot(), kind.name(), null);
    }

    /** The result of a call that has certainly written nothing. */
    static Result<ClientAnswer> refusal(@Nullable Failure decisive) {
        boolean told = decisive != null
                && decisive.kind() == Failure.Kind.ANSWERED
                && Kind.valueOf(decisive.reason()).nothingWritten();
        return decisive != null && told
                ? failed(Kind.valueOf(decisive.reason()), decisive.details())
                : failed(Kind.NOT_ENOUGH_REPLICAS_ALIVE, new TreeMap<>());
    }

    private static Result<ClientAnswer> failed(Kind kind, Map<String, String> details) {
        return Result.failed(new dev.quorate.core.operation.Failure(kind, new TreeMap<>(details)));
    }
}
