package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.StoreProblem;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** What a node reports about its snapshot store, as the failure of a command. */
public final class StoreProblems {
    private StoreProblems() {}

    public static CommandFailure failure(StoreProblem problem) {
        ExitCode code = switch (problem.getKind()) {
            case KIND_UNAVAILABLE -> ExitCode.UNAVAILABLE;
            case KIND_MISSING -> ExitCode.NOT_FOUND;
            case KIND_REFUSED -> ExitCode.PRECONDITION;
            case KIND_DAMAGED, KIND_UNSPECIFIED, UNRECOGNIZED -> ExitCode.FAILURE;
        };
        return new CommandFailure(code, problem.getCause(), problem.getNextStep());
    }

    /** The same call, which says so if the node's release has no store. */
    public static <T> ClusterConnection.Call<T> ofThisRelease(ClusterConnection.Call<T> call) {
        return stubs -> {
            try {
                return call.on(stubs);
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                    throw formerRelease(failed);
                }
                throw failed;
            }
        };
    }

    static CommandFailure formerRelease(Throwable cause) {
        return new CommandFailure(
                ExitCode.FAILURE, "the node runs a release without a snapshot store", "upgrade the nodes", cause);
    }
}
