package dev.quorate.integration.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The failed requests that a phase of a {@link Trial} may have. Their number does not depend on the speed of the machine, so every run checks it. Only the
 * long run also checks when they end.
 *
 * @param within from the beginning of the phase
 */
public record Tolerance(int failuresOfEachClient, Duration within) {
    static final Tolerance NONE = new Tolerance(0, Duration.ZERO);

    /** A client makes one request at a time, so it loses one to each node that fails, and a test kills up to three at once. */
    private static final int FEW = 3;

    /** For a fault that may fail the requests in flight, and that nodes and clients then avoid. */
    public static Tolerance few(Duration within) {
        return new Tolerance(FEW, within);
    }

    /** For a fault that strikes again and again. */
    public static Tolerance any(Duration within) {
        return new Tolerance(Integer.MAX_VALUE, within);
    }

    /** Of the failures of one phase, those that a client had beyond the tolerated number. */
    List<Load.Failed> tooMany(List<Load.Failed> failures) {
        Map<String, Integer> countByClient = new HashMap<>();
        List<Load.Failed> beyond = new ArrayList<>();
        for (Load.Failed failed : failures) {
            if (countByClient.merge(failed.client(), 1, Integer::sum) > failuresOfEachClient) {
                beyond.add(failed);
            }
        }
        return beyond;
    }

    /** Of the failures of one phase, those after the tolerated time. */
    List<Load.Failed> tooLate(List<Load.Failed> failures, long beganNanos) {
        return failures.stream()
                .filter(failed -> failed.atNanos() - beganNanos > within.toNanos())
                .toList();
    }
}
