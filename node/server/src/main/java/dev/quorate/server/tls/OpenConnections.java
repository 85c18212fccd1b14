package dev.quorate.server.tls;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The accepted connections of a node with TLS; {@code limits.connections} bounds those of clients. Confined to the event loop. */
public final class OpenConnections {
    /** Of one list. */
    private static final int MOST_HOSTS = 100;

    private final Set<AcceptedConnection> open = new LinkedHashSet<>();

    OpenConnections() {}

    void add(AcceptedConnection connection) {
        open.add(connection);
        var unused = connection.channel.closeFuture().addListener(closed -> open.remove(connection));
    }

    void close(Predicate<AcceptedConnection> which) {
        open.stream().filter(which).toList().forEach(AcceptedConnection::close);
    }

    /** The number of connections by host, as are the other lists. */
    public SortedMap<String, Integer> plaintextClients() {
        return hosts(each -> each.port != Port.PEER && !each.caller.encrypted());
    }

    /** Members, and nodes of linked clusters. */
    public SortedMap<String, Integer> plaintextPeers() {
        return hosts(each -> each.port == Port.PEER && !each.caller.encrypted());
    }

    public SortedMap<String, Integer> withoutCredentials() {
        return hosts(each -> each.anonymous);
    }

    private SortedMap<String, Integer> hosts(Predicate<AcceptedConnection> which) {
        SortedMap<String, Integer> hosts = new TreeMap<>();
        for (AcceptedConnection connection : open) {
            String host = connection.host().getHostAddress();
            if (which.test(connection) && (hosts.size() < MOST_HOSTS || hosts.containsKey(host))) {
                hosts.merge(host, 1, Integer::sum);
            }
        }
        return hosts;
    }
}
