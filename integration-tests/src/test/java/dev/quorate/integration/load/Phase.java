package dev.quorate.integration.load;

import java.util.List;

/** A time of a {@link Trial} with one fault or none. */
record Phase(String what, boolean faulty, long beganNanos, long endedNanos) {
    /** The failures that neither a fault nor a busy machine explains. A fault explains those of all requests that were in flight while it lasted. */
    static List<Load.Failed> unexplained(List<Load.Failed> failures, List<Phase> phases) {
        return failures.stream()
                .filter(failed -> !Starvation.explains(failed.failure()))
                .filter(failed -> phases.stream().noneMatch(phase -> phase.faulty && phase.overlaps(failed)))
                .toList();
    }

    private boolean overlaps(Load.Failed failed) {
        return failed.endedNanos() - beganNanos >= 0 && endedNanos - failed.beganNanos() >= 0;
    }
}
