package dev.quorate.sdk;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Checks and wire form of the options. What needs N, such as R above N, is the server's to refuse. */
final class Options {
    static final int LARGEST_PAGE = 1000;

    private static final Duration SHORTEST_LIFETIME = Duration.ofMillis(1);
    private static final Duration LONGEST_LIFETIME = Duration.ofDays(3650);

    private Options() {}

    static void checkQuorum(String name, @Nullable Integer number) {
        if (number != null && number < 0) {
            throw new IllegalArgumentException(name + " is " + number + ", below 0");
        }
    }

    static void checkPageSize(int keys) {
        if (keys < 1 || keys > LARGEST_PAGE) {
            throw new IllegalArgumentException("pageSize is " + keys + ", not 1 to " + LARGEST_PAGE);
        }
    }

    static void checkTimeout(@Nullable Duration timeout) {
        if (timeout != null
                && (timeout.isNegative() || timeout.isZero() || timeout.compareTo(QuorateClient.LONGEST_TIMEOUT) > 0)) {
            throw new IllegalArgumentException(
                    "timeout is " + timeout + ", not above 0 and at most " + QuorateClient.LONGEST_TIMEOUT);
        }
    }

    static void checkLifetime(String name, @Nullable Duration lifetime) {
        if (lifetime != null
                && (lifetime.compareTo(SHORTEST_LIFETIME) < 0 || lifetime.compareTo(LONGEST_LIFETIME) > 0)) {
            throw new IllegalArgumentException(
                    name + " is " + lifetime + ", not 1 ms to " + LONGEST_LIFETIME.toDays() + " days");
        }
    }

    static Duration cappedLifetime(Duration lifetime) {
        return lifetime.compareTo(LONGEST_LIFETIME) > 0 ? LONGEST_LIFETIME : lifetime;
    }

    /** For a read that prepares this write. */
    static ReadOptions readingLike(WriteOptions writing) {
        return ReadOptions.DEFAULT.withConsistency(writing.consistency()).withMode(writing.mode());
    }

    static com.google.protobuf.Duration toWire(Duration duration) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(duration.toSeconds())
                .setNanos(duration.toNanosPart())
                .build();
    }

    static Timestamp toWire(Instant time) {
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }

    /** Null when everything is the default, which then costs no bytes. */
    static dev.quorate.proto.kv.v1.@Nullable ReadOptions toWire(ReadOptions options) {
        if (options.consistency() == Consistency.DEFAULT
                && options.r() == null
                && options.pr() == null
                && options.mode() == Mode.DEFAULT) {
            return null;
        }
        var wire = dev.quorate.proto.kv.v1.ReadOptions.newBuilder()
                .setConsistency(toWire(options.consistency()))
                .setMode(toWire(options.mode()));
        if (options.r() != null) {
            wire.setR(options.r());
        }
        if (options.pr() != null) {
            wire.setPr(options.pr());
        }
        return wire.build();
    }

    static dev.quorate.proto.kv.v1.WriteOptions.Builder toWire(WriteOptions options) {
        var wire = dev.quorate.proto.kv.v1.WriteOptions.newBuilder()
                .setConsistency(toWire(options.consistency()))
                .setMode(toWire(options.mode()))
                .setIfAbsent(options.ifAbsent())
                .setIfCurrent(options.ifCurrent())
                .setReturnSiblings(options.returnSiblings());
        if (options.w() != null) {
            wire.setW(options.w());
        }
        if (options.pw() != null) {
            wire.setPw(options.pw());
        }
        return wire;
    }

    static dev.quorate.proto.kv.v1.Consistency toWire(Consistency consistency) {
        return switch (consistency) {
            case DEFAULT -> dev.quorate.proto.kv.v1.Consistency.CONSISTENCY_UNSPECIFIED;
            case ONE -> dev.quorate.proto.kv.v1.Consistency.CONSISTENCY_ONE;
            case QUORUM -> dev.quorate.proto.kv.v1.Consistency.CONSISTENCY_QUORUM;
            case ALL -> dev.quorate.proto.kv.v1.Consistency.CONSISTENCY_ALL;
            case LOCAL_QUORUM -> dev.quorate.proto.kv.v1.Consistency.CONSISTENCY_LOCAL_QUORUM;
        };
    }

    private static dev.quorate.proto.kv.v1.Mode toWire(Mode mode) {
        return switch (mode) {
            case DEFAULT -> dev.quorate.proto.kv.v1.Mode.MODE_UNSPECIFIED;
            case STRICT -> dev.quorate.proto.kv.v1.Mode.MODE_STRICT;
            case SLOPPY -> dev.quorate.proto.kv.v1.Mode.MODE_SLOPPY;
        };
    }
}
