package dev.quorate.simulation;

import static dev.quorate.simulation.OperatedCluster.PATIENCE;
import static dev.quorate.simulation.OperatedCluster.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.Sibling;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;

/** Writes, reads and deletes a key in each type of bucket at the first node, as the conformance suite's step {@code calls} does. Each request has one attempt. */
final class EveryKindOfWrite {
    private static final Bytes VALUE = Bytes.utf8("1");

    private final OperatedCluster operated;
    private int requests;

    /** Creates the buckets. */
    EveryKindOfWrite(OperatedCluster operated) {
        this.operated = operated;
        int id = 1000;
        for (BucketType type : BucketType.values()) {
            Bucket strict = new Bucket(
                    type.text(),
                    id++,
                    3,
                    2,
                    2,
                    Bucket.BlindWrites.OVERWRITE_SEEN,
                    Mode.STRICT,
                    Mode.STRICT,
                    Bucket.Repair.ASYNC,
                    Bytes.EMPTY);
            operated.create(strict.withType(type, type == BucketType.LINEARIZABLE ? 1 : 0));
        }
    }

    /** Fails at the first request that is not answered. */
    void assertAllSucceed(Bytes key) {
        // It suffers most from a node that has not noticed its fault yet.
        assertAllSucceed(BucketType.LINEARIZABLE, key);
        EnumSet.complementOf(EnumSet.of(BucketType.LINEARIZABLE)).forEach(type -> assertAllSucceed(type, key));
    }

    private void assertAllSucceed(BucketType type, Bytes key) {
        Mutation change = switch (type) {
            case LINEARIZABLE, COUNTER -> new Mutation.Increment(1);
            case SET -> new Mutation.SetUpdate(List.of(VALUE), List.of());
            case SIBLINGS, LATEST -> null;
        };
        if (type != BucketType.SET) {
            send(write(type, key, VALUE, Bytes.EMPTY));
        }
        send(
                change == null
                        ? write(type, key, VALUE, read(type, key).contextToken())
                        : write(type, key, Bytes.EMPTY, Bytes.EMPTY).with(change));
        assertThat(read(type, key).siblings()).as(type.text()).hasSize(1);
        send(write(type, key, null, Bytes.EMPTY));
        assertThat(read(type, key).siblings()).as(type.text()).noneMatch(Sibling::isValue);
    }

    private void send(ClientWrite write) {
        answer(operated.call(router -> router.write(write, PATIENCE)));
    }

    private ClientAnswer read(BucketType type, Bytes key) {
        ClientGet get =
                new ClientGet(type.text(), key, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);
        return answer(operated.call(router -> router.get(get, PATIENCE)));
    }

    /** @param value null for a delete */
    private ClientWrite write(BucketType type, Bytes key, Bytes value, Bytes context) {
        return new ClientWrite(
                type.text(),
                key,
                value,
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8("id" + requests++),
                1,
                Mode.STRICT);
    }
}
