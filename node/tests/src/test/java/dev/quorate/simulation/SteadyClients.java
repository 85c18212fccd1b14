package dev.quorate.simulation;

import dev.quorate.core.Router;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** Clients that write a new key and read it, one request at a time and without retries. They all ask the first node, which must keep running. */
final class SteadyClients {
    private static final int CLIENTS = 4;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final SimWorld world;
    private final SimProcess asked;
    private final List<Request> requests = new ArrayList<>();
    private long periodBeganNanos;
    private int keys;

    /** @param ended from the beginning of the period */
    record Request(int client, Duration ended, Result<ClientAnswer> result) {
        boolean failed() {
            return !(result instanceof Result.Answered);
        }
    }

    SteadyClients(Fleet fleet) {
        world = fleet.world();
        asked = fleet.first().process(1);
        periodBeganNanos = world.now();
        for (int client = 0; client < CLIENTS; client++) {
            ask(client, null);
        }
    }

    /** The requests that have ended since the last call. A new period begins. */
    List<Request> take() {
        List<Request> ended = List.copyOf(requests);
        requests.clear();
        periodBeganNanos = world.now();
        return ended;
    }

    static ClientWrite put(Bytes key, Bytes value) {
        return new ClientWrite(
                Bucket.DEFAULT_NAME,
                key,
                value,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    /** @param written the key to read; null to write a new one */
    private void ask(int client, Bytes written) {
        Bytes key = written == null ? Bytes.utf8("key" + keys++) : written;
        asked.loop()
                .run(() -> send(asked.core().router(), key, written == null).thenAccept(result -> {
                    requests.add(new Request(client, Duration.ofNanos(world.now() - periodBeganNanos), result));
                    world.after(
                            PAUSE.toNanos(),
                            SimWorld.CLIENT_LANES,
                            SimWorld.EventKind.CLIENT,
                            () -> ask(client, written == null ? key : null));
                }));
    }

    private static CompletionStage<Result<ClientAnswer>> send(Router router, Bytes key, boolean write) {
        ClientGet get = new ClientGet(
                Bucket.DEFAULT_NAME, key, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);
        return write ? router.write(put(key, key), TIMEOUT) : router.get(get, TIMEOUT);
    }
}
