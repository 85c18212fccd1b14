package dev.quorate.cli.connect;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The node that must answer at an address from a file or from another node. Meanwhile, another cluster may listen there.
 *
 * @param data its data directory; null for a node on any machine
 * @param known whether the process at the address is known to be that node. If not, it must identify itself before the first request: a copy
 *     of the folder has the same id
 */
public record ExpectedNode(String clusterId, @Nullable Path data, boolean known) {
    /** A member at an address that another member has given. */
    public static ExpectedNode of(String clusterId) {
        return new ExpectedNode(clusterId, null, true);
    }

    public static ExpectedNode of(ClusterFolder folder, ClusterFile cluster, ClusterFile.Node node) {
        ProcessIdentity process = node.process();
        boolean known = process != null && process.alive() && process.sharesNetwork();
        return new ExpectedNode(cluster.clusterId(), folder.data(node), known);
    }
}
