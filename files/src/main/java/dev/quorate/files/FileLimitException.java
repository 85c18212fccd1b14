package dev.quorate.files;

import java.io.IOException;

/** A file is beyond a limit of its kind, so the user has probably named the wrong one. Commands report it as a mistake of usage. */
public final class FileLimitException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String nextStep;

    /** @param problem has the name of the file and the numbers */
    public FileLimitException(String problem, String nextStep) {
        super(problem + ". Next: " + nextStep);
        this.problem = problem;
        this.nextStep = nextStep;
    }

    public String problem() {
        return problem;
    }

    public String nextStep() {
        return nextStep;
    }
}
