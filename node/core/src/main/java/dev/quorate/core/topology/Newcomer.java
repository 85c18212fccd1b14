package dev.quorate.core.topology;

import dev.quorate.core.model.Check;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.NodeAddresses;
import java.nio.charset.StandardCharsets;

/**
 * A node that wants to join, as it describes itself.
 *
 * @param uuid of its data directory
 * @param clientAddress host and port where clients will reach it; the other addresses likewise
 * @param level the highest that its release supports
 * @throws IllegalArgumentException for values that the ring must not hold: labels are not empty and have at most {@link #MAX_TEXT_BYTES} bytes, and the
 *     addresses are usable
 */
public record Newcomer(
        String uuid,
        double weight,
        String datacenter,
        String rack,
        String host,
        String clientAddress,
        String peerAddress,
        String adminAddress,
        int level) {
    /** Limit for a label, an address or a uuid. Every node stores those of all members for ever. */
    public static final int MAX_TEXT_BYTES = 255;

    public Newcomer {
        Check.argument(isWeight(weight), "weight %s is not a positive number", weight);
        Check.argument(isLabel(uuid), "'%s' is not a valid id of a data directory", uuid);
        Check.argument(
                isLabel(datacenter) && isLabel(rack) && isLabel(host),
                "'%s', '%s', '%s' are not valid labels of datacenter, rack and host",
                datacenter,
                rack,
                host);
        String problem = new NodeAddresses(clientAddress, peerAddress, adminAddress).problem();
        Check.argument(problem == null, "%s", problem);
    }

    /** A node of this release. */
    public Newcomer(
            String uuid,
            double weight,
            String datacenter,
            String rack,
            String host,
            String clientAddress,
            String peerAddress,
            String adminAddress) {
        this(uuid, weight, datacenter, rack, host, clientAddress, peerAddress, adminAddress, Feature.LATEST_LEVEL);
    }

    static boolean isWeight(double weight) {
        return Double.isFinite(weight) && weight > 0;
    }

    static boolean isLabel(String text) {
        return !text.isEmpty() && fits(text);
    }

    /** False as well for text that changes when it is encoded and decoded, such as half a surrogate pair. */
    private static boolean fits(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_TEXT_BYTES && new String(bytes, StandardCharsets.UTF_8).equals(text);
    }
}
