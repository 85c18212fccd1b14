package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import com.google.protobuf.Timestamp;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A Duration or a Timestamp on the wire, which have the same fields. One that exceeds the range of its type stays far beyond every limit. */
final class TimeFields implements FieldReader.Mergeable {
    /** The end of the year 9999. */
    private static final long LAST_TIMESTAMP_SECONDS = 253_402_300_799L;

    private static final long YEAR_SECONDS = 31_536_000;

    private long seconds;
    private int nanos;

    static TimeFields of(long seconds, int nanos) {
        TimeFields time = new TimeFields();
        time.seconds = seconds;
        time.nanos = nanos;
        return time;
    }

    /** @param earlier null if this is the first occurrence of the field */
    static TimeFields merged(FieldReader in, @Nullable TimeFields earlier) throws IOException {
        return in.mergeInto(earlier == null ? new TimeFields() : earlier);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Timestamp.SECONDS_FIELD_NUMBER | VARINT -> seconds = in.int64();
                case Timestamp.NANOS_FIELD_NUMBER | VARINT -> nanos = in.int32();
                default -> in.skip();
            }
        }
    }

    Duration duration() {
        return Duration.ofSeconds(Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, seconds)), nanos);
    }

    /** Limited to a year, since longer ones would overflow. Core limits it further. */
    Duration timeout() {
        return Duration.ofSeconds(
                Math.max(-1, Math.min(YEAR_SECONDS, seconds)), Math.max(0, Math.min(999_999_999, nanos)));
    }

    /** Rounded up. */
    long epochMillis() {
        long bounded = Math.max(-LAST_TIMESTAMP_SECONDS, Math.min(seconds, LAST_TIMESTAMP_SECONDS));
        return 1000 * bounded - Math.floorDiv(-(long) nanos, 1_000_000);
    }
}
