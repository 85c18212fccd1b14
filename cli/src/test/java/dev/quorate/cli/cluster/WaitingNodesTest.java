package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.FakeServers;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.testing.Patience;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WaitingNodesTest {
    private static final Duration WAIT = Duration.ofMillis(10);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private final List<String> said = new ArrayList<>();

    /** The request that timed out may have bootstrapped the cluster, and only its repetition can learn that. */
    @Test
    void asksAgainIfANodeDidNotAnswerInTimeEvenIfThatUsedUpTheWait() throws Exception {
        assertThat(foundAfterTimeouts(1)).isPresent();
        assertThat(said).singleElement().asString().startsWith("waiting: ");
    }

    @Test
    void givesUpOnANodeThatNeverAnswers() {
        assertThatThrownBy(() -> foundAfterTimeouts(Integer.MAX_VALUE))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.DEADLINE));
        assertThat(requests).hasValue(2);
    }

    /** Each timeout takes longer than the whole wait. */
    private Optional<InitClusterResponse> foundAfterTimeouts(int timeouts) throws Exception {
        Server node = FakeServers.onAnyPort()
                .addService(new FoundingServiceGrpc.FoundingServiceImplBase() {
                    @Override
                    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> answer) {
                        if (requests.incrementAndGet() <= timeouts) {
                            nanos.addAndGet(WAIT.toNanos() + 1);
                            answer.onError(Status.DEADLINE_EXCEEDED.asException());
                        } else {
                            answer.onNext(InitClusterResponse.getDefaultInstance());
                            answer.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        try {
            List<Endpoint> endpoints = List.of(new Endpoint("127.0.0.1", node.getPort()));
            InitClusterRequest request = InitClusterRequest.getDefaultInstance();
            return new WaitingNodes(endpoints, Patience.LIMIT, said::add, nanos::get)
                    .found(stubs -> stubs.founding().initCluster(request), WAIT, true);
        } finally {
            node.shutdownNow();
        }
    }

    @Test
    void asksLessOftenTheLongerItWaits() {
        assertThat(LongStream.of(0, 10, 3600).map(TimeUnit.SECONDS::toNanos).map(WaitingNodes::pauseMillis))
                .containsExactly(250L, 1250L, 5000L);
    }
}
