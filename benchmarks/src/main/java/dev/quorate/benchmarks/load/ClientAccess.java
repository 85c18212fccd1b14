package dev.quorate.benchmarks.load;

import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.sdk.QuorateClient;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** How a program reaches the nodes of a measurement: their client addresses, and with TLS the authority and a token. */
public record ClientAccess(List<String> addresses, Credentials credentials) {
    public static ClientAccess of(List<String> addresses, ClusterFolder folder) {
        if (!Files.exists(folder.token())) {
            return new ClientAccess(addresses, Credentials.NONE);
        }
        try {
            Credentials.User user =
                    new Credentials.User(Files.readString(folder.token()).strip(), null, null);
            return new ClientAccess(addresses, Credentials.NONE.changed(folder.publicAuthority(), user));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** For a unary client with so many connections to each node. */
    public ClientAccess times(int connections) {
        return new ClientAccess(
                Collections.nCopies(connections, addresses).stream()
                        .flatMap(List::stream)
                        .toList(),
                credentials);
    }

    public QuorateClient.Builder sdk() {
        return credentials.configure(QuorateClient.builder().seeds(addresses));
    }

    public UnaryClient unary(Duration timeout) {
        return new UnaryClient(addresses, credentials, timeout);
    }

    public NettyChannelBuilder channel(String address) {
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget("dns:///" + address);
        credentials.configure(channel, Endpoint.parse(address));
        return channel;
    }
}
