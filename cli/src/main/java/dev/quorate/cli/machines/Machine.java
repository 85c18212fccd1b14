package dev.quorate.cli.machines;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One machine of a provider.
 *
 * @param host the host label of its node, or the host of its peer address; or the first parts of either, up to a dot
 * @param since when it was ordered; null if the provider does not know
 * @param ended whether the provider knows that no node runs on it
 */
public record Machine(
        String name, String host, String rack, @Nullable Instant since, boolean ended) {
    /** Whether a node with this host label or address is on this machine. */
    public boolean isAt(String nodeHost) {
        return nodeHost.regionMatches(true, 0, host, 0, host.length())
                && (nodeHost.length() == host.length() || nodeHost.charAt(host.length()) == '.');
    }
}
