package dev.quorate.cli;

import static dev.quorate.cli.FakeSnapshotCluster.reply;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.AwaitStoreJobRequest;
import dev.quorate.proto.admin.v1.AwaitStoreJobResponse;
import dev.quorate.proto.admin.v1.ReserveStoreRequest;
import dev.quorate.proto.admin.v1.ReserveStoreResponse;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.SnapshotStoreServiceGrpc;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.proto.admin.v1.StartStoreJobResponse;
import dev.quorate.proto.admin.v1.StoreProblem;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code snapshot ls --stored} and {@code rm --stored} make of the nodes' answers. */
class StoredSnapshotCommandsTest {
    private final FakeSnapshotCluster cluster = new FakeSnapshotCluster();
    private final List<String> removals = new CopyOnWriteArrayList<>();
    private final SnapshotInStore.Builder friday =
            SnapshotInStore.newBuilder().setName("friday").setLocation("s3://backups/series");

    private volatile StoreProblem.Kind problem = StoreProblem.Kind.KIND_UNAVAILABLE;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Run kvctl(Predicate<StartStoreJobRequest> failsOnFirstNode, String words) {
        cluster.node(1).serve(new Store("n1", failsOnFirstNode));
        cluster.node(2).serve(new Store("n2", job -> false));
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint()), "", words.split(" "));
    }

    @Test
    void aRemovalWithAnUnknownOutcomeIsNotRepeatedOnAnotherNode() {
        Run run = kvctl(StartStoreJobRequest::hasRemove, "snapshot rm --stored friday --yes");

        assertThat(run.exitCode()).as("%s", run).isEqualTo(5);
        assertThat(run.err()).contains("was not confirmed", "kvctl snapshot ls --stored");
        assertThat(removals).containsExactly("n1");
    }

    @Test
    void aRemovalPassesOverANodeWithoutAStoreAndSaysWhatItHasTaken() {
        friday.setState(SnapshotInStore.State.STATE_INCOMPLETE);

        assertThat(kvctl(job -> true, "snapshot rm --stored friday --yes").out())
                .isEqualTo("removed the incomplete upload friday from s3://backups/series\n");
        assertThat(removals).containsExactly("n2");
    }

    @Test
    void aRemovalReadsOnlyTheFolderOfItsOwnCluster() {
        Run run = kvctl(
                job -> !job.hasRemove()
                        && !job.getVerify().getChoice().getClusterId().equals(FakeSnapshotCluster.ID),
                "snapshot rm --stored friday --yes");

        assertThat(run.exitCode()).as("%s", run).isZero();
        assertThat(removals).containsExactly("n1");
    }

    @Test
    void aRemovalGoesOnIfNoCompleteSnapshotHasTheName() {
        problem = StoreProblem.Kind.KIND_MISSING;
        Run run = kvctl(StartStoreJobRequest::hasVerify, "snapshot rm --stored friday --yes");

        assertThat(run.exitCode()).as("%s", run).isZero();
        assertThat(removals).containsExactly("n1");
    }

    @Test
    void theListAdvisesToThawAnArchivedSnapshot() {
        friday.setState(SnapshotInStore.State.STATE_ARCHIVED);
        Run run = kvctl(job -> false, "snapshot ls --stored");

        assertThat(run.out()).as("%s", run).containsPattern("friday +archived");
        assertThat(run.err()).contains("archived files in s3://backups/series. Thaw them");
    }

    private final class Store extends SnapshotStoreServiceGrpc.SnapshotStoreServiceImplBase {
        private final String node;
        private final Predicate<StartStoreJobRequest> fails;
        private volatile boolean failed;

        Store(String node, Predicate<StartStoreJobRequest> fails) {
            this.node = node;
            this.fails = fails;
        }

        @Override
        public void reserveStore(ReserveStoreRequest request, StreamObserver<ReserveStoreResponse> observer) {
            reply(observer, ReserveStoreResponse.newBuilder().setReserved(true).build());
        }

        @Override
        public void startStoreJob(StartStoreJobRequest request, StreamObserver<StartStoreJobResponse> observer) {
            if (request.hasRemove()) {
                removals.add(node);
            }
            failed = fails.test(request);
            reply(observer, StartStoreJobResponse.getDefaultInstance());
        }

        @Override
        public void awaitStoreJob(AwaitStoreJobRequest request, StreamObserver<AwaitStoreJobResponse> observer) {
            AwaitStoreJobResponse.Builder answer = AwaitStoreJobResponse.newBuilder();
            if (failed) {
                answer.getProblemBuilder().setKind(problem).setCause("the store has not answered");
            } else {
                answer.getResultBuilder()
                        .setSnapshot(friday)
                        .getListingBuilder()
                        .addSnapshots(friday);
            }
            reply(observer, answer.build());
        }
    }
}
