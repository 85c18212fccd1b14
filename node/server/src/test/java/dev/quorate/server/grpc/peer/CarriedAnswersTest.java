package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.calls.Listening;
import dev.quorate.server.grpc.wire.Encodings;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Port;
import dev.quorate.testing.Patience;
import io.grpc.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both ends of both streams between two nodes. Their clock stands still unless a test moves it. */
class CarriedAnswersTest implements Clock {
    private static final PeerLimits LIMITS = new PeerLimits(1 << 20, 8 << 20);

    private final LinkedBlockingQueue<Throwable> defects = new LinkedBlockingQueue<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", defects::add);
    private volatile long nanos;
    private End asker;
    private End answerer;

    private final class End {
        final NodeId id;
        final LoopMetrics metrics = new LoopMetrics();
        final PeerFixture.Told told = new PeerFixture.Told();
        final LinkedBlockingQueue<Consumer<PeerReply>> asked = new LinkedBlockingQueue<>();
        final PeerGrpcTransport transport;
        final PeerGrpcService service;
        final Server server;

        End(NodeId id) throws IOException {
            this.id = id;
            Capacity capacity = new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics);
            ServerContext context = TestContext.of(loop, CarriedAnswersTest.this, capacity, metrics);
            transport = new PeerGrpcTransport(context, LIMITS);
            service = new PeerGrpcService(
                    context,
                    LIMITS,
                    PeerFixture.identity(id),
                    (named, from, request, timeout, answer) -> asked.add(answer),
                    (from, ring) -> {},
                    new PeerGrpcService.AnswerHeader(() -> 0, () -> 100, () -> 0),
                    Optional.empty());
            server = Listening.builder(Port.PEER, new Address("127.0.0.1", 0), loop, context.security())
                    .addService(service)
                    .build()
                    .start();
        }

        void connectTo(End other) throws Exception {
            PeerRoute route = new PeerRoute(List.of("127.0.0.1:" + other.server.getPort()), true);
            onLoop(() -> {
                transport.carryAnswersOf(service);
                transport.start(PeerFixture.identity(id), told, new TreeMap<>(Map.of(other.id, route)), List.of());
            });
            await().until(() -> loop.ask(Patience.LIMIT, () -> transport.reachable(other.id)));
        }
    }

    @BeforeEach
    void connect() throws Exception {
        asker = new End(N1);
        answerer = new End(N2);
        asker.connectTo(answerer);
        answerer.connectTo(asker);
    }

    @AfterEach
    void stop() throws Exception {
        for (End end : List.of(asker, answerer)) {
            onLoop(end.transport::stop);
            end.server.shutdownNow();
        }
        loop.stop();
        assertThat(defects).isEmpty();
    }

    @Test
    void anAnswerLeavesWithARequestOfTheSamePassWhicheverComesFirst() throws Exception {
        assertThat(carriedAfter(answer -> {
                    answer.run();
                    answerer.transport.send(N1, 1, REQUEST, Patience.LIMIT);
                }))
                .isOne();
        assertThat(carriedAfter(answer -> {
                    answerer.transport.send(N1, 2, REQUEST, Patience.LIMIT);
                    answer.run();
                }))
                .isEqualTo(2);
        await().until(() -> asker.asked.size() == 2);
    }

    @Test
    void anAnswerWaitsForNoRequest() throws Exception {
        assertThat(carriedAfter(Runnable::run)).isZero();
    }

    @Test
    void anAnswerAvoidsAConnectionThatHasNotAnsweredLately() throws Exception {
        // In one task with the request: else a sign of life could come between.
        long carried = carriedAfter(answer -> {
            nanos += Duration.ofMillis(100).toNanos();
            answer.run();
            answerer.transport.send(N1, 1, REQUEST, Patience.LIMIT);
        });

        assertThat(carried).isZero();
    }

    @Test
    void answersForAnEarlierConnectionAreDropped() throws Exception {
        onLoop(() -> asker.transport
                .connectionTo(N2)
                .carried(Encodings.received(
                        ExchangeRequest.newBuilder()
                                .setAnsweredStream(2)
                                .addAnswers(GeneratedPeerCodec.answer(7, PeerReply.Replicated.INSTANCE))
                                .build(),
                        RequestBatch::read)));

        assertThat(asker.told.events).isEmpty();
    }

    /** Has one request answered in a pass that the test fills, checks that the answer arrives, and returns how many answers were carried so far. */
    private long carriedAfter(Consumer<Runnable> pass) throws Exception {
        long connection = loop.ask(Patience.LIMIT, () -> asker.transport.send(N2, 7, REQUEST, Patience.LIMIT));
        Consumer<PeerReply> answer = answerer.asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        onLoop(() -> pass.accept(() -> answer.accept(PeerReply.Replicated.INSTANCE)));

        assertThat(asker.told.events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new PeerFixture.Told.Reply(N2, connection, 7, PeerReply.Replicated.INSTANCE));
        return loop.ask(Patience.LIMIT, () -> answerer.metrics.value("peer_answers_carried_total"));
    }

    private void onLoop(Runnable task) throws Exception {
        loop.ask(Patience.LIMIT, () -> {
            task.run();
            return true;
        });
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long wallMillis() {
        return 0;
    }
}
