package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;

/**
 * The linked cluster from which a ring takes its users.
 *
 * @param clusterId empty if the ring manages its users itself
 * @param ringVersion packed, of that cluster's ring from which the users were last taken
 */
public record UserSource(String clusterId, long ringVersion) {
    public static final UserSource OWN = new UserSource("", 0);

    private static final int MAX_TEXT = 1024;

    public boolean isLinkedCluster() {
        return !clusterId.isEmpty();
    }

    public boolean is(ClusterLink link) {
        return clusterId.equals(link.clusterId());
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(64);
        out.text(clusterId);
        out.fixed64(ringVersion);
        return out.bytes();
    }

    static UserSource decode(ByteReader in) {
        return new UserSource(in.text(MAX_TEXT, "cluster id"), in.fixed64());
    }
}
