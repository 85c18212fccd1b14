package dev.quorate.server.app;

import dev.quorate.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/**
 * Where a node of {@code kvctl dev up --proxied} reaches its peers through the proxy. The setting {@code members[].via} cannot say that for nodes that join
 * later, so {@code kvctl} keeps a file with lines such as {@code n4 127.0.0.1:8412}. All other nodes read no file.
 */
final class ProxiedPeers {
    /** Names the file. It is no setting, so that no configuration file can turn it on. */
    static final String VARIABLE = "KVNODE_PROXIED_PEERS_FILE";

    private final String file;

    ProxiedPeers(Map<String, String> environment) {
        this.file = environment.getOrDefault(VARIABLE, "");
    }

    /** Reads the file at each call, since a node is added to it just before it joins. */
    SortedMap<NodeId, String> addresses() {
        SortedMap<NodeId, String> addresses = new TreeMap<>();
        if (file.isEmpty()) {
            return addresses;
        }
        try {
            for (String line : Files.readAllLines(Path.of(file))) {
                String[] words = line.split(" ", -1);
                if (words.length != 2) {
                    throw new IllegalArgumentException("'" + line + "' is not an id and an address");
                }
                addresses.put(NodeId.parse(words[0]), words[1]);
            }
        } catch (IOException | IllegalArgumentException unusable) {
            LoggerFactory.getLogger(ProxiedPeers.class)
                    .warn(
                            "{} cannot be read, so connections may avoid the proxy; restart the node with 'kvctl dev': {}",
                            file,
                            unusable.toString());
        }
        return addresses;
    }
}
