package dev.quorate.core.coordination.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class TypeChecksTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final OptionalInt NONE = OptionalInt.empty();

    private interface Call {
        void check(Bucket bucket) throws ClientGate.RefusedException;
    }

    @Test
    void eachWriteIsServedByItsTypes() {
        assertThat(serving(put("17"))).containsExactly("siblings", "latest", "linearizable", "counter");
        assertThat(serving(put("17").with(new Mutation.Increment(1)))).containsExactly("linearizable", "counter");
        assertThat(serving(adding(1))).containsExactly("set");
        assertThat(serving(write(null, false, Consistency.QUORUM, Mode.STRICT))).hasSize(BucketType.values().length);
    }

    @Test
    void conditionsNeedSiblingsOrConsensus() {
        ClientWrite ifAbsent = write(Bytes.utf8("17"), true, Consistency.DEFAULT, null);

        assertThat(serving(ifAbsent)).containsExactly("siblings", "linearizable");
        assertThat(serving(ifAbsent.withAbsentSince(1))).containsExactly("linearizable");
        assertThat(serving(ifAbsent.with(new Mutation.Increment(1)))).isEmpty();
    }

    @Test
    void aCounterTakesOnlyNumbersAndNoTouch() {
        for (String value : List.of("", "seven", "1.5", " 1", "9223372036854775808", "٣")) {
            assertThat(serving(put(value))).as(value).containsExactly("siblings", "latest", "linearizable");
        }
        ClientGet touch = new ClientGet("b", KEY, Consistency.DEFAULT, NONE, NONE, null, Duration.ofHours(1));
        assertThat(serving(bucket -> TypeChecks.check(bucket, touch)))
                .containsExactly("siblings", "latest", "linearizable", "set");
    }

    @Test
    void aLinearizableBucketTakesOnlyAStrictMajority() {
        for (Consistency level : List.of(Consistency.ONE, Consistency.ALL, Consistency.LOCAL_QUORUM)) {
            assertThat(serving(write(null, false, level, null)))
                    .containsExactly("siblings", "latest", "counter", "set");
        }
        assertThat(serving(write(null, false, Consistency.DEFAULT, Mode.SLOPPY)))
                .containsExactly("siblings", "latest", "counter", "set");
    }

    @Test
    void aSetUpdateHasOneToAThousandItems() {
        assertThat(serving(adding(0))).isEmpty();
        assertThat(serving(adding(1000))).containsExactly("set");
        assertThat(serving(adding(1001))).isEmpty();
    }

    private static List<String> serving(ClientWrite write) {
        return serving(bucket -> TypeChecks.check(bucket, write));
    }

    /** Also checks that refusals recommend only types that serve the call. */
    private static List<String> serving(Call call) {
        List<String> types = new ArrayList<>();
        List<String> recommended = new ArrayList<>();
        Bucket strict = new Bucket(
                "b",
                1,
                3,
                2,
                2,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY);
        for (BucketType type : BucketType.values()) {
            try {
                call.check(strict.withType(type, 0));
                types.add(type.text());
            } catch (ClientGate.RefusedException refused) {
                assertThat(refused.failure().kind().nothingWritten()).isTrue();
                String fitting = refused.failure().details().get("fitting_type");
                recommended.addAll(fitting == null ? List.of() : List.of(fitting.split(", | or ")));
            }
        }
        if (!types.isEmpty()) {
            assertThat(recommended).isSubsetOf(types);
        }
        return types;
    }

    private static ClientWrite adding(int items) {
        return put("").with(new Mutation.SetUpdate(Collections.nCopies(items, KEY), List.of()));
    }

    private static ClientWrite put(String value) {
        return write(Bytes.utf8(value), false, Consistency.DEFAULT, null);
    }

    private static ClientWrite write(Bytes value, boolean ifAbsent, Consistency level, Mode mode) {
        return new ClientWrite("b", KEY, value, Bytes.EMPTY, level, NONE, NONE, false, ifAbsent, Bytes.EMPTY, 1, mode);
    }
}
