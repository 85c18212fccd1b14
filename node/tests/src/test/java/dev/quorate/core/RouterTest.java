package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.ManualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One node with two loops, which run when the test says so. Requests arrive on the first loop, for a key of the second. */
class RouterTest {
    private static final NodeId SELF = SingleNode.ID;

    private static final int VALUE_BYTES = 10_000;
    private static final long LIMIT_BYTES = 10 * VALUE_BYTES;

    private final ManualTime time = new ManualTime();
    private final SteppedLoop first = new SteppedLoop();
    private final SteppedLoop second = new SteppedLoop();
    private NodeCore core;
    private Bytes key;
    private ClientWrite put;

    /** Its timers run only when a test lets time pass. */
    private final class SteppedLoop implements EventLoop {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        final ManualStorage storage = new ManualStorage();
        final Capacity capacity = new Capacity(1000, LIMIT_BYTES, time);

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            return time.after(delay, task);
        }

        void run() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        NodeEnvironment ports() {
            return SingleNode.ports(time, this, storage, time, capacity);
        }
    }

    @BeforeEach
    void startAndWrite() {
        core = new NodeCore(SingleNode.CONFIG, List.of(first.ports(), second.ports()));
        assertThat(settled(core.start())).isCompleted();
        key = keyOfLoop(1);
        put = new ClientWrite(
                "default",
                key,
                Bytes.owning(new byte[VALUE_BYTES]),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
        assertThat(settled(core.router().write(put, null))).isCompletedWithValueMatching(RouterTest::isAnswered);
    }

    @Test
    void valuesCountUntilTheLoopOfTheirClientHasThem() {
        List<CompletableFuture<Result<ClientAnswer>>> gets =
                Stream.generate(this::get).limit(100).toList();

        second.run();
        assertThat(second.capacity.heldBytes()).isBetween(LIMIT_BYTES / 2, LIMIT_BYTES);
        long held = second.capacity.heldBytes();
        settle();

        assertThat(gets.stream().map(CompletableFuture::join).filter(RouterTest::isAnswered))
                .hasSize((int) (held / VALUE_BYTES));
        assertThat(second.capacity.heldBytes()).isZero();
    }

    @Test
    void anAnswerIsRefusedIfTheLoopOfItsClientHasNoRoomByThen() {
        CompletableFuture<Result<ClientAnswer>> get = get();
        first.capacity.hold(LIMIT_BYTES - VALUE_BYTES);

        assertThat(settled(get).join())
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.OVERLOADED));
        assertThat(second.capacity.heldBytes()).isZero();
    }

    @Test
    void aClientThatTakesNoAnswersGetsOnlyItsShareOfItsLoop() {
        long owedBytes = 4 * VALUE_BYTES;
        first.capacity.hold(owedBytes);

        assertThat(settled(get(owedBytes)).join()).isInstanceOf(Result.Failed.class);
        assertThat(settled(get(0)).join()).isInstanceOf(Result.Answered.class);
    }

    @Test
    void aPeersReadIsRefusedIfTheLoopOfItsStreamHasNoRoomByThen() {
        List<PeerReply> replies = inspect();
        first.capacity.holdForPeer(2 * LIMIT_BYTES);
        settle();

        assertThat(replies).containsExactly(PeerReply.Refused.OVERLOADED);
    }

    @Test
    void anExceptionOnAnotherLoopEndsOnlyItsRequest() {
        List<RuntimeException> defects = new ArrayList<>();
        core.router().onDefect(defects::add);
        second.storage.breakReads();

        List<PeerReply> replies = inspect();

        assertThat(settled(get())).isCompletedExceptionally();
        assertThat(replies).isEmpty();
        assertThat(defects).singleElement().asString().contains("planted");
        assertThat(second.capacity.operations()).isZero();
    }

    @Test
    void requestsForALoopThatHangsEndAfterTheirDeadline() {
        CompletableFuture<Result<ClientAnswer>> write =
                core.router().write(put, Duration.ofSeconds(1)).toCompletableFuture();

        time.pass(Duration.ofSeconds(2));

        assertThat(write).isCompletedWithValueMatching(result -> failedWith(result, Failure.Kind.DEADLINE));
    }

    @Test
    void anAnswerAfterTheDeadlineHoldsNoMemory() {
        CompletableFuture<Result<ClientAnswer>> get = get();
        second.run();
        assertThat(second.capacity.heldBytes()).isPositive();

        time.pass(Duration.ofSeconds(30));

        assertThat(settled(get)).isCompletedWithValueMatching(result -> failedWith(result, Failure.Kind.DEADLINE));
        assertThat(second.capacity.heldBytes()).isZero();
    }

    @Test
    void valuesThatWaitForALoopAreLimitedInBytes() {
        Supplier<CompletableFuture<Result<ClientAnswer>>> write =
                () -> core.router().write(put, null).toCompletableFuture();

        long waiting = Stream.generate(write)
                .limit(5000)
                .filter(each -> !each.isDone())
                .count();

        assertThat(waiting * VALUE_BYTES).isBetween(15L << 20, 17L << 20);
        assertThat(write.get()).isCompletedWithValueMatching(result -> failedWith(result, Failure.Kind.OVERLOADED));
        settle();
        assertThat(write.get()).isNotDone();
    }

    @Test
    void aRelayedRequestOfAnyKindIsAnsweredOnlyByWayOfItsLoop() {
        List<PeerRequest> requests = List.of(
                PeerRequest.Ping.INSTANCE,
                new PeerRequest.AskHintCredits(1, 1),
                new PeerRequest.AskLinkBacklog(2),
                PeerRequest.AskDisk.INSTANCE,
                new PeerRequest.Inspect(new Key(1, keyOfLoop(0))),
                new PeerRequest.Inspect(new Key(1, key)));
        List<PeerReply> replies = new ArrayList<>();

        requests.forEach(
                request -> core.router().onPeerRequestFor(1, SELF, request, Duration.ofSeconds(1), replies::add));
        first.run();
        assertThat(replies).isEmpty();
        settle();

        assertThat(replies).hasSameSizeAs(requests).hasAtLeastOneElementOfType(PeerReply.HintCredits.class);
        assertThat(replies).filteredOn(PeerReply.Inspected.class::isInstance).hasSize(2);
    }

    @Test
    void aLoopThatHangsRefusesNoRelayedRequestHoweverManyWait() {
        List<PeerReply> replies = new ArrayList<>();
        PeerRequest request = new PeerRequest.Inspect(new Key(1, key));

        for (int sent = 0; sent < 20_000; sent++) {
            core.router().onPeerRequestFor(1, SELF, request, Duration.ofSeconds(1), replies::add);
        }
        first.run();

        assertThat(replies).isEmpty();
        assertThat(second.tasks.size()).isLessThan(17_000);
    }

    private static Bytes keyOfLoop(int loop) {
        return IntStream.range(0, 100)
                .mapToObj(number -> Bytes.utf8("k" + number))
                .filter(each ->
                        new KeyHasher(SingleNode.SECRET).hash(new Key(1, each)).slot(1) == loop)
                .findFirst()
                .orElseThrow();
    }

    private static boolean failedWith(Result<ClientAnswer> result, Failure.Kind kind) {
        return result instanceof Result.Failed<ClientAnswer> failed
                && failed.failure().kind() == kind;
    }

    @Test
    void aPeerMayAskForAnyQuorum() {
        List<PeerReply> replies = new ArrayList<>();
        GetCommand get = new GetCommand(new Key(1, key), Integer.MAX_VALUE, 0, Mode.STRICT, false, 0);

        core.router().onPeerRequest(SELF, new PeerRequest.ForwardGet(get, 0), Duration.ofSeconds(1), replies::add);
        settle();

        assertThat(replies).singleElement().asString().contains("NOT_ENOUGH_REPLICAS_ALIVE");
    }

    private CompletableFuture<Result<ClientAnswer>> get() {
        return get(0);
    }

    private CompletableFuture<Result<ClientAnswer>> get(long owedBytes) {
        ClientGet get =
                new ClientGet("default", key, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);
        return core.router().get(get, null, () -> owedBytes).toCompletableFuture();
    }

    private List<PeerReply> inspect() {
        List<PeerReply> replies = new ArrayList<>();
        core.router()
                .onPeerRequest(SELF, new PeerRequest.Inspect(new Key(1, key)), Duration.ofSeconds(1), replies::add);
        return replies;
    }

    private static boolean isAnswered(Result<ClientAnswer> result) {
        return result instanceof Result.Answered;
    }

    private <T> CompletableFuture<T> settled(CompletionStage<T> stage) {
        settle();
        return stage.toCompletableFuture();
    }

    private void settle() {
        while (!first.tasks.isEmpty() || !second.tasks.isEmpty()) {
            first.run();
            second.run();
        }
    }
}
