package dev.quorate.server.grpc.join;

import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.system.JoinedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The one membership that a node without a ring is going to have. A founder or a member may bring it, on different threads; the first counts. */
final class NewMembership {
    private final Path directory;
    private final CountDownLatch begun = new CountDownLatch(1);
    private @Nullable ClusterSettings settings;

    NewMembership(Path directory) {
        this.directory = directory;
    }

    /** Returns the settings that count, which are on disk. */
    synchronized ClusterSettings begin(ClusterSettings received) throws IOException {
        if (settings == null) {
            JoinedFile.SETTINGS.write(directory, received.encode());
            settings = received;
            begun.countDown();
        }
        return settings;
    }

    synchronized Optional<ClusterSettings> settings() {
        return Optional.ofNullable(settings);
    }

    Optional<ClusterSettings> await(Duration most) throws InterruptedException {
        return begun.await(most.toMillis(), TimeUnit.MILLISECONDS) ? settings() : Optional.empty();
    }
}
