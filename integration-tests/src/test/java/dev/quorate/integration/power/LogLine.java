package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.ClusterNode;
import java.io.IOException;

/** A line that a starting node is to log. Unlike a call to the node, a read of its log does not wait for a stalled disk. */
record LogLine(ClusterNode node, int formerChars, String text) {
    static final String READY = " ready client=";
    static final String WAITS_FOR_A_CLUSTER = "this node waits for a cluster";

    /** Starts the node. */
    static LogLine ofNextStart(ClusterNode node, String text) throws IOException {
        LogLine line = new LogLine(node, node.logText().length(), text);
        node.start();
        return line;
    }

    /** Fails if the node has ended. */
    boolean hasCome() {
        boolean isAlive = node.alive();
        String log = logOfThisStart();
        assertThat(isAlive).as("%s starts. Its log is:%n%s", node.id(), log).isTrue();
        return log.contains(text);
    }

    String logOfThisStart() {
        return node.logText().substring(formerChars);
    }
}
