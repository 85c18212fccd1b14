package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client asks for blocking repair in a bucket whose repair is asynchronous. Only one owner has the value, and repairs are delayed. */
class BlockingReadTest {
    private final MergingWorld world = new MergingWorld(BucketType.LATEST);

    @BeforeEach
    void writeToOneOwner() {
        world.apart(world.a, () -> world.putAt(world.a, "alone"));
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Replicate);
    }

    @Test
    void anOrdinaryReadShowsAValueThatIsOnOneDisk() {
        assertThat(ClientCalls.values(read(false))).containsExactly("alone");
        assertThat(world.entries(Table.DATA)).isOne();
    }

    @Test
    void aBlockingReadAnswersWhenTheOwnersThatItAskedHaveTheValue() {
        CompletableFuture<Result<ClientAnswer>> read = read(true);
        assertThat(read).isNotDone();

        world.cluster.releaseAll();
        world.cluster.deliver();

        assertThat(ClientCalls.values(read)).containsExactly("alone");
        assertThat(world.entries(Table.DATA)).isEqualTo(3);
    }

    private CompletableFuture<Result<ClientAnswer>> read(boolean blockingRepair) {
        ClientGet get = new ClientGet(
                MergingWorld.TYPED,
                Bytes.utf8(MergingWorld.KEY),
                Consistency.ALL,
                OptionalInt.empty(),
                OptionalInt.empty(),
                null,
                null,
                blockingRepair);
        CompletableFuture<Result<ClientAnswer>> done =
                world.cluster.node(world.a).core().router().get(get, null).toCompletableFuture();
        world.cluster.deliver();
        return done;
    }
}
