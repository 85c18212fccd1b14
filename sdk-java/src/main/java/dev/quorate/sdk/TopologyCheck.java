package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps calls from a cluster whose level is too low: its nodes may ignore the fields that they do not know, and would store a value without its
 * expiry or condition. The known level and buckets may be out of date, so a call that they rule out first waits for the present topology. Calls that
 * began before a request share it. Confined to the client's loop.
 */
final class TopologyCheck {
    private static final int OLDEST_LEVEL = 11;

    /** It raises a cluster of any lower level to {@link #OLDEST_LEVEL}. */
    private static final String OLDEST_RELEASE = "1.4.0";

    private record Request(Node node, boolean wasConnected, long sentAtNanos) {}

    private final Cluster cluster;
    private final Consumer<Call<?>> dispatch;
    private final List<Call<?>> waiting = new ArrayList<>();
    private @Nullable Request open;

    /** @param dispatch receives each call again after its wait */
    TopologyCheck(Cluster cluster, Consumer<Call<?>> dispatch) {
        this.cluster = cluster;
        this.dispatch = dispatch;
    }

    /** Why no call must be sent under this ring; null if all may. */
    static @Nullable String missingLevel(Ring known) {
        return known.level() >= OLDEST_LEVEL
                ? null
                : "the cluster has level " + known.level() + ", and this SDK needs level " + OLDEST_LEVEL
                        + "; nothing was sent. Install Quorate " + OLDEST_RELEASE
                        + " on all nodes, and run 'kvctl cluster upgrade'";
    }

    /** Why this call must not be sent under this ring; null if it may. */
    static @Nullable String missingLevel(Ring known, Call<?> call) {
        String forAll = missingLevel(known);
        return forAll != null ? forAll : call.missingFeature(known.level());
    }

    /** @param node is asked unless a request is under way */
    void refreshFor(Call<?> call, Node node) {
        call.stage = Call.Stage.REFRESH;
        waiting.add(call);
        if (open == null) {
            Request request = new Request(node, node.isConnected(), call.engine.nanos());
            open = request;
            call.precedesTopologyRequest = true;
            // Half of the remaining time: if the node is silent, another one gets the rest.
            cluster.fetcher()
                    .fetch(node, (call.deadlineNanos - request.sentAtNanos) / 2, failure -> answered(request, failure));
        }
    }

    /** Looks after the connection as an attempt would, and asks again if that has been replaced, or is silent beside a better one. */
    void tick(Call<?> call, long nowNanos) {
        Request request = open;
        if (request == null || nowNanos - request.sentAtNanos < Node.SUSPECT_AFTER_NANOS) {
            return;
        }
        Node asked = request.node;
        boolean isGateway = cluster.isGateway(asked.connection);
        if (asked.connection.hasReplacedSince(request.sentAtNanos)
                || (!isGateway
                        && asked.isSilentFor(call.position(), nowNanos)
                        && cluster.choice().betterFor(call, asked, nowNanos) != null)) {
            dispatchAll(each -> {});
        } else {
            Node.reconnectUnlessOneAnswers(
                    isGateway ? List.of(asked) : cluster.choice().candidates(call), call.position(), nowNanos);
        }
    }

    private void answered(Request request, @Nullable Failure failure) {
        if (!request.equals(open)) {
            return;
        }
        dispatchAll(call -> {
            if (failure == null) {
                // The answer may lack what a later caller has just created.
                call.topologyRefreshed = call.precedesTopologyRequest;
            } else {
                call.addFailureAt(request.node, request.wasConnected, failure);
            }
        });
    }

    private void dispatchAll(Consumer<Call<?>> prepare) {
        List<Call<?>> calls = List.copyOf(waiting);
        waiting.clear();
        open = null;
        for (Call<?> call : calls) {
            if (call.stage == Call.Stage.REFRESH) { // else it has ended meanwhile
                prepare.accept(call);
                call.precedesTopologyRequest = true;
                dispatch.accept(call);
            }
        }
    }
}
