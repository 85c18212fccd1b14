package dev.quorate.server.grpc.join;

import dev.quorate.core.founding.Founder;
import dev.quorate.core.founding.FoundingOutcome;
import dev.quorate.core.founding.SeedTransport;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.config.Tuning;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.StatusMapping;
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
    private int attempts;

    InitGrpcService(
            NodeSettings settings,
            List<String> seeds,
            SeedTransport calls,
            EventLoop loop,
            TransportSecurity security) {
        this.settings = settings;
        this.security = security;
        this.surroundings = new Founder.Surroundings(seeds, calls, loop, new SystemRandom());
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

    private static void answer(
            FoundingOutcome outcome, NewCharter charter, StreamObserver<InitClusterResponse> observer) {
        if (outcome instanceof FoundingOutcome.Enacted enacted) {
            String id = charter.clusterId(enacted.charter());
            LOG.info("bootstrapped cluster {}", id);
            if (charter.isOwn(enacted.charter())) {
                Answers.send(observer, charter.response(enacted.charter()));
            } else {
                Answers.fail(
                        observer,
                        StatusMapping.alreadyFounded(
                                "An earlier 'cluster init' had begun to bootstrap cluster " + id
                                        + ". It is complete now, with the options of that one.",
                                false));
            }
        } else if (outcome instanceof FoundingOutcome.Exists exists) {
            Answers.fail(
                    observer,
                    StatusMapping.alreadyFounded(
                            "The seed " + exists.seed() + " belongs to cluster " + exists.clusterId()
                                    + ". Nothing was changed: nodes that wait join that cluster. For a new one, stop all its members first.",
                            false));
        } else if (outcome instanceof FoundingOutcome.SeedsFailed failed) {
            Answers.fail(
                    observer,
                    StatusMapping.seedsUnavailable(failed.problems().entrySet().stream()
                            .map(seed -> seed.getKey() + ": " + seed.getValue())
                            .collect(Collectors.joining("; "))));
        } else if (outcome instanceof FoundingOutcome.NotFounded refused) {
            Answers.fail(observer, StatusMapping.foundingRefused(refused.because()));
        }
    }
}
