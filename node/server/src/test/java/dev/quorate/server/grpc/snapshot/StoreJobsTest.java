package dev.quorate.server.grpc.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.server.store.NodeStore;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import dev.quorate.server.store.StoreSettings;
import dev.quorate.testing.Patience;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreJobsTest {
    private final CompletableFuture<StoreJobResult> end = new CompletableFuture<>();
    private long nanos;
    private final StoreJobs jobs =
            new StoreJobs(new NodeStore(Optional.empty(), StoreSettings::bytesPerSecond), () -> nanos);

    @AfterEach
    void endJobs() {
        end.complete(StoreJobResult.getDefaultInstance());
    }

    private String problemOf(String id) {
        return jobs.await(id, Patience.LIMIT)
                .toCompletableFuture()
                .join()
                .getProblem()
                .getCause();
    }

    @Test
    void aSecondCommandWaitsUntilTheFirstHasFallenSilentAndThenEndsItsJob() throws StoreException {
        CompletableFuture<StoreSession> session = new CompletableFuture<>();
        assertThat(jobs.reserve("first")).isTrue();
        jobs.start("upload", "first", store -> {
            session.complete(store);
            return end.join();
        });
        nanos += StoreJobs.TAKEN_OVER_AFTER.toNanos();
        jobs.renew("first");
        jobs.release("second");
        assertThat(jobs.reserve("second")).isFalse();

        nanos += StoreJobs.TAKEN_OVER_AFTER.toNanos();
        assertThat(jobs.reserve("second")).isTrue();
        assertThat(problemOf("upload")).contains("cancelled");
        assertThatThrownBy(() -> session.join().delete("file")).hasMessageContaining("cancelled");
        assertThat(jobs.reserve("first")).isFalse();
    }

    @Test
    void anAbandonedReservationEndsButThreadsThatHangStillCount() throws StoreException {
        jobs.reserve("killed");
        for (int number = 0; number < StoreJobs.MOST_RUNNING; number++) {
            jobs.start("job" + number, "killed", store -> end.join());
            jobs.start("job" + number, "killed", store -> end.join());
        }
        nanos += StoreJobs.ABANDONED_AFTER.toNanos();
        jobs.expire();

        assertThat(jobs.isReserved()).isFalse();
        assertThat(problemOf("job0")).contains("its job is gone");
        assertThatThrownBy(() -> jobs.start("more", "next", store -> end.join()))
                .hasMessageContaining("which is the limit");
    }
}
