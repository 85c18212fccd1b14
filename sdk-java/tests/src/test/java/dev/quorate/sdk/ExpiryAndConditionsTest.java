package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExpiryAndConditionsTest {
    private static final Duration HALF_AN_HOUR = Duration.ofMinutes(30);
    private static final WriteOptions EXPIRING = WriteOptions.DEFAULT.withExpireAfter(HALF_AN_HOUR);
    private static final WriteOptions IF_CURRENT = WriteOptions.DEFAULT.withIfCurrent(true);

    private FakeCluster cluster;
    private FakeNode node;
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(1);
        node = cluster.nodes.get(0);
    }

    private void connect() {
        client = cluster.client();
        bucket = client.bucket("default", Codec.utf8());
    }

    @AfterEach
    void stop() throws Exception {
        if (client != null) {
            client.close();
        }
        cluster.close();
    }

    private Operation last() {
        return List.copyOf(node.operations).get(node.operations.size() - 1);
    }

    private static QuorateException failureOf(Runnable call) {
        return catchThrowableOfType(QuorateException.class, call::run);
    }

    @Test
    void putsAndUpdatesSendTheExpiryAndDeletesDoNot() {
        connect();
        bucket.put("k", "v", EXPIRING);
        assertThat(last().getPut().getOptions().getExpireAfter().getSeconds()).isEqualTo(1800);
        bucket.update("k", old -> old + "!", EXPIRING);
        assertThat(last().getPut().getOptions().getExpireAfter().getSeconds()).isEqualTo(1800);
        bucket.put("k", "v");
        assertThat(last().getPut().getOptions().hasExpireAfter()).isFalse();
        bucket.update("k", old -> null, EXPIRING);
        assertThat(last().hasDelete()).isTrue();
        assertThat(last().getDelete().getOptions().hasExpireAfter()).isFalse();
    }

    @Test
    void aReadSendsItsTouchAndShowsTheExpiry() {
        connect();
        bucket.put("k", "v");
        assertThat(bucket.get("k").siblings().get(0).expireTime()).isNull();
        assertThat(last().getGet().hasTouch()).isFalse();

        node.expireTime = Timestamp.newBuilder().setSeconds(1_800_000_000).build();
        Versioned<String> touched = bucket.get("k", ReadOptions.DEFAULT.withTouch(HALF_AN_HOUR));

        assertThat(last().getGet().getTouch().getSeconds()).isEqualTo(1800);
        assertThat(touched.siblings().get(0).expireTime()).isEqualTo(Instant.ofEpochSecond(1_800_000_000));
    }

    @Test
    void aPutSetsAnExactTimeOrNone() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        connect();
        Instant end = Instant.ofEpochSecond(1_800_000_000, 250_000_000);
        bucket.put("k", "v", EXPIRING.withExpireTime(end));
        bucket.update("k", old -> old + "!", WriteOptions.DEFAULT.withExpireTime(end));
        var exact = last().getPut().getOptions();
        assertThat(Versioned.instant(exact.getExpireTime())).isEqualTo(end);
        assertThat(exact.hasExpireAfter() || exact.hasKeptExpiry()).isFalse();

        bucket.put("k", "v", EXPIRING.withoutExpiry());
        var never = last().getPut().getOptions();
        assertThat(never.hasKeptExpiry()).isTrue();
        assertThat(never.hasExpireAfter()
                        || never.hasExpireTime()
                        || never.getKeptExpiry().hasExpireTime())
                .isFalse();
        assertThat(failureOf(() -> bucket.increment("k", 1, EXPIRING.withoutExpiry()))
                        .reason())
                .isEqualTo(Reason.REQUEST_INVALID);
        assertThatThrownBy(() -> EXPIRING.withoutExpiry().withKeepTtl(true)).hasMessageContaining("both set");
    }

    @Test
    void aReadOfAnAbsentKeyGivesItsTime() {
        ValueShape<String> shape = new ValueShape<>("default", Codec.utf8(), null);
        GetResponse.Builder answer = GetResponse.newBuilder();
        var type = dev.quorate.sdk.routing.BucketType.LINEARIZABLE;
        assertThat(Versioned.read(shape, ByteString.EMPTY, answer.build(), type).readTime())
                .isEmpty();

        answer.getTimeBuilder().setSeconds(7).setNanos(5_000_000);

        assertThat(Versioned.read(shape, ByteString.EMPTY, answer.build(), type).readTime())
                .hasValue(Instant.ofEpochMilli(7005));
    }

    @Test
    void callsThatRequireALinearizableBucketAreNotSentToAnother() {
        connect();
        Bucket<String> atomic = bucket.requiringLinearizable();
        List<Runnable> calls = List.of(
                () -> atomic.get("k"),
                () -> atomic.put("k", "v"),
                () -> atomic.putIfAbsent("k", "v"),
                () -> atomic.update("k", old -> "v"),
                () -> atomic.increment("k"),
                () -> atomic.delete("k"));
        for (Runnable call : calls) {
            assertThat(failureOf(call).reason()).isEqualTo(Reason.WRONG_BUCKET_TYPE);
        }
        assertThat(node.operations).isEmpty();

        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        cluster.changeRing();

        assertThat(atomic.put("k", "v").version()).isPositive();
    }

    @Test
    void durationsAreRefusedByTheNameOfTheirParameter() {
        for (Duration wrong :
                List.of(Duration.ofNanos(999_999), Duration.ofDays(3650).plusSeconds(1), Duration.ofSeconds(-5))) {
            assertThatThrownBy(() -> WriteOptions.DEFAULT.withExpireAfter(wrong))
                    .hasMessage("expireAfter is " + wrong + ", not 1 ms to 3650 days");
            assertThatThrownBy(() -> ReadOptions.DEFAULT.withTouch(wrong)).hasMessageStartingWith("touch is ");
        }
        assertThat(EXPIRING.withExpireAfter(Duration.ofDays(3650))
                        .withExpireAfter(Duration.ofSeconds(1))
                        .withExpireAfter(null))
                .isEqualTo(WriteOptions.DEFAULT);
        assertThatThrownBy(() -> IF_CURRENT.withIfAbsent(true)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void earlierConstructorsStayAndOtherOptionsKeepTheNewOnes() {
        assertThat(new WriteOptions(Consistency.DEFAULT, null, null, null, false, false, false, true, Mode.DEFAULT))
                .isEqualTo(WriteOptions.DEFAULT);
        assertThat(new ReadOptions(Consistency.DEFAULT, null, null, null, Mode.DEFAULT).touch())
                .isNull();
        assertThat(new Sibling<>("v", "", Instant.EPOCH).expireTime()).isNull();
        assertThat(new Report("n1", 2, 2, 2, List.of(), List.of()).alone()).isFalse();

        WriteOptions changed = EXPIRING.withIfCurrent(true)
                .withW(3)
                .withPw(1)
                .withTimeout(null)
                .withMode(Mode.STRICT);
        assertThat(changed.expireAfter()).isEqualTo(HALF_AN_HOUR);
        assertThat(changed.ifCurrent()).isTrue();
        assertThat(ReadOptions.DEFAULT.withTouch(HALF_AN_HOUR).withR(1).touch()).isEqualTo(HALF_AN_HOUR);
    }

    @Test
    void putIfAbsentCreatesAKeyOnceAndSaysThatItIsAlone() {
        connect();
        assertThat(bucket.putIfAbsent("k", "first").report().alone()).isTrue();
        assertThat(failureOf(() -> bucket.putIfAbsent("k", "second")).reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        bucket.put("k", "third");
        assertThat(node.store.values("k")).containsExactly("third");
    }

    @Test
    void aContestedPutIfAbsentDeletesItsOwnValueAndNoOther() {
        connect();
        node.rival = "theirs";

        QuorateException conflict = failureOf(() -> bucket.putIfAbsent("k", "mine", EXPIRING.withReturnSiblings(true)));

        assertThat(conflict.reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(conflict.outcomeUnknown()).isFalse();
        assertThat(node.store.values("k")).containsExactly("theirs");
        assertThatThrownBy(bucket.putIfAbsentAsync("other", "mine")::join).hasCauseInstanceOf(QuorateException.class);
        assertThat(node.store.values("other")).containsExactly("theirs");
    }

    @Test
    void aValueThatCannotBeWithdrawnIsReported() {
        connect();
        node.rival = "theirs";
        node.reaction = request -> request.kind().equals("delete")
                ? FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "STORAGE_FULL")
                : new Reaction.Serve();

        QuorateException conflict = failureOf(() -> bucket.putIfAbsent("k", "mine"));

        assertThat(conflict.reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(conflict.outcomeUnknown()).isTrue();
        assertThat(conflict).hasMessageContainingAll("may stay as a sibling", "STORAGE_FULL");
    }

    @Test
    void otherContestedWritesKeepTheirValues() {
        connect();
        Versioned<String> seen = bucket.put("current", "old");
        node.rival = "theirs";

        assertThat(bucket.update("updated", old -> "mine").report().contested()).isTrue();
        assertThat(bucket.put("put", "mine", WriteOptions.DEFAULT.withIfAbsent(true))
                        .report()
                        .contested())
                .isTrue();
        assertThat(bucket.putIfCurrent("current", seen.with("mine")).report().contested())
                .isTrue();

        for (String key : List.of("updated", "put", "current")) {
            assertThat(node.store.values(key)).containsExactly("mine", "theirs");
        }
    }

    @Test
    void ifCurrentRefusesAWriterThatHasMissedAValue() {
        connect();
        bucket.put("k", "one");
        Versioned<String> stale = bucket.get("k");
        assertThat(bucket.putIfCurrent("k", stale.with("two")).report().alone()).isTrue();

        assertThat(failureOf(() -> bucket.putIfCurrent("k", stale.with("three")))
                        .reason())
                .isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(failureOf(() -> bucket.delete("k", stale, IF_CURRENT)).reason())
                .isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(failureOf(() -> bucket.put("k", "blind", IF_CURRENT)).reason())
                .isEqualTo(Reason.REQUEST_INVALID);
        assertThat(node.store.values("k")).containsExactly("two");

        bucket.delete("k", bucket.get("k"), IF_CURRENT);
        assertThat(node.store.values("k")).isEmpty();
    }

    @Test
    void anUpdateWithIfCurrentReadsAgainInsteadOfLeavingASibling() {
        connect();
        bucket.update("k", old -> "a", IF_CURRENT);
        AtomicBoolean first = new AtomicBoolean(true);

        bucket.update(
                "k",
                old -> {
                    if (first.getAndSet(false)) {
                        bucket.put("k", "b", WriteOptions.DEFAULT.withCarryContext(false));
                    }
                    return old + "!";
                },
                IF_CURRENT);

        assertThat(node.store.values("k")).containsExactly("b!");
    }
}
