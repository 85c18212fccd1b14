package dev.quorate.core.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ManualStorage;
import dev.quorate.core.SingleNode;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rings with fewer slots than one that the node has taken. */
class RingKeeperTest {
    private final ManualTime time = new ManualTime();
    private final ManualStorage storage = new ManualStorage();
    private final RingState second = SingleNode.RING.edit().paused(true).build();
    private final RingState split = second.edit().split().build();
    private final RingKeeper keeper = newKeeper();
    private final List<RingVersion> oldCopies = new ArrayList<>();

    private RingKeeper newKeeper() {
        return new RingKeeper(SingleNode.ports(time, time, storage, time, new Capacity(1, 1, time))
                .context(SingleNode.ID, SingleNode.RING));
    }

    @BeforeEach
    void load() {
        keeper.diskLoaded(true);
        keeper.onOldCopy(oldCopies::add);
    }

    @Test
    void anEarlierOneWaitsForTheSplitThatIsBeingStored() {
        CompletableFuture<Boolean> synced = storage.holdSyncs();
        List<RingState> whenAdopted = new ArrayList<>();
        keeper.adopt(split, () -> {});
        keeper.adopt(second, () -> whenAdopted.add(keeper.state()));

        synced.complete(true);

        assertThat(whenAdopted).containsExactly(split);
    }

    @Test
    void anEarlierOneDoesNotReplaceTheSplitOnTheDisk() {
        CompletableFuture<Boolean> synced = storage.holdSyncs();
        keeper.adopt(split, () -> {});
        keeper.adopt(second, () -> {});
        synced.complete(true);

        RingKeeper restarted = newKeeper();
        assertThat(restarted.load()).isCompleted();

        assertThat(restarted.version()).isEqualTo(split.version());
    }

    @Test
    void aLaterOneIsIgnored() {
        keeper.adopt(split, () -> {});
        keeper.adopt(second.edit().paused(false).build().edit().paused(true).build(), () -> {});

        assertThat(keeper.state()).isEqualTo(split);
        assertThat(oldCopies).isEmpty();
    }

    @Test
    void oneOfANewGenerationMakesTheDiskAnOldCopy() {
        RingState recovered = second.edit().newGeneration().build();
        keeper.adopt(split, () -> {});
        keeper.adopt(recovered, () -> {});

        assertThat(keeper.state()).isEqualTo(split);
        assertThat(oldCopies).containsExactly(recovered.version());
    }
}
