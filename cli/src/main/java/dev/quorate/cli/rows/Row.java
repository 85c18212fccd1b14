package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one key is to hold.
 *
 * @param bucket as the row names it; empty if it names none
 * @param type of the bucket that it was exported from, if the row says so
 * @param values with their expiries; none to delete the key
 * @param listsValues false if the source can give only one value in a row, so that it may be one item of a set
 */
public record Row(
        Origin origin,
        String bucket,
        @Nullable TypeName type,
        ByteString key,
        List<Sibling> values,
        boolean listsValues) {
    /** About what the objects of a row, or of one of its values, take on the heap. */
    private static final int OVERHEAD_BYTES = 128;

    /** @param line where the row begins; 0 in a source without lines */
    public record Origin(String source, long line) {
        @Override
        public String toString() {
            return line == 0 ? source : source + ", line " + line;
        }
    }

    public Row(Origin origin, String bucket, @Nullable TypeName type, ByteString key, List<Sibling> values) {
        this(origin, bucket, type, key, values, true);
    }

    static Row of(Origin origin, ByteString key, ByteString value, @Nullable Instant expiry) {
        return new Row(origin, "", null, key, List.of(sibling(value, expiry)), false);
    }

    /** Rounds the expiry up to a millisecond, which is the finest that a bucket keeps. */
    static Sibling sibling(ByteString value, @Nullable Instant expiry) {
        Sibling.Builder sibling = Sibling.newBuilder().setValue(value);
        if (expiry != null) {
            Instant end = expiry.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
            sibling.setExpireTime(
                    Timestamp.newBuilder().setSeconds(end.getEpochSecond()).setNanos(end.getNano()));
        }
        return sibling.build();
    }

    public long heapBytes() {
        long bytes = (long) OVERHEAD_BYTES + key.size();
        for (Sibling value : values) {
            bytes += (long) OVERHEAD_BYTES + value.getValue().size();
        }
        return bytes;
    }
}
