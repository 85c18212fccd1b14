package dev.quorate.simulation.workload;

import dev.quorate.sdk.attempts.AwakeClock;
import dev.quorate.sdk.attempts.SendLimit;
import dev.quorate.sdk.attempts.StreamLag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The pipeline of a {@link RoutedClient} to one node. It joins the Java SDK's {@link SendLimit} and {@link StreamLag} to the line, and plays the node's end. */
final class RoutedStream {
    private static final long MILLI = 1_000_000;

    /** After so long, a client gives the connection up and pings on a new one. */
    private static final long KEEPALIVE_NANOS = 5_000 * MILLI;

    /** A node that receives a part of a message sends a sign of life, unless it has sent something within this time. */
    private static final long MAX_QUIET_NANOS = 10 * MILLI;

    private static final int MESSAGE_BYTES = 256 << 10;
    private static final int EMPTY_MESSAGE_BYTES = 30;

    /** An attempt that is to leave. */
    interface Operation {
        int requestBytes();

        int answerBytes();

        /** Whether it waits for no limit. */
        boolean isUrgent();

        /** Call when it leaves in a message of that size. Returns what gives it to the node, and passes on the reply. */
        Consumer<Consumer<ClientChannel.Reply>> leave(long messageBytes);

        void ended(ClientChannel.Reply reply);
    }

    final StreamLag lag;

    private final RoutedClient client;
    private final int node;
    private final Runnable heard;
    private final SendLimit limit = new SendLimit();
    private final SendLimit.Stream counted = limit.newStream();
    private final ArrayDeque<Operation> outbox = new ArrayDeque<>();
    private boolean flushScheduled;
    private boolean backedUp;
    private long nodeSentAtNanos;
    private int unanswered;
    private int mostUnanswered;

    /** @param heard runs after each pong and answer */
    RoutedStream(RoutedClient client, int node, Runnable heard) {
        this.client = client;
        this.node = node;
        this.heard = heard;
        long openedAtNanos = now() - client.line.speed.roundTripNanos();
        this.lag = new StreamLag(new AwakeClock(), client.downloads, this::ping, openedAtNanos);
    }

    private long now() {
        return client.world.now();
    }

    void greet() {
        lag.greeted(now());
    }

    boolean isBackedUp() {
        return backedUp && !outbox.isEmpty();
    }

    /** The most operations under the limit that were ever sent and unanswered at one time. */
    int mostUnanswered() {
        return mostUnanswered;
    }

    void send(Operation operation) {
        if (operation.isUrgent()) {
            outbox.addFirst(operation);
        } else {
            outbox.add(operation);
        }
        // As in the SDKs, the calls of one turn share a message.
        if (!flushScheduled) {
            flushScheduled = true;
            client.channel.after(0, () -> {
                flushScheduled = false;
                flush();
            });
        }
    }

    /** Has no effect once it has left. */
    void withdraw(Operation operation) {
        outbox.remove(operation);
    }

    private void flush() {
        limit.advance(now(), lag.roundTripNanos());
        while (nextFits()) {
            sendMessage();
        }
        backedUp = !outbox.isEmpty();
        if (backedUp) {
            client.counts.met("routed_limits_reached");
            lag.pingForBacklog(now());
        }
    }

    private boolean nextFits() {
        Operation next = outbox.peek();
        return next != null && (next.isUrgent() || limit.fits(next.requestBytes()));
    }

    private void sendMessage() {
        record Counted(Operation operation, long number) {}
        List<Counted> message = new ArrayList<>();
        long bytes = 0;
        while (bytes < MESSAGE_BYTES && nextFits()) {
            Operation next = outbox.remove();
            message.add(new Counted(next, next.isUrgent() ? 0 : counted.sent(next.requestBytes())));
            unanswered += next.isUrgent() ? 0 : 1;
            bytes += next.requestBytes();
        }
        mostUnanswered = Math.max(mostUnanswered, unanswered);
        List<Runnable> starts = new ArrayList<>();
        for (Counted each : message) {
            Consumer<Consumer<ClientChannel.Reply>> start = each.operation.leave(bytes);
            starts.add(() -> start.accept(reply -> {
                int answerBytes = SdkFailures.isSuccess(reply) ? each.operation.answerBytes() : EMPTY_MESSAGE_BYTES;
                toClient(answerBytes, () -> ended(each.operation, each.number, reply));
            }));
        }
        client.line.toNodes.carry(node, bytes, this::partArrivedAtNode, () -> starts.forEach(Runnable::run));
    }

    private void partArrivedAtNode() {
        if (now() - nodeSentAtNanos >= MAX_QUIET_NANOS && client.channel.shardAt(client.cluster, node) != null) {
            client.counts.met("routed_signs_of_life");
            toClient(EMPTY_MESSAGE_BYTES, () -> lag.heard(now()));
        }
    }

    private void toClient(int bytes, Runnable arrived) {
        nodeSentAtNanos = now();
        client.line.toClient.carry(node, bytes, () -> lag.heardPart(ClientLine.FRAME_BYTES, now()), arrived);
    }

    private void ended(Operation operation, long number, ClientChannel.Reply reply) {
        limit.advance(now(), lag.roundTripNanos());
        if (number != 0) {
            unanswered--;
            counted.answered(number, operation.requestBytes(), SdkFailures.isSuccess(reply));
        }
        if (reply instanceof ClientChannel.Reply.Answered) {
            answered();
        }
        operation.ended(reply);
        flush();
    }

    private void answered() {
        lag.heard(now());
        lag.answered(now(), now() / MILLI);
        heard.run();
    }

    private void ping() {
        counted.pinged();
        client.line.toNodes.carry(
                node,
                EMPTY_MESSAGE_BYTES,
                () -> {},
                () -> client.channel.ping(
                        client.cluster,
                        node,
                        KEEPALIVE_NANOS,
                        client.standstills,
                        ponged -> toClient(EMPTY_MESSAGE_BYTES, () -> pingEnded(ponged))));
    }

    private void pingEnded(boolean ponged) {
        boolean clear = ponged && !client.isOverloaded(node);
        limit.advance(now(), lag.roundTripNanos());
        lag.ponged(!clear, now());
        if (clear) {
            counted.release();
        }
        if (ponged) {
            answered();
        }
        flush();
    }
}
