package dev.quorate.cli.cluster;

import com.google.rpc.Status;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.NodeError;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of {@code tls} that a waiting node names when it refuses {@code cluster init} without a certificate. A caller on its machine proves its right
 * by reading them, which one behind a proxy cannot.
 */
record NodeFiles(Path key, List<Endpoint> endpoints) {
    /** Empty unless a node on this machine has named files that this user can read. */
    static Optional<NodeFiles> namedIn(Status refusal, List<Endpoint> asked) {
        String address = NodeError.detail(refusal, "address");
        Path ca = Path.of(NodeError.detail(refusal, "ca"));
        Path key = address.isEmpty() ? ca : Path.of(NodeError.detail(refusal, "key"));
        if (!Files.isRegularFile(key) || !Files.isReadable(key)) {
            return Optional.empty();
        }
        List<Endpoint> local = asked.stream().filter(NodeFiles::isLoopback).toList();
        if (local.isEmpty()) {
            return Optional.empty();
        }
        Credentials.User user = address.isEmpty()
                ? new Credentials.User(null, null, null)
                : new Credentials.User(null, Path.of(NodeError.detail(refusal, "certificate")), key);
        List<Endpoint> endpoints = address.isEmpty() ? local : List.of(Endpoint.parse(address));
        return Optional.of(new NodeFiles(key, Endpoint.with(Credentials.NONE.changed(ca, user), endpoints)));
    }

    private static boolean isLoopback(Endpoint endpoint) {
        InetSocketAddress resolved = new InetSocketAddress(endpoint.host(), endpoint.port());
        return !resolved.isUnresolved() && resolved.getAddress().isLoopbackAddress();
    }
}
