package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** However a lease ends, its holder learns of it, and its value does not stay behind. */
class LeaseEndTest implements Closeable {
    private static final Duration HOUR = Duration.ofHours(1);

    private final FakeCluster cluster = new FakeCluster(1);
    private final ManualTime time = cluster.time;
    private final FakeNode node = cluster.nodes.get(0);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(Lease.class);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
        }
    };

    private final QuorateClient client;
    private final Bucket<String> locks;

    LeaseEndTest() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        client = cluster.client();
        locks = client.bucket("default", Codec.utf8());
        appender.start();
        log.addAppender(appender);
    }

    @AfterEach
    @Override
    public void close() throws IOException {
        Thread.interrupted();
        log.detachAppender(appender);
        client.close();
        cluster.close();
    }

    private void applyTheFirstPut() {
        var late = node.operations.iterator().next().getPut();
        node.store.write(
                new FakeStore.ObjectKey("default", late.getKey()), late.getValue(), ByteString.EMPTY, false, "late");
    }

    private void awaitFreeKeyAfterAPause() {
        time.advance(Duration.ofMillis(250));
        awaitFreeKey();
    }

    private void awaitFreeKey() {
        await().until(() -> node.store.values("k").isEmpty());
    }

    @Test
    void aCallThatIsInterruptedAsTheLeaseIsGrantedGivesItBack() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        Thread caller = Thread.currentThread();
        node.reaction = request -> {
            if (!request.ifAbsent()) {
                return new Reaction.Serve();
            }
            caller.interrupt();
            return new Reaction.Delay(answer);
        };
        // The failed call waits so long for the deletion, which in turn waits for the answer.
        CompletableFuture<Void> clock = CompletableFuture.runAsync(
                () -> {
                    time.awaitWaitOf(Duration.ofSeconds(1));
                    time.advance(Duration.ofSeconds(1));
                },
                task -> new Thread(task).start());

        assertThatThrownBy(() -> locks.lease("k", HOUR, LeaseOptions.DEFAULT.withUnlimitedWait()))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.INTERRUPTED));
        assertThat(Thread.interrupted()).isTrue();
        clock.join();
        await().until(() -> node.store.values("k").size() == 1);
        answer.complete(null);

        awaitFreeKey();
    }

    @Test
    void aPutThatLandsAfterTheCallHasFailedIsTakenBack() {
        node.reaction =
                request -> request.ifAbsent() ? FakeNode.refuse(Code.UNKNOWN, "OUTCOME_UNKNOWN") : new Reaction.Serve();
        assertThatThrownBy(() -> locks.lease("k", HOUR)).hasMessageContaining("may have been applied");

        applyTheFirstPut();

        awaitFreeKeyAfterAPause();
    }

    @Test
    void aPutWithAnUnknownOutcomeThatHasLandedGrantsTheLease() {
        node.reaction = request -> {
            if (node.received.size() > 1) {
                return new Reaction.Serve();
            }
            applyTheFirstPut();
            return FakeNode.refuse(Code.UNKNOWN, "OUTCOME_UNKNOWN");
        };

        Lease lease = locks.lease("k", HOUR);

        assertThat(lease.isHeld()).isTrue();
        assertThat(node.received).extracting(FakeNode.Received::kind).containsExactly("put", "get", "put");
        assertThat(node.store.values("k")).hasSize(1);
    }

    @Test
    void anEarlierPutThatLandsAfterTheReleaseIsTakenBack() {
        AtomicBoolean hasRead = new AtomicBoolean();
        node.reaction = request -> {
            hasRead.compareAndSet(false, request.kind().equals("get"));
            return hasRead.get() ? new Reaction.Serve() : FakeNode.refuse(Code.UNKNOWN, "OUTCOME_UNKNOWN");
        };
        locks.lease("k", HOUR).release();

        applyTheFirstPut();

        awaitFreeKeyAfterAPause();
    }

    @Test
    void anInterruptedThreadReleases() {
        Lease lease = locks.lease("k", HOUR);
        Thread.currentThread().interrupt();

        lease.release();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(node.store.values("k")).isEmpty();
        assertThat(warnings).noneMatch(warning -> warning.contains("'k'"));
    }

    @Test
    void aFailedReleaseAtTheEndOfABlockIsLoggedAndTriedAgain() {
        Lease lease = locks.lease("k", HOUR);
        node.reaction = request -> FakeNode.refuse(Code.UNKNOWN, "OUTCOME_UNKNOWN");

        lease.close();

        assertThat(lease.isHeld()).isFalse();
        assertThat(warnings).anyMatch(warning -> warning.contains("was not released"));
        node.reaction = request -> new Reaction.Serve();
        awaitFreeKeyAfterAPause();
    }

    @Test
    void aLossThatOnlyTheReleaseFindsIsLogged() {
        Lease lease = locks.lease("k", HOUR);
        locks.put("k", "rival");

        lease.release();

        assertThat(warnings).anyMatch(warning -> warning.contains("lost before its release"));
        assertThat(node.store.values("k")).containsExactly("rival");
    }

    @Test
    void aLeaseThatRunsOutTellsItsHolderAndLeavesNoValue() throws Exception {
        CompletableFuture<LeaseLostException> lost = new CompletableFuture<>();
        Lease lease = locks.lease("short", Duration.ofSeconds(1), LeaseOptions.DEFAULT.withUnlimitedWait());
        node.reaction = request -> request.kind().equals("put") ? new Reaction.ServeInSilence() : new Reaction.Serve();

        lease.onLost(lost::complete);

        time.assertHappensAfter(Duration.ofSeconds(1), () -> !warnings.isEmpty());

        assertThat(lost.get()).hasMessageContaining("not renewed within its 1000 ms");
        assertThat(lease.isHeld()).isFalse();
        assertThat(warnings).contains(lost.get().getMessage());
        time.advance(Duration.ofSeconds(1)); // nodes keep the value so much longer
        await().until(() -> node.store.values("short").isEmpty());
    }

    @Test
    void theLossIsReportedAfterTheClientHasClosed() throws Exception {
        CompletableFuture<LeaseLostException> lost = new CompletableFuture<>();
        locks.lease("short", Duration.ofSeconds(1), LeaseOptions.DEFAULT.withUnlimitedWait())
                .onLost(lost::complete);

        client.close();

        time.assertHappensAfter(Duration.ofSeconds(1), () -> !warnings.isEmpty());

        assertThat(lost.get().reason()).isEqualTo(Reason.PRECONDITION_FAILED);
    }

    @Test
    void errorsTellAnotherHolderFromALoss() {
        assertThat(locks.leaseHolder("k")).isEmpty();
        Lease lease = locks.lease("k", HOUR, LeaseOptions.DEFAULT.withHolder("web 1"));

        assertThat(locks.leaseHolder("k")).hasValue("web 1");
        assertThatThrownBy(() -> locks.lease("k", HOUR))
                .isInstanceOfSatisfying(
                        LeaseHeldException.class,
                        held -> assertThat(held.holder()).isEqualTo("web 1"));
        locks.put("k", "nameless");
        assertThat(locks.leaseHolder("k")).hasValue("");
        assertThatThrownBy(lease::renew).isInstanceOf(LeaseLostException.class);
    }
}
