package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.testing.Patience;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long the calls of a watch wait, and how a long wait ends early. */
class IdleWatchTest {
    private static final ChangesResponse EMPTY = ChangesResponse.newBuilder()
            .setCursor(ByteString.copyFromUtf8("feed"))
            .setCaughtUp(true)
            .build();
    private static final ChangesResponse CHANGED = EMPTY.toBuilder()
            .addEntries(ScanResponse.Entry.newBuilder().setKey(ByteString.copyFromUtf8("key")))
            .build();

    private final FakeCluster cluster = new FakeCluster(3);
    private final QuorateClient client = cluster.client();
    private final Watch<String> watch = client.bucket("default", Codec.utf8()).watch();

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    private static void answer(StreamObserver<ChangesResponse> response, ChangesResponse page) {
        response.onNext(page);
        response.onCompleted();
    }

    /** Returns the wait that the request has allowed. */
    private long readPage(ChangesResponse page) {
        List<ChangesRequest> requests = new CopyOnWriteArrayList<>();
        cluster.nodes.forEach(node -> node.feed = (request, response) -> {
            requests.add(request);
            answer(response, page);
        });
        watch.next();
        var wait = requests.get(requests.size() - 1).getWait();
        return 1000 * wait.getSeconds() + wait.getNanos() / 1_000_000;
    }

    @Test
    void onlyACallThatHasWaitedInVainMakesTheNextWaitLonger() {
        ChangesResponse behind = EMPTY.toBuilder().setCaughtUp(false).build();

        assertThat(List.of(EMPTY, EMPTY, EMPTY, CHANGED, behind, EMPTY))
                .map(this::readPage)
                .containsExactly(0L, 200L, 2000L, 2000L, 200L, 200L);
    }

    @Test
    void anInterruptionCancelsTheCall() {
        readPage(EMPTY);
        readPage(EMPTY);
        Thread reader = Thread.currentThread();
        CompletableFuture<Boolean> expired = new CompletableFuture<>();
        cluster.nodes.forEach(node -> node.feed = (request, response) -> {
            Context.current()
                    .addListener(call -> expired.complete(call.getDeadline().isExpired()), Runnable::run);
            reader.interrupt();
        });

        assertThatThrownBy(watch::next)
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(QuorateException.Reason.INTERRUPTED));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(expired).succeedsWithin(Patience.LIMIT).isEqualTo(false);
    }

    @Test
    @Tag("full")
    void aNodeThatFreezesDuringTheWaitIsLeft() {
        readPage(EMPTY);
        readPage(EMPTY);
        AtomicBoolean first = new AtomicBoolean(true);
        cluster.nodes.forEach(node -> node.feed = (request, response) -> {
            if (first.getAndSet(false)) {
                node.withholdPongs();
            } else {
                answer(response, CHANGED);
            }
        });

        assertThat(watch.next().entries()).hasSize(1);
    }
}
