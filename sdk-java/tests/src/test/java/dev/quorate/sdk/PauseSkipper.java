package dev.quorate.sdk;

import dev.quorate.sdk.transport.NodeConnection;
import io.grpc.ConnectivityState;
import java.util.List;
import java.util.Set;

/**
 * Moves {@link ManualTime} while all calls of a client wait for nothing but a timer, as between two attempts. It never does so while an answer may be on its
 * way, so no timeout passes because the machine is slow. Confined to the client's loop, except for {@link #look}.
 */
final class PauseSkipper {
    private final ClientProbe client;
    private final ManualTime time;
    private final Set<String> deadAddresses;
    private boolean skipping;

    PauseSkipper(QuorateClient client, ManualTime time, Set<String> deadAddresses) {
        this.client = new ClientProbe(client);
        this.time = time;
        this.deadAddresses = deadAddresses;
    }

    void look() {
        client.onLoop(() -> {
            if (!skipping) {
                skip();
            }
        });
    }

    private void skip() {
        List<Call<?>> leading = client.calls().stream()
                .filter(call -> !waitsForAnotherCall(call))
                .toList();
        skipping = !leading.isEmpty() && leading.stream().allMatch(this::waitsForATimer);
        if (skipping) {
            time.runNextTimer(Long.MAX_VALUE);
            client.onLoop(this::skip);
        }
    }

    private static boolean waitsForAnotherCall(Call<?> call) {
        return call.stage == Call.Stage.LANE || call.stage == Call.Stage.GROUP || call.stage == Call.Stage.EXPIRY;
    }

    private boolean waitsForATimer(Call<?> call) {
        return switch (call.attempts.state()) {
            case DELAY -> true;
            case OPEN ->
                ClientProbe.field(ClientProbe.field(call.attempts, "hedge"), "attempt") == null
                        && isTriedAgainInVain(
                                ClientProbe.mainExchange(call).attempt.node());
            case RECONNECT -> isTriedAgainInVain((Node) ClientProbe.field(call.driver, "awaited"));
            default -> false;
        };
    }

    /** After a failure, a connection ignores refusals until the time of its second try is over. */
    private boolean isTriedAgainInVain(Node node) {
        return node.connection.state() == NodeConnection.State.CONNECTING
                && ClientProbe.channelState(node) == ConnectivityState.TRANSIENT_FAILURE
                && deadAddresses.contains(node.connection.address());
    }
}
