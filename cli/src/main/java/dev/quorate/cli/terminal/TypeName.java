package dev.quorate.cli.terminal;

import dev.quorate.proto.kv.v1.BucketType;

/** The type of a bucket, named as on the command line. */
public enum TypeName {
    siblings(BucketType.BUCKET_TYPE_UNSPECIFIED),
    latest(BucketType.BUCKET_TYPE_LATEST),
    linearizable(BucketType.BUCKET_TYPE_LINEARIZABLE),
    counter(BucketType.BUCKET_TYPE_COUNTER),
    set(BucketType.BUCKET_TYPE_SET);

    private final BucketType type;

    TypeName(BucketType type) {
        this.type = type;
    }

    public BucketType type() {
        return type;
    }

    public static TypeName of(BucketType type) {
        return switch (type) {
            case BUCKET_TYPE_UNSPECIFIED, BUCKET_TYPE_SIBLINGS -> siblings;
            case BUCKET_TYPE_LATEST -> latest;
            case BUCKET_TYPE_LINEARIZABLE -> linearizable;
            case BUCKET_TYPE_COUNTER -> counter;
            case BUCKET_TYPE_SET -> set;
            case UNRECOGNIZED ->
                throw CommandFailure.precondition(
                        "a bucket has a type that this kvctl does not know", "install the kvctl of the nodes' release");
        };
    }
}
