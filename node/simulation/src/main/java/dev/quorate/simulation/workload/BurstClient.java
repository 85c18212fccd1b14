package dev.quorate.simulation.workload;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * A client that is silent for over a second, and then uses all its keys at once, as a batch job or a serverless function does. Its bursts are many times its
 * retry budget, and it learns of a fault only from them.
 */
final class BurstClient {
    /** Above the number of the {@link CutOffProbe}. */
    private static final int NUMBER = 72;

    private static final int KEYS_PER_BUCKET = 6;
    private static final int RETRY_RESERVE = 2;

    private final Stage stage;
    private final RoutedClient client;
    private final SimRandom random;
    private final long untilNanos;
    private final List<MergingSession> merging = new ArrayList<>();
    private final List<RegisterSession> registers = new ArrayList<>();

    BurstClient(Stage stage, List<Bucket> buckets) {
        this.stage = stage;
        this.client = new RoutedClient(stage, NUMBER, RETRY_RESERVE, false);
        this.random = stage.world().random("bursts", 0);
        this.untilNanos = stage.world().now() + client.cluster.setup().chaosNanos();
        for (int number = 0; number < KEYS_PER_BUCKET; number++) {
            for (Bucket bucket : buckets) {
                String name = stage.key("burst-" + bucket.type().text() + number);
                if (bucket.type() == BucketType.LINEARIZABLE) {
                    registers.add(new RegisterSession(client, bucket, name));
                } else {
                    merging.add(new MergingSession(client, stage.findings(), bucket, name, true));
                }
            }
        }
    }

    void burstAfterSilence() {
        long silenceNanos = Attempts.RECENT_NANOS * random.between(110, 200) / 100;
        if (stage.world().now() + silenceNanos < untilNanos) {
            client.channel.after(silenceNanos, () -> {
                stage.calls().met("routed_bursts");
                merging.forEach(session -> session.act(random));
                registers.forEach(session -> session.act(random));
                client.whenIdle(this::burstAfterSilence);
            });
        }
    }

    List<RoutedCall> awaitAll() {
        return client.awaitAll();
    }

    void check() {
        client.readAndCheck(merging, registers, stage.findings());
    }
}
