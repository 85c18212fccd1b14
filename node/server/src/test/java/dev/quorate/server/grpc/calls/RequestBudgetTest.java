package dev.quorate.server.grpc.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.runtime.ManualTime;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.SocketBuffers;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The senders hold real buffers, of which 16 MiB are all the memory. */
class RequestBudgetTest {
    private static final int PART_BYTES = 64 << 10;
    private static final int PARTS = 256;

    private final ManualTime time = new ManualTime();
    private final LoopMetrics metrics = new LoopMetrics();
    private final SocketBuffers buffers = new SocketBuffers((long) PARTS * PART_BYTES, none -> {});
    private final RequestBudget budget = new RequestBudget(buffers, time, metrics);
    private final List<Sender> all = new ArrayList<>();

    @AfterEach
    void release() {
        all.forEach(Sender::complete);
    }

    private List<Sender> senders(int count, int parts) {
        return Stream.generate(() -> new Sender().send(parts)).limit(count).toList();
    }

    @Test
    void slowSendersAreLeftAloneWhileThereIsMemory() {
        List<Sender> slow = senders(PARTS / 2 - 1, 1);
        time.pass(Duration.ofMinutes(1));

        assertThat(slow).allMatch(sender -> sender.reading && sender.connected);
    }

    @Test
    void beyondHalfOfTheMemoryOnlyQuickSendersAndAFewSlowOnesAreRead() {
        List<Sender> slow = senders(PARTS * 5 / 8, 1);
        Sender quick = new Sender();
        for (int look = 0; look <= RequestBudget.LOOKS_UNTIL_SLOW; look++) {
            quick.complete().send(1);
            time.pass(RequestBudget.INTERVAL);
        }

        assertThat(quick.reading).isTrue();
        assertThat(slow)
                .allMatch(sender -> sender.connected)
                .filteredOn(sender -> sender.reading)
                .hasSize(RequestBudget.TURNS);
        assertThat(metrics.value("client_connections_paused")).isEqualTo(slow.size() - RequestBudget.TURNS);

        for (int look = 0; look < 5; look++) {
            slow.stream().filter(sender -> sender.reading).forEach(Sender::complete);
            time.pass(RequestBudget.INTERVAL);
        }
        assertThat(slow).allMatch(sender -> sender.connected && sender.reading && sender.held.isEmpty());
        assertThat(metrics.value("client_connections_paused")).isZero();
    }

    @Test
    void aLongUploadGoesOnBesideFrozenSenders() {
        senders(PARTS * 5 / 8, 1);
        time.pass(Duration.ofSeconds(5));
        Sender far = new Sender().send(1);

        for (int look = 0; look < 50; look++) {
            far.readBytes++;
            time.pass(RequestBudget.INTERVAL);
            assertThat(far.reading).isTrue();
        }
    }

    @Test
    void frozenSendersAreDisconnectedAfterThirtySeconds() {
        List<Sender> frozen = senders(PARTS * 5 / 8, 1);
        Sender idle = new Sender();
        time.pass(Duration.ofSeconds(29));
        assertThat(frozen).allMatch(sender -> sender.connected);

        time.pass(Duration.ofSeconds(2));

        assertThat(frozen).noneMatch(sender -> sender.connected);
        assertThat(idle.connected && idle.reading).isTrue();
        assertThat(metrics.value("client_connections_paused")).isZero();
    }

    @Test
    void beyondThreeQuartersTheLargestAreDisconnected() {
        List<Sender> small = senders(PARTS * 5 / 8, 1);
        Sender large = new Sender().send(PARTS / 5);

        time.pass(RequestBudget.INTERVAL);

        assertThat(large.connected).isFalse();
        assertThat(small).allMatch(sender -> sender.connected);
    }

    @Test
    void oneLongPassOfTheLoopCannotUseTheMemoryUp() {
        senders(4 * PARTS, 1);

        assertThat(buffers.pinnedDirectMemory()).isLessThan(buffers.directBytes());
        assertThat(budget.admits(new Sender(), RequestBudget.SMALL_READ_BYTES)).isTrue();
    }

    private final class Sender implements RequestBudget.Sender {
        final List<ByteBuf> held = new ArrayList<>();
        boolean reading = true;
        boolean connected = true;
        long readBytes;
        private long completed;

        Sender() {
            budget.add(this);
            all.add(this);
        }

        Sender send(int parts) {
            for (int part = 0; part < parts; part++) {
                held.add(buffers.directBuffer(PART_BYTES));
                readBytes += PART_BYTES;
                budget.admits(this, PART_BYTES);
            }
            return this;
        }

        Sender complete() {
            held.forEach(ByteBuf::release);
            held.clear();
            completed++;
            return this;
        }

        @Override
        public long heldBytes() {
            return (long) held.size() * PART_BYTES;
        }

        @Override
        public long progress() {
            return completed;
        }

        @Override
        public long readBytes() {
            return readBytes;
        }

        @Override
        public void setReading(boolean reads) {
            reading = reads;
        }

        @Override
        public void disconnect(String why) {
            connected = false;
            complete();
            budget.remove(this);
        }
    }
}
