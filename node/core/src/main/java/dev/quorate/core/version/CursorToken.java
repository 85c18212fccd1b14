package dev.quorate.core.version;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.model.SipHash;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link ChangeCursor} to the signed bytes that its consumer keeps. Immutable.
 *
 * <pre>
 * u8 version = 1 | varint since ring, ring, horizon, pace | { varint node, u64 log id, u64 stamp } | 16 bytes of signature
 * </pre>
 *
 * <p>The pace has the time of catching up in its low 48 bits, and the idle time above them.
 */
public final class CursorToken {
    private static final int VERSION = 1;
    private static final int TIME_BITS = 48;
    private static final long TIME_MASK = (1L << TIME_BITS) - 1;

    private final SipHash signer;

    /** Linked clusters share their key, so the number tells their cursors apart. */
    public CursorToken(Bytes clusterKey, int clusterNumber) {
        this.signer = ContextToken.signer(clusterKey, "change cursor " + clusterNumber);
    }

    /** @param filters all that must stay the same from page to page */
    public Bytes seal(Bytes filters, ChangeCursor cursor) {
        ByteWriter out = new ByteWriter(128);
        out.varint(VERSION);
        out.varint(cursor.sinceRing());
        out.varint(cursor.ring());
        out.varint(cursor.horizonSeconds());
        out.varint((long) cursor.idleMillis() << TIME_BITS | (cursor.caughtUpMillis() & TIME_MASK));
        cursor.positions().forEach((member, position) -> {
            out.varint(member.number());
            out.fixed64(position.logId());
            out.fixed64(position.stamp());
        });
        return signed(filters, out.bytes());
    }

    private Bytes signed(Bytes filters, Bytes body) {
        Bytes content = signer.hash(filters.unsafeArray()).toBytes().concat(body);
        return body.concat(signer.hash(content.unsafeArray()).toBytes());
    }

    /** Null unless {@link #seal} made the token for these filters. */
    public @Nullable ChangeCursor open(Bytes filters, Bytes token) {
        Bytes body = Bytes.owning(Arrays.copyOf(token.unsafeArray(), Math.max(0, token.length() - KeyHash.LENGTH)));
        ByteReader in = new ByteReader(body);
        if (!signed(filters, body).equals(token) || in.varint() != VERSION) {
            return null;
        }
        long sinceRing = in.varint();
        long ring = in.varint();
        int horizonSeconds = (int) in.varint();
        long pace = in.varint();
        return new ChangeCursor(
                sinceRing, ring, horizonSeconds, pace & TIME_MASK, (int) (pace >>> TIME_BITS), positions(in));
    }

    private static SortedMap<NodeId, ChangeCursor.LogPosition> positions(ByteReader in) {
        SortedMap<NodeId, ChangeCursor.LogPosition> positions = new TreeMap<>();
        while (in.left() > 0) {
            positions.put(new NodeId((int) in.varint()), new ChangeCursor.LogPosition(in.fixed64(), in.fixed64()));
        }
        return positions;
    }
}
