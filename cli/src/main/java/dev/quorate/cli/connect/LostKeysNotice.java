package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.Loss;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Names lost keys to a command that begins or awaits moves, hints or comparisons. That work cannot end until an operator accepts the loss. The work itself
 * may be the first to meet the damage, so the members are asked again while the command waits.
 */
public final class LostKeysNotice {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

    /** Silent nodes cost a timeout each, so the pause is also this many times as long as the last look. */
    private static final int PAUSE_FACTOR = 10;

    private final AdminConnection admin;
    private long lookAtNanos = System.nanoTime();
    private boolean looked;
    private List<String> lines = List.of();

    public LostKeysNotice(AdminConnection admin) {
        this.admin = admin;
    }

    /** One warning with the cure for each member that has lost keys. */
    public List<String> current() {
        long beganNanos = System.nanoTime();
        if (beganNanos - lookAtNanos >= 0) {
            // A node that was down when the command began would delay its first output.
            lines = admin.topology().getNodesList().stream()
                    .filter(node -> looked || node.getReachable())
                    .flatMap(node -> line(node).stream())
                    .toList();
            looked = true;
            long endedNanos = System.nanoTime();
            lookAtNanos = endedNanos + Math.max(BETWEEN_LOOKS.toNanos(), PAUSE_FACTOR * (endedNanos - beganNanos));
        }
        return lines;
    }

    /** The warnings that the last call did not have. */
    public List<String> news() {
        List<String> known = lines;
        return current().stream().filter(line -> !known.contains(line)).toList();
    }

    private Optional<String> line(Topology.Node node) {
        try {
            Loss loss =
                    admin.callAt(node.getAdminAddress(), Stubs::getNodeStatus).getLoss();
            return Optional.of(loss).filter(Losses::isAny).map(any -> "warning: " + Losses.warning(node.getId(), any));
        } catch (CommandFailure silent) {
            // The command's own calls report that.
            return Optional.empty();
        }
    }
}
