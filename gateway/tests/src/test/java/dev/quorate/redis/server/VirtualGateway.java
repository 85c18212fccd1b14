package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.MemoryStore;
import dev.quorate.redis.VirtualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The connections of a gateway on virtual time, over a {@link MemoryStore} and without scripts. */
final class VirtualGateway implements AutoCloseable {
    final VirtualLoop loop = new VirtualLoop();
    final MemoryStore store = new MemoryStore(loop::wallMillis);
    final List<String> log = new ArrayList<>();

    Duration deadline = Duration.ofSeconds(2);
    Passwords passwords;
    Capacity capacity = Capacity.ofHeap(512 << 20);

    /** They are made for the first client, with the settings as they are then. */
    Services services;

    private Connections connections;
    private final List<VirtualClient> clients = new ArrayList<>();

    VirtualClient client() {
        if (services == null) {
            GatewaySettings settings =
                    new GatewaySettings(TestGateway.ANY_PORT, null, true, deadline, passwords, null, capacity);
            services = Services.of(settings, store, loop, loop, loop, new SplittableRandom(1), log::add);
            connections = new Connections(services, () -> {});
        }
        VirtualClient client = new VirtualClient(loop);
        connections.add(client);
        clients.add(client);
        return client;
    }

    void pass(int seconds) {
        loop.runFor(Duration.ofSeconds(seconds));
    }

    long requestBytes() {
        return services.requests().usedBytes();
    }

    long replyBytes() {
        return services.replies().usedBytes();
    }

    /** Every test also checks that closed connections give all their memory back. */
    @Override
    public void close() {
        if (services == null) {
            return;
        }
        for (VirtualClient client : clients) {
            var unused = client.close();
        }
        pass(1);
        assertThat(connections.size()).isZero();
        assertThat(requestBytes()).isZero();
        assertThat(replyBytes()).isZero();
    }
}
