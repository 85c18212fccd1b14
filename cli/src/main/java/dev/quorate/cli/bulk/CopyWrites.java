package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The writes that give a key the values of its original, in a bucket of one type.
 *
 * @param namesTimes whether the cluster's level lets a put name the time of its expiry
 */
public record CopyWrites(String bucket, TypeName type, Expiry expiry, boolean namesTimes) {

    /** How a copy gets the expiry of its original. */
    public enum Expiry {
        /** Exact, but nodes cut it to the bucket's longest life without an error, so the caller has to check that limit first. */
        SAME_TIME,
        /** By the clock of this machine. Nodes refuse a value that would exceed the bucket's longest life. */
        REMAINING_LIFE
    }

    public boolean holdsOneValue() {
        return type != TypeName.siblings && type != TypeName.set;
    }

    /** Two puts of a counter add up unless one has seen the other. So a read must find even the put that failed on all owners but one. */
    public ReadOptions readOptions() {
        return type == TypeName.counter
                ? ReadOptions.newBuilder()
                        .setConsistency(Consistency.CONSISTENCY_ALL)
                        .setMode(Mode.MODE_STRICT)
                        .build()
                : ReadOptions.getDefaultInstance();
    }

    /**
     * @param wanted by their bytes; at least one
     * @param held what a read with {@link #readOptions} has found in this bucket
     */
    public List<Write> of(ByteString key, Map<ByteString, Sibling> wanted, GetResponse held, Instant now) {
        if (type == TypeName.set) {
            return setUpdates(key, wanted, held, now).stream()
                    .map(update -> Write.newBuilder().setUpdateSet(update).build())
                    .toList();
        }
        return wanted.values().stream()
                .map(value ->
                        Write.newBuilder().setPut(put(key, value, held, now)).build())
                .toList();
    }

    /** Whether {@link #creation} can write a key with so many values. */
    boolean canCreate(int values) {
        return values == 1 && (type == TypeName.siblings || type == TypeName.linearizable);
    }

    /** A put that needs no read, because the owners refuse it if the key has a value. */
    Write creation(ByteString key, Sibling value, Instant now) {
        PutRequest.Builder put = put(key, value, GetResponse.getDefaultInstance(), now);
        put.getOptionsBuilder().clearAttempt().setIfAbsent(true).setMode(Mode.MODE_STRICT);
        return Write.newBuilder().setPut(put).build();
    }

    Write deletion(ByteString key, GetResponse held) {
        return Write.newBuilder()
                .setDelete(
                        DeleteRequest.newBuilder().setBucket(bucket).setKey(key).setContext(held.getContext()))
                .build();
    }

    private PutRequest.Builder put(ByteString key, Sibling value, GetResponse held, Instant now) {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(key)
                .setValue(value.getValue())
                .setContext(held.getContext());
        if (value.hasExpireTime()) {
            put.setOptions(shortensLinearizable(value, held) ? shortened(value, now) : expiryOf(value, now));
        }
        if (type == TypeName.counter) {
            // No read would find it on a fallback.
            put.getOptionsBuilder().setMode(Mode.MODE_STRICT);
        } else if (held.getContext().isEmpty()) {
            // Earlier releases give no context for an absent key. A later attempt never replaces a sibling.
            put.getOptionsBuilder().setAttempt(2);
        }
        return put;
    }

    /** A compare-and-set with a kept expiry would leave such a key its later one. */
    private boolean shortensLinearizable(Sibling value, GetResponse held) {
        return type == TypeName.linearizable
                && held.getSiblingsList().stream()
                        .anyMatch(present ->
                                present.hasExpireTime() && endOf(present).isAfter(endOf(value)));
    }

    private static Instant endOf(Sibling value) {
        return Instant.ofEpochSecond(
                value.getExpireTime().getSeconds(), value.getExpireTime().getNanos());
    }

    private WriteOptions shortened(Sibling value, Instant now) {
        return namesTimes
                ? WriteOptions.newBuilder().setExpireTime(value.getExpireTime()).build()
                : WriteOptions.newBuilder()
                        .setExpireAfter(Lifetimes.remaining(value, now))
                        .build();
    }

    /** One for each expiry. They may take effect in any order, so each makes room by removing the items that the original lacks. */
    private Collection<UpdateSetRequest.Builder> setUpdates(
            ByteString key, Map<ByteString, Sibling> wanted, GetResponse held, Instant now) {
        List<ByteString> others = held.getSiblingsList().stream()
                .map(Sibling::getValue)
                .filter(item -> !wanted.containsKey(item))
                .toList();
        Map<WriteOptions, UpdateSetRequest.Builder> byExpiry = new LinkedHashMap<>();
        for (Sibling item : wanted.values()) {
            byExpiry.computeIfAbsent(
                            item.hasExpireTime() ? expiryOf(item, now) : WriteOptions.getDefaultInstance(),
                            options -> UpdateSetRequest.newBuilder()
                                    .setBucket(bucket)
                                    .setKey(key)
                                    .addAllRemove(others)
                                    .setOptions(options))
                    .addAdd(item.getValue());
        }
        return byExpiry.values();
    }

    private WriteOptions expiryOf(Sibling value, Instant now) {
        WriteOptions.Builder options = WriteOptions.newBuilder();
        // A linearizable bucket has no longest life, and would end a life that counts from a whole second too early.
        switch (type == TypeName.linearizable ? Expiry.SAME_TIME : expiry) {
            case SAME_TIME -> Lifetimes.keep(List.of(value), now, options);
            case REMAINING_LIFE -> options.setExpireAfter(Lifetimes.remaining(value, now));
        }
        return options.build();
    }
}
