package dev.quorate.sdk;

import dev.quorate.sdk.routing.BucketType;
import java.util.List;
import java.util.Map;

/** The methods whose bucket type the client has to check, because a node sees only their gets and puts. */
enum TypeDemand {
    UPDATE("an update", BucketType.LINEARIZABLE),
    MEMBERS("listing members", BucketType.SET),
    LEASE("a lease", BucketType.LINEARIZABLE),
    TRANSACTION("a transaction", BucketType.LINEARIZABLE),
    LINEARIZABLE("a call that must be linearizable", BucketType.LINEARIZABLE);

    private final String call;
    private final BucketType fitting;

    TypeDemand(String call, BucketType fitting) {
        this.call = call;
        this.fitting = fitting;
    }

    boolean isMetBy(BucketType type) {
        return type == fitting || (this == UPDATE && type == BucketType.SIBLINGS);
    }

    private String instead(BucketType type) {
        if (this != UPDATE) {
            return "";
        }
        return switch (type) {
            case LATEST -> "put here, or ";
            case COUNTER -> "increment here, or ";
            case SET -> "add and remove here, or ";
            case SIBLINGS, LINEARIZABLE, UNKNOWN -> "";
        };
    }

    QuorateException refusal(String bucket, BucketType type) {
        return new QuorateException(
                QuorateException.Reason.WRONG_BUCKET_TYPE,
                "bucket %s has the type %s, which cannot serve %s; nothing was written. Use %sa bucket of the type %s"
                        .formatted(bucket, type.text(), call, instead(type), fitting.text()),
                false,
                false,
                List.of(),
                Map.of("bucket", bucket, "type", type.text(), "call", call, "fitting_type", fitting.text()),
                null);
    }
}
