package dev.quorate.cli.cluster;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.StoreProblem;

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
}
