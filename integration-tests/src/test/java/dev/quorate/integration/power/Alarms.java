package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.ClusterNode;
import java.util.regex.Pattern;

/** A power cut damages nothing that was synced, so a node has no reason to log an error or a repair after it. */
final class Alarms {
    /** An unfinished end of the commit log is normal. */
    private static final Pattern ALARM =
            Pattern.compile(" ERROR |(?<!unfinished or )damaged|older copy|salvage|rebuild");

    private Alarms() {}

    static void assertNone(ClusterNode node, String log) {
        assertThat(log.lines().filter(ALARM.asPredicate()))
                .as("alarms in the log of %s", node.id())
                .isEmpty();
    }
}
