package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** Requests of clients to whole nodes, and their outcomes. */
final class ClientCalls {
    private ClientCalls() {}

    static CompletableFuture<Result<ClientAnswer>> write(ManualCluster cluster, NodeId coordinator, ClientWrite write) {
        CompletableFuture<Result<ClientAnswer>> done = cluster.write(coordinator, write);
        cluster.deliver();
        return done;
    }

    /** A write that must succeed. */
    static void wrote(ManualCluster cluster, NodeId coordinator, ClientWrite write) {
        answer(write(cluster, coordinator, write));
    }

    /** An operation whose outcome the test ignores. */
    static void begun(CompletableFuture<?> operation) {
        assertThat(operation).isNotCancelled();
    }

    static CompletableFuture<Result<ClientAnswer>> get(ManualCluster cluster, NodeId coordinator, int r) {
        CompletableFuture<Result<ClientAnswer>> done = cluster.get(coordinator, "k", r);
        cluster.deliver();
        return done;
    }

    static ClientWrite identified(String key, String value, String requestId, int attempt) {
        return identified(key, value, Bytes.EMPTY, requestId, attempt);
    }

    static ClientWrite identified(String key, String value, Bytes context, String requestId, int attempt) {
        return new ClientWrite(
                "",
                Bytes.utf8(key),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8(requestId),
                attempt,
                null);
    }

    static ClientWrite withSiblings(String key, String value, String requestId, int attempt) {
        return request(key, value, OptionalInt.empty(), true, false, requestId, attempt);
    }

    static ClientWrite withW(String key, String value, String requestId, int attempt, int w) {
        return request(key, value, OptionalInt.of(w), false, false, requestId, attempt);
    }

    private static ClientWrite request(
            String key,
            String value,
            OptionalInt w,
            boolean returnSiblings,
            boolean ifAbsent,
            String requestId,
            int attempt) {
        return new ClientWrite(
                "",
                Bytes.utf8(key),
                Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                w,
                OptionalInt.empty(),
                returnSiblings,
                ifAbsent,
                Bytes.utf8(requestId),
                attempt,
                null);
    }

    static ClientWrite ifAbsent(String key, String value) {
        return ifAbsent(key, value, Bytes.EMPTY);
    }

    static ClientWrite ifAbsent(String key, String value, Bytes context) {
        return new ClientWrite(
                "",
                Bytes.utf8(key),
                Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                true,
                Bytes.EMPTY,
                1,
                null);
    }

    static ClientWrite delete(String key, Bytes context) {
        return new ClientWrite(
                "",
                Bytes.utf8(key),
                null,
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    static NodeId outsider(ManualCluster cluster, String key) {
        List<NodeId> owners = cluster.owners(key);
        for (int i = 1; i <= 5; i++) {
            if (!owners.contains(new NodeId(i))) {
                return new NodeId(i);
            }
        }
        throw new AssertionError("all nodes own " + key);
    }

    static ClientAnswer answer(CompletableFuture<Result<ClientAnswer>> done) {
        assertThat(done).isCompleted();
        return done.join().match(answer -> answer, failure -> {
            throw new AssertionError("failed: " + failure);
        });
    }

    static Failure failure(CompletableFuture<Result<ClientAnswer>> done) {
        assertThat(done).isCompleted();
        return done.join()
                .match(
                        answer -> {
                            throw new AssertionError("answered: " + answer);
                        },
                        failure -> failure);
    }

    static List<String> values(CompletableFuture<Result<ClientAnswer>> done) {
        return texts(answer(done));
    }

    static List<String> texts(ClientAnswer answer) {
        return answer.siblings().stream().map(sibling -> sibling.value().utf8()).toList();
    }
}
