package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.server.Capacity;
import dev.quorate.gateway.server.Connections;
import dev.quorate.gateway.server.Resources;
import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.redis.MemoryListings;
import dev.quorate.redis.commands.KeyState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The connections of a gateway on virtual time, over a {@link MemoryStore} and without scripts. */
final class VirtualGateway implements AutoCloseable {
    final VirtualLoop loop;
    final MemoryStore store;
    final List<String> log = new ArrayList<>();

    Duration deadline = Duration.ofSeconds(2);
    boolean independentKeys = true;
    Passwords passwords;
    Capacity capacity = Capacity.ofHeap(512 << 20);

    /** They are made for the first client, with the settings as they are then. */
    Services services;

    private Connections connections;
    private final List<VirtualClient> clients = new ArrayList<>();

    VirtualGateway() {
        loop = new VirtualLoop();
        store = new MemoryStore(loop::wallMillis);
    }

    VirtualGateway(VirtualLoop loop, MemoryStore store) {
        this.loop = loop;
        this.store = store;
    }

    VirtualClient client() {
        if (services == null) {
            ServerSettings server = new ServerSettings(TestGateway.ANY_PORT, null, deadline, null, capacity);
            services = Services.of(
                    new GatewaySettings(server, MemoryListings.BUCKETS, independentKeys, passwords),
                    Resources.of(server, store, KeyState::of, loop, loop, new SplittableRandom(1), log::add),
                    new MemoryListings(store),
                    loop);
            connections = new Connections(new Gateway(services, () -> {}), () -> {});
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
