package dev.quorate.sdk;

import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.ConnectionSettings;
import dev.quorate.sdk.transport.NodeConnection;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Looks into a client, on its loop. A test that moves {@link ManualTime} must first know that a message has arrived, and many arrive without any effect that a
 * program could see.
 */
final class ClientProbe {

    private final Engine engine;
    private final ClientLoop loop;
    private final LiveCalls live;
    private final Cluster cluster;

    ClientProbe(QuorateClient client) {
        engine = (Engine) field(client, "engine");
        loop = (ClientLoop) field(engine, "loop");
        live = (LiveCalls) field(engine, "live");
        cluster = (Cluster) field(engine, "cluster");
    }

    static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError(owner.getClass() + " has no field " + name, renamed);
        }
    }

    /** Does nothing once the client is closed, or throws {@link java.util.concurrent.RejectedExecutionException}. */
    void onLoop(Runnable task) {
        engine.soon(task);
    }

    /** Only on the loop. */
    List<Call<?>> calls() {
        return live.copy();
    }

    private <A> A read(Supplier<A> state) {
        return CompletableFuture.supplyAsync(state, this::onLoop).join();
    }

    long countCalls(Predicate<Call<?>> kind) {
        return read(() -> calls().stream().filter(kind).count());
    }

    void awaitCalls(int count, Predicate<Call<?>> kind) {
        await().until(() -> countCalls(kind) == count);
    }

    /** Whether the client has a connection to this address, of which the condition holds. */
    boolean has(String address, Predicate<Node> condition) {
        return read(() -> {
            Node node = cluster.nodes().find(address);
            return node != null && condition.test(node);
        });
    }

    void awaitNode(String address, Predicate<Node> condition) {
        await().until(() -> has(address, condition));
    }

    void awaitGreeting(FakeNode node) {
        awaitNode(node.address(), Node::isConnected);
    }

    /** Returns once the node has greeted, and the client has the pong of each ping on that stream. */
    void awaitPong(FakeNode from) {
        awaitPong(from.address());
    }

    void awaitPong(String address) {
        awaitNode(address, node -> node.isConnected() && !hasOpenPing(node));
    }

    /** Whether a ping to this address is open. False except on the client's loop. */
    boolean awaitsPongOf(String address) {
        Node node = loop.isCurrentThread() ? cluster.nodes().find(address) : null;
        return node != null && node.isConnected() && hasOpenPing(node);
    }

    private static boolean hasOpenPing(Node node) {
        return (Boolean) field(field(field(node.connection, "stream"), "lag"), "pingOpen");
    }

    void awaitShare(String address, int share) {
        awaitNode(address, node -> node.connection.share() == share);
    }

    /** Returns once a message of the node has come since the clock last moved. */
    void awaitMessage(FakeNode from) {
        awaitNode(from.address(), node -> node.connection.lastReceivedNanos() == engine.nanos());
    }

    static ConnectivityState channelState(Node node) {
        return ((ManagedChannel) field(node.connection, "channel")).getState(false);
    }

    /** Returns once the client knows that the node's connection takes no further call. */
    void awaitGoodbye(FakeNode from) {
        awaitNode(from.address(), node -> channelState(node) != ConnectivityState.READY);
    }

    /** What gRPC was given for its own timers. */
    ConnectionSettings settingsOf(FakeNode node) {
        NodeConnection connection = read(() -> cluster.nodes().find(node.address()).connection);
        return (ConnectionSettings) field(connection, "settings");
    }

    /** Of the newest attempt that is no hedge. */
    static AttemptExchange mainExchange(Call<?> call) {
        return (AttemptExchange) field(call.driver, "main");
    }
}
