package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps calls from a cluster whose level is too low for them: nodes of earlier releases ignore the fields that they do not know, and would
 * store a value without its expiry or condition. The known level may be out of date, so such calls first wait for the present topology. Those that
 * began before a request share it. Confined to the client's loop.
 */
final class TopologyCheck {
    static final int LIFECYCLE_LEVEL = 3;
    static final int TYPES_LEVEL = 6;
    static final int CHANGES_LEVEL = 7;
    static final int EXACT_EXPIRY_LEVEL = 8;
    static final int QUERY_LEVEL = 8;
    static final int TRANSACTIONS_LEVEL = 11;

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

    /** Why the call must not be sent under this ring; null if it may. */
    static @Nullable String missingLevel(Call<?> call, Ring known) {
        String feature = known.level() >= call.featureLevel() ? null : call.feature();
        if (feature == null) {
            return null;
        }
        return feature + " needs cluster level " + call.featureLevel() + ", and "
                + (known.level() == 0
                        ? "a node runs an earlier release; nothing was written. Restart all nodes with the new release, then run"
                        : "the cluster has level " + known.level() + "; nothing was written. Run")
                + " 'kvctl cluster upgrade'";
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
