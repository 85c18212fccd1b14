package dev.quorate.sdk;

/** A write whose result the coordinator computes from what the key holds. It has no context. */
abstract class MutationCall<A> extends Call<A> {
    final WriteOptions options;
    private final dev.quorate.proto.kv.v1.WriteOptions.Builder wireOptions;

    MutationCall(Engine engine, String bucket, byte[] key, WriteOptions options, boolean usesLane, long startNanos) {
        this(engine, bucket, key, options, usesLane, startNanos, engine.deadlineNanos(startNanos, options.timeout()));
    }

    MutationCall(
            Engine engine,
            String bucket,
            byte[] key,
            WriteOptions options,
            boolean usesLane,
            long startNanos,
            long deadlineNanos) {
        super(engine, bucket, key, usesLane, startNanos, deadlineNanos);
        Sizes.checkKey(key);
        if (options.expireTime() != null) {
            throw QuorateException.local(
                    QuorateException.Reason.REQUEST_INVALID,
                    "only a put or an update takes expireTime; nothing was sent. Give this call expireAfter",
                    null);
        }
        this.options = options;
        this.wireOptions = Options.toWire(options).clearReturnSiblings().setRequestId(engine.newRequestId());
        if (options.expireAfter() != null) {
            wireOptions.setExpireAfter(Options.toWire(options.expireAfter()));
        }
    }

    final dev.quorate.proto.kv.v1.WriteOptions.Builder optionsOfAttempt() {
        return wireOptions
                .setAttempt(1 + attempts.othersInDoubt())
                .setCallAgeMillis(attempts.callAgeMillis(engine.nanos()));
    }

    @Override
    final boolean isLocalQuorum() {
        return options.consistency() == Consistency.LOCAL_QUORUM && options.w() == null;
    }
}
