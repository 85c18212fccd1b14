package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.List;

/**
 * Another cluster to which this one replicates, as the ring stores it.
 *
 * @param number of that cluster: part of its dots, and of the marks that wait for it
 * @param addresses peer addresses of some of its nodes; empty once the link is removed. The entry stays, since linking the two again may bring
 *     deleted keys back
 * @param authority certificates in PEM by which that cluster's nodes are trusted; empty if the link has none of its own
 */
public record ClusterLink(String name, String clusterId, int number, List<String> addresses, Bytes authority) {
    /** Each link adds a mark to every write. */
    public static final int MAX_LINKS = 16;

    public static final int MAX_ADDRESSES = 64;

    public static final int MAX_AUTHORITY_BYTES = 16 << 10;

    /** Without an authority. */
    public ClusterLink(String name, String clusterId, int number, List<String> addresses) {
        this(name, clusterId, number, addresses, Bytes.EMPTY);
    }

    public ClusterLink {
        addresses = List.copyOf(addresses);
        Check.argument(Names.isValid(name), "a link's name must be 1 to 64 of A-Z a-z 0-9 . _ -");
        Check.argument(clusterId.length() <= 255, "a cluster id of %d characters", clusterId.length());
        Check.argument(number >= 0 && number < Integer.MAX_VALUE, "cluster number %d is out of range", number);
        Check.argument(
                addresses.size() <= MAX_ADDRESSES,
                "a link takes at most %d addresses, not %d",
                MAX_ADDRESSES,
                addresses.size());
        Check.argument(
                authority.length() <= MAX_AUTHORITY_BYTES,
                "the certificates of a link take at most %d bytes, not %d",
                MAX_AUTHORITY_BYTES,
                authority.length());
    }

    public boolean isActive() {
        return !addresses.isEmpty();
    }

    public ClusterLink removed() {
        return new ClusterLink(name, clusterId, number, List.of());
    }
}
