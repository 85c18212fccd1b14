package dev.quorate.server.grpc.join;

import com.google.rpc.Status;
import dev.quorate.core.founding.Founder;
import dev.quorate.core.founding.FoundingOutcome;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsRequest;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsResponse;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.admin.v1.StoreProblem;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.config.Tuning;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.snapshot.SnapshotCodec;
import dev.quorate.server.grpc.snapshot.StoreCodec;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.system.SystemRandom;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out {@code cluster init} on a node without a ring. Runs on the event loop. */
final class InitGrpcService extends FoundingServiceGrpc.FoundingServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(InitGrpcService.class);

    /** Each attempt takes a thread for each seed. */
    private static final int MOST_ATTEMPTS = 4;

    private final NodeSettings settings;
    private final TransportSecurity security;
    private final Founder.Surroundings surroundings;
    private final RestoreFounder restores;
    private final BlockingCalls blocking;
    private int attempts;

    InitGrpcService(
            NodeSettings settings,
            List<String> seeds,
            SeedCalls calls,
            EventLoop loop,
            TransportSecurity security,
            NodeRestore restore) {
        this.settings = settings;
        this.security = security;
        this.surroundings = new Founder.Surroundings(seeds, calls, loop, new SystemRandom());
        this.restores = new RestoreFounder(surroundings, calls, restore);
        this.blocking = new BlockingCalls(loop);
    }

    @Override
    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> observer) {
        NewCharter charter;
        try {
            charter = new NewCharter(request, settings.replication(), security);
        } catch (IllegalArgumentException invalid) {
            Answers.invalid(observer, "request", invalid.getMessage());
            return;
        }
        Optional<String> problem = attempts < MOST_ATTEMPTS
                ? Tuning.roomProblem(settings.storage(), charter.replication())
                : Optional.of(attempts + " attempts to bootstrap the cluster are under way");
        if (problem.isPresent()) {
            Answers.fail(observer, StatusMapping.foundingRefused(problem.get()));
            return;
        }
        // The attempt goes on without its caller, and must not throw when it answers.
        ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(() -> {});
        attempts++;
        new Founder(surroundings, charter, outcome -> {
                    attempts--;
                    answer(outcome, charter, observer);
                })
                .begin();
    }

    static void answer(FoundingOutcome outcome, NewCharter charter, StreamObserver<InitClusterResponse> observer) {
        if (outcome instanceof FoundingOutcome.Enacted enacted) {
            LOG.info("bootstrapped cluster {}", charter.clusterId(enacted.charter()));
            if (charter.isOwn(enacted.charter())) {
                Answers.send(observer, charter.response(enacted.charter()));
                return;
            }
        }
        if (outcome instanceof FoundingOutcome.Exists exists && charter.isOwnCluster(exists.clusterId())) {
            // This node has not got the ring yet. As a member, it will answer the next repetition.
            Answers.fail(observer, StatusMapping.foundingUnfinished(exists.clusterId()));
            return;
        }
        Answers.fail(observer, refusal(outcome));
    }

    /** For an attempt that has not enacted its own charter. */
    static Status refusal(FoundingOutcome outcome) {
        if (outcome instanceof FoundingOutcome.Enacted enacted) {
            return StatusMapping.alreadyFounded(
                    "An earlier 'cluster init' had begun to bootstrap cluster "
                            + JoinCodec.charter(enacted.charter()).getClusterId()
                            + ". It is complete now, with the options of that one.",
                    false);
        }
        if (outcome instanceof FoundingOutcome.Exists exists) {
            return StatusMapping.alreadyFounded(
                    "The seed " + exists.seed() + " belongs to cluster " + exists.clusterId()
                            + ". Nothing was changed: nodes that wait join that cluster. For a new one, stop all its members first.",
                    false);
        }
        if (outcome instanceof FoundingOutcome.SeedsFailed failed) {
            return StatusMapping.seedsUnavailable(failed.problems().entrySet().stream()
                    .map(seed -> seed.getKey() + ": " + seed.getValue())
                    .collect(Collectors.joining("; ")));
        }
        return StatusMapping.foundingRefused(((FoundingOutcome.NotFounded) outcome).because());
    }

    @Override
    public void listStoredSnapshots(
            ListStoredSnapshotsRequest request, StreamObserver<ListStoredSnapshotsResponse> observer) {
        blocking.answer(
                observer,
                () -> ListStoredSnapshotsResponse.newBuilder()
                        .setListing(StoreCodec.listing(restores.own().session()))
                        .build(),
                failure -> ListStoredSnapshotsResponse.newBuilder()
                        .setProblem(problem(failure))
                        .build());
    }

    @Override
    public void restoreCluster(RestoreClusterRequest request, StreamObserver<RestoreClusterResponse> observer) {
        blocking.answer(
                observer,
                () -> restores.run(request),
                failure -> RestoreClusterResponse.newBuilder()
                        .setProblem(problem(failure))
                        .build());
    }

    /** The node has no id yet, so its address names it. */
    private StoreProblem problem(StoreException failure) {
        return SnapshotCodec.message(failure).toBuilder()
                .setCause(settings.origin().addresses().peer() + ": " + failure.finding())
                .build();
    }
}
