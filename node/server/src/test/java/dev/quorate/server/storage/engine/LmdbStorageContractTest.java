package dev.quorate.server.storage.engine;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.StorageContractTest;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.StorageConfig.ReadMode;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The port's contract over real files, with limits so small that every law flushes and changes segments. */
class LmdbStorageContractTest {
    private static final int SEEDS = 15;

    abstract static class WithHashesAsKeys extends StorageContractTest {
        @Override
        protected Bytes fitted(Bytes key) {
            return Bytes.owning(Arrays.copyOf(key.unsafeArray(), KeyHash.LENGTH));
        }

        @Override
        protected int seeds() {
            return SEEDS;
        }
    }

    @Nested
    class ReadOnTheLoop extends WithHashesAsKeys {
        @Override
        protected Host newHost() {
            return new RealStorageHost(directory -> small(directory, ReadMode.LOOP));
        }
    }

    @Nested
    @Tag("full")
    class ReadInThePool extends WithHashesAsKeys {
        @Override
        protected Host newHost() {
            return new RealStorageHost(directory -> small(directory, ReadMode.POOL));
        }
    }

    @Nested
    @Tag("full")
    class OnTheLastOfFourLoops extends WithHashesAsKeys {
        @Override
        protected Host newHost() {
            return new RealStorageHost(directory -> small(directory, ReadMode.POOL), 4);
        }

        @Override
        protected int seeds() {
            return SEEDS / 2;
        }
    }

    static StorageConfig small(Path directory, ReadMode reads) {
        return new StorageConfig(
                directory,
                2 << 20,
                512 << 10,
                2048,
                Duration.ofMillis(50),
                64 << 20,
                0,
                0,
                reads,
                2,
                Patience.LIMIT,
                0);
    }
}
