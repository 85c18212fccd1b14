package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.ExchangeResponse;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.PeerRefusal;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.Comeback;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SystemClock;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The called end of a peer stream, against a caller that does as the test says. */
class PeerGrpcServiceTest {
    private static final long MAX_BYTES = 4 << 20;
    private static final int MAX_MESSAGE_BYTES = PeerLimits.of(0, 0).messageBytes();

    private record Asked(NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer) {}

    private final LinkedBlockingQueue<Throwable> defects = new LinkedBlockingQueue<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", defects::add);
    private final LoopMetrics metrics = new LoopMetrics();
    private final LinkedBlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<String> ringVersions = new LinkedBlockingQueue<>();
    private final CurrentRing ring = new CurrentRing(PeerFixture.ring(2));
    private final Capacity capacity = new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics);
    /** Unless it is 0. */
    private volatile long stoppedAt;

    private final Clock clock = new Clock() {
        private final Clock system = new SystemClock();

        @Override
        public long nanos() {
            return stoppedAt == 0 ? system.nanos() : stoppedAt;
        }

        @Override
        public long wallMillis() {
            return system.wallMillis();
        }
    };
    private final PeerGrpcService service = new PeerGrpcService(
            TestContext.of(loop, clock, capacity, metrics),
            new PeerLimits(MAX_BYTES, MAX_MESSAGE_BYTES),
            PeerFixture.identity(N1, PeerFixture.CLUSTER, (byte) 0, ring),
            (named, from, request, timeout, answer) -> {
                if (timeout.equals(Duration.ofMillis(666))) {
                    throw new IllegalStateException("planted");
                }
                asked.add(new Asked(from, request, timeout, answer));
            },
            (from, version) -> ringVersions.add(from + " " + version),
            new PeerGrpcService.AnswerHeader(() -> 42, () -> 100, () -> 0),
            Optional.empty());
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loop.group())
                .workerEventLoopGroup(loop.group())
                .channelType(loop.serverChannel())
                .directExecutor()
                .addService(service)
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", server.getPort()))
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        server.shutdownNow();
        loop.stop();
        assertThat(defects).isEmpty();
    }

    @Test
    void answersGoBackUnderTheIdOfTheirRequest() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(11, REQUEST, Duration.ofSeconds(3)))
                .addOperations(GeneratedPeerCodec.operation(12, REQUEST, Duration.ofSeconds(3)))
                .build());
        Asked first = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        Asked second = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(first.from()).isEqualTo(N2);
        assertThat(first.request()).isEqualTo(REQUEST);
        assertThat(first.timeout()).isEqualTo(Duration.ofSeconds(3));

        loop.execute(() -> {
            second.answer().accept(new PeerReply.ReadReply(null));
            first.answer().accept(PeerReply.Replicated.INSTANCE);
            // More than one answer to one request would be a defect; it must not reach the wire.
            first.answer().accept(PeerReply.Replicated.INSTANCE);
        });

        ExchangeResponse batch = caller.next();
        assertThat(batch.getAnswersList()).extracting(PeerAnswer::getId).containsExactly(12L, 11L);
        assertThat(batch.getLoad()).isEqualTo(42);
    }

    @Test
    void aTakenOfferGetsItsSecondAnswerAndNoThird() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(11, REQUEST, Duration.ofSeconds(30)))
                .build());
        Asked offer = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);

        loop.execute(() -> {
            offer.answer().accept(PeerReply.Offered.TAKEN);
            offer.answer().accept(PeerReply.Replicated.INSTANCE);
            offer.answer().accept(PeerReply.Offered.TAKEN);
        });

        assertThat(caller.next().getAnswersList())
                .extracting(GeneratedPeerCodec::reply)
                .containsExactly(PeerReply.Offered.TAKEN, PeerReply.Replicated.INSTANCE);
    }

    @Test
    void theFirstAnswerToAnOfferLeavesWithTheSecondOneToAnEarlierOffer() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(11, REQUEST, Duration.ofSeconds(30)))
                .addOperations(GeneratedPeerCodec.operation(12, REQUEST, Duration.ofSeconds(30)))
                .build());
        Asked first = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        Asked second = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        loop.execute(() -> first.answer().accept(PeerReply.Offered.TAKEN));
        assertThat(caller.next().getAnswersList()).extracting(PeerAnswer::getId).containsExactly(11L);

        loop.execute(() -> {
            second.answer().accept(PeerReply.Offered.TAKEN);
            loop.after(Duration.ofMillis(1), () -> first.answer().accept(PeerReply.Replicated.INSTANCE));
        });

        assertThat(caller.next().getAnswersList()).extracting(PeerAnswer::getId).containsExactly(12L, 11L);
    }

    @Test
    void anAnswerThatThePeerCannotReceiveBecomesARefusal() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(11, REQUEST, Duration.ofSeconds(30)))
                .build());
        Asked first = asked.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);

        loop.execute(() -> first.answer().accept(new PeerReply.ReadReply(LargeObject.of(7 << 20))));

        assertThat(caller.next().getAnswers(0).getRefused()).isEqualTo(PeerRefusal.PEER_REFUSAL_RECORD_TOO_LARGE);
    }

    @Test
    void aProbeIsAnswered() throws Exception {
        Caller caller = new Caller();
        caller.greet();

        caller.out.onNext(ExchangeRequest.getDefaultInstance());

        assertThat(caller.next())
                .isEqualTo(ExchangeResponse.newBuilder().setLoad(42).build());
    }

    @Test
    void aBadRequestIsRefusedAndTheOthersAreServed() throws Exception {
        Caller caller = new Caller();
        caller.greet();

        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(PeerOperation.newBuilder().setId(5).setTimeoutMicros(1000))
                .build());

        PeerAnswer answer = caller.next().getAnswers(0);
        assertThat(answer.getId()).isEqualTo(5);
        assertThat(answer.getRefused()).isEqualTo(PeerRefusal.PEER_REFUSAL_MALFORMED);
    }

    @Test
    void aDefectLeavesItsRequestUnansweredAndTheStreamUp() throws Exception {
        Caller caller = new Caller();
        caller.greet();

        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(1, REQUEST, Duration.ofMillis(666)))
                .build());
        caller.out.onNext(ExchangeRequest.getDefaultInstance());

        assertThat(caller.next().getAnswersCount()).isZero();
        assertThat(loop.ask(Patience.LIMIT, () -> metrics.value("defects_total")))
                .isEqualTo(1);
    }

    @Test
    void aStreamThatDoesNotGreetIsEnded() throws Exception {
        Caller caller = new Caller();
        caller.out.onNext(ExchangeRequest.getDefaultInstance());

        assertThat(caller.ending().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void nodesOfOtherClustersAreRefusedWithTheDifference() throws Exception {
        PeerGreeting right = PeerFixture.identity(N2).greetingTo(N1);
        assertThat(refusal(right.toBuilder().setClusterId("other"))).contains("cluster");
        assertThat(refusal(right.toBuilder().setNode(9))).contains("n9");
        assertThat(refusal(right.toBuilder().setNode(0))).contains("n0");
        assertThat(refusal(right.toBuilder().setNode(1))).contains("n1");
        assertThat(refusal(right.toBuilder().setExpectedNode(2))).contains("expects n2");
        assertThat(refusal(right.toBuilder().setProtocolVersion(1))).contains("version");
        assertThat(refusal(right.toBuilder().setSettingsDigest(1))).contains("hashSeed");
        assertThat(refusal(right.toBuilder().setRingDigest(1))).contains("replicas", "ring 1");
        assertThat(asked).isEmpty();
    }

    @Test
    void ringsMayDifferInTheirVersions() throws Exception {
        Caller ahead = new Caller();
        ahead.out.onNext(ExchangeRequest.newBuilder()
                .setGreeting(PeerFixture.identity(N2).greetingTo(N1).toBuilder()
                        .setRingVersion(7)
                        .setRingDigest(1))
                .build());
        assertThat(ahead.next().getGreeting().getRingVersion()).isEqualTo(1);
        assertThat(ringVersions.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo("n2 7");
    }

    @Test
    void anUnknownNodeIsAcceptedOnlyWithALaterRing() throws Exception {
        PeerGreeting n3 =
                PeerFixture.identity(N2).greetingTo(N1).toBuilder().setNode(3).build();
        assertThat(refusal(n3.toBuilder())).contains("n3 is no other member");
        Caller joined = new Caller();
        joined.out.onNext(ExchangeRequest.newBuilder()
                .setGreeting(n3.toBuilder().setRingVersion(2))
                .build());
        assertThat(joined.next().getGreeting().getExpectedNode()).isEqualTo(3);
        assertThat(ringVersions.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo("n3 2");
    }

    @ParameterizedTest
    @CsvSource({"LEFT, n2 has left this cluster", "REMOVED, n2 was removed from this cluster"})
    void removedNodesAreRefused(NodeStatus status, String words) throws Exception {
        RingState before = ring.state();
        RingEdit edit = before.edit();
        for (int slot = 0; slot < before.table().slots(); slot++) {
            edit.setOwner(slot, before.table().owners(slot).indexOf(N2), new NodeId(3));
        }
        edit.node(new NodeEntry(
                new Member(new NodeId(3), 1, "dc1", "r1", "h3"), "", "h3:1", "h3:2", "h3:3", NodeStatus.NORMAL));
        ring.adopt(edit.node(before.node(N2).with(status)).build());
        Caller caller = new Caller();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .setGreeting(PeerFixture.identity(N2).greetingTo(N1))
                .build());
        StatusRuntimeException ending = caller.broken();
        assertThat(ending.getStatus().getDescription()).contains(words, "ring 2");
        assertThat(StatusMapping.reasonOf(ending)).isEqualTo("NODE_REMOVED");
    }

    private String refusal(PeerGreeting.Builder greeting) throws Exception {
        Caller caller = new Caller();
        caller.out.onNext(ExchangeRequest.newBuilder().setGreeting(greeting).build());
        Status status = caller.ending();
        assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        return status.getDescription();
    }

    @Test
    void aNewerStreamOfAPeerEndsTheOlder() throws Exception {
        Caller older = new Caller();
        older.greet();
        Caller newer = new Caller();
        newer.greet();

        assertThat(older.ending().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        newer.out.onNext(ExchangeRequest.getDefaultInstance());
        assertThat(newer.next().getLoad()).isEqualTo(42);
    }

    /** As when a configuration was copied to another machine: each would take the place of the other for ever. */
    @Test
    void aSecondProcessOfAPeerIsRefusedWhileTheFirstLives() throws Exception {
        stoppedAt = new SystemClock().nanos();
        Caller first = new Caller();
        first.out.onNext(greetingFrom(1, "h2:7401"));
        assertThat(first.next().hasGreeting()).isTrue();
        Caller twin = new Caller();
        twin.out.onNext(greetingFrom(2, "h2:7401"));
        assertThat(twin.ending().getDescription()).contains("another process already runs as n2", "h2:7401");
        first.out.onNext(ExchangeRequest.getDefaultInstance());
        assertThat(first.next().getLoad()).isEqualTo(42);

        stoppedAt += Duration.ofSeconds(3).toNanos();
        Caller next = new Caller();
        next.out.onNext(greetingFrom(2, "h2:7401"));
        assertThat(next.next().hasGreeting())
                .as("the first says nothing any more")
                .isTrue();
        Caller moved = new Caller();
        moved.out.onNext(greetingFrom(2, "elsewhere:7401"));
        assertThat(moved.next().hasGreeting()).as("the same process").isTrue();
    }

    @Test
    void aCopyBelowTheFloorMayStartOverOnlyWithReplaceAfterAndNeverBesideTheRunningNode() throws Exception {
        stoppedAt = new SystemClock().nanos();
        Caller running = new Caller();
        running.out.onNext(greetingFrom(1, "h2:7401"));
        assertThat(running.next().hasGreeting()).isTrue();
        change(edit -> edit);
        change(edit -> edit.floor(ring.state().version().packed()));
        assertThat(comebackOf(1)).isEqualTo(Comeback.NONE);

        change(edit -> edit.scaling(ScalingSettings.DEFAULTS.withReplaceAfter(Duration.ofHours(2))));
        assertThat(comebackOf(2)).as("another process").isEqualTo(Comeback.NONE);
        assertThat(comebackOf(1)).isEqualTo(Comeback.DATA_EXPENDABLE);
    }

    @Test
    void anEmptyTwinOfARunningMemberIsNotDismissedIntoAskingForItsPlace() throws Exception {
        stoppedAt = new SystemClock().nanos();
        Caller running = new Caller();
        running.out.onNext(greetingFrom(1, "h2:7401"));
        assertThat(running.next().hasGreeting()).isTrue();
        NodeEntry second = ring.state().node(N2);
        change(edit -> edit.node(
                new NodeEntry(second.placement(), "named", "h2:7400", "h2:7401", "h2:7402", second.status())));
        ExchangeRequest.Builder empty = greetingFrom(2, "h2:7401").toBuilder();
        empty.getGreetingBuilder().setHoldsRecords(false);

        Caller twin = new Caller();
        twin.out.onNext(empty.build());

        assertThat(twin.ending().getDescription()).contains("another process already runs as n2");
    }

    @Test
    void aVacantMemberMayStartOverUntilAnotherDiskHasItsPlace() throws Exception {
        NodeEntry second = ring.state().node(N2);
        change(edit -> edit.node(second.withoutDisk()));
        assertThat(comebackOf(1)).isEqualTo(Comeback.DATA_EXPENDABLE);

        change(edit -> edit.scaling(ScalingSettings.DEFAULTS.withReplaceAfter(Duration.ofHours(2)))
                .floor(ring.state().version().packed())
                .node(new NodeEntry(second.placement(), "next", "h2:7400", "h2:7401", "h2:7402", second.status())));
        assertThat(comebackOf(1)).isEqualTo(Comeback.NONE);
    }

    private void change(UnaryOperator<RingEdit> change) throws Exception {
        assertThat(loop.<Boolean>ask(
                        Patience.LIMIT,
                        () -> ring.adopt(change.apply(ring.state().edit()).build())))
                .isTrue();
    }

    /** For a process of n2 that has the first ring. */
    private Comeback comebackOf(long boot) throws Exception {
        Caller caller = new Caller();
        caller.out.onNext(greetingFrom(boot, "h2:7401"));
        ConnectionEnd refusal = ConnectionEnd.of("h1:7401", caller.broken());
        assertThat(refusal.reason()).isEqualTo(ConnectionEnd.Reason.NODE_REMOVED);
        return refusal.comeback();
    }

    private static ExchangeRequest greetingFrom(long boot, String address) {
        return ExchangeRequest.newBuilder()
                .setGreeting(PeerFixture.identity(
                                N2, new PeerProof.Location("", new NodeAddresses(address, address, address)))
                        .greetingTo(N1)
                        .toBuilder()
                        .setBoot(boot))
                .build();
    }

    @Test
    void theNumberOfUnansweredRequestsIsLimited() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        int batch = 1024;
        int batches = PeerStream.MAX_OPEN / batch + 5;
        for (int i = 0; i < batches; i++) {
            ExchangeRequest.Builder message = ExchangeRequest.newBuilder();
            for (int j = 0; j < batch; j++) {
                message.addOperations(GeneratedPeerCodec.operation(i * batch + j, REQUEST, Duration.ofSeconds(60)));
            }
            caller.out.onNext(message.build());
        }

        await().until(() -> asked.size() >= PeerStream.MAX_OPEN);
        assertThat(loop.ask(Patience.LIMIT, asked::size)).isEqualTo(PeerStream.MAX_OPEN);

        loop.execute(() -> {
            for (Asked each : asked) {
                each.answer().accept(PeerReply.Replicated.INSTANCE);
            }
        });
        await("room again").until(() -> asked.size() == batches * batch);
    }

    @Test
    void theBytesOfUnansweredRequestsAreLimited() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        PeerRequest large = new PeerRequest.ForwardWrite(
                new WriteCommand(
                        new Key(1, Bytes.utf8("k")),
                        Sibling.Content.VALUE,
                        Bytes.owning(new byte[1 << 20]),
                        null,
                        1,
                        0,
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        Mode.STRICT,
                        false,
                        false,
                        0,
                        0,
                        0,
                        false,
                        false,
                        null,
                        null,
                        null),
                1);
        for (int id = 1; id <= 20; id++) {
            caller.out.onNext(ExchangeRequest.newBuilder()
                    .addOperations(GeneratedPeerCodec.operation(id, large, Duration.ofSeconds(60)))
                    .build());
        }

        await().until(() -> asked.size() >= 4);
        assertThat(loop.ask(Patience.LIMIT, asked::size)).isEqualTo(4);

        loop.execute(() -> asked.forEach(each -> each.answer().accept(PeerReply.Replicated.INSTANCE)));
        await("room again").until(() -> asked.size() == 8);
    }

    @Test
    void smallAnswersGoFirstAndLargeOnesCountUntilThePeerHasThem() throws Exception {
        Caller caller = new Caller();
        caller.greet();
        caller.out.onNext(ExchangeRequest.newBuilder()
                .addOperations(GeneratedPeerCodec.operation(1, REQUEST, Duration.ofSeconds(60)))
                .addOperations(GeneratedPeerCodec.operation(2, REQUEST, Duration.ofSeconds(60)))
                .build());
        await().until(() -> asked.size() == 2);
        Actor actor = new Actor(1, 1, 1);
        Sibling sibling = new Sibling(new Dot(actor, 1), 1, Sibling.Content.VALUE, Bytes.owning(new byte[100_000]));
        PeerReply large = new PeerReply.ReadReply(
                VersionedObject.of(CausalContext.EMPTY.withInterval(actor, 1, 1, 0), List.of(sibling)));

        long held = loop.ask(Patience.LIMIT, () -> {
            asked.remove().answer().accept(large);
            asked.remove().answer().accept(PeerReply.Replicated.INSTANCE);
            return metrics.value("peer_answer_bytes");
        });

        assertThat(held).isGreaterThan(100_000);
        assertThat(caller.next().getAnswersList()).extracting(PeerAnswer::getId).containsExactly(2L, 1L);
        await().until(() -> metrics.value("peer_answer_bytes") == 0);
    }

    @Test
    void anOrderlyStopEndsAllStreams() throws Exception {
        Caller caller = new Caller();
        caller.greet();

        loop.execute(service::endStreams);

        assertThat(caller.ending().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** A raw stream. */
    private final class Caller implements StreamObserver<ExchangeResponse> {
        private final LinkedBlockingQueue<Object> events = new LinkedBlockingQueue<>();
        final StreamObserver<ExchangeRequest> out =
                ReplicaServiceGrpc.newStub(channel).exchange(this);

        void greet() throws Exception {
            out.onNext(ExchangeRequest.newBuilder()
                    .setGreeting(PeerFixture.identity(N2).greetingTo(N1))
                    .build());
            assertThat(next().getGreeting().toBuilder()
                            .clearLoops()
                            .clearRoutesOperations()
                            .build())
                    .isEqualTo(new PeerLimits(MAX_BYTES, MAX_MESSAGE_BYTES)
                            .addTo(PeerFixture.identity(N1).greetingTo(N2)));
        }

        ExchangeResponse next() throws Exception {
            Object event = events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(event).isInstanceOf(ExchangeResponse.class);
            return (ExchangeResponse) event;
        }

        Status ending() throws Exception {
            return broken().getStatus();
        }

        StatusRuntimeException broken() throws Exception {
            Object event = events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(event).isInstanceOf(StatusRuntimeException.class);
            return (StatusRuntimeException) event;
        }

        @Override
        public void onNext(ExchangeResponse response) {
            events.add(response);
        }

        @Override
        public void onError(Throwable thrown) {
            events.add(thrown);
        }

        @Override
        public void onCompleted() {
            events.add("completed");
        }
    }
}
