package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.FakeServers;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.testing.Patience;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WaitingNodesTest {
    @Test
    void asksAgainIfANodeDidNotAnswerInTime() throws Exception {
        AtomicBoolean late = new AtomicBoolean(true);
        Server node = FakeServers.onAnyPort()
                .addService(new FoundingServiceGrpc.FoundingServiceImplBase() {
                    @Override
                    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> answer) {
                        if (late.get()) {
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
            List<String> said = new ArrayList<>();
            WaitingNodes waiting =
                    new WaitingNodes(List.of(new Endpoint("127.0.0.1", node.getPort())), Patience.LIMIT, line -> {
                        said.add(line);
                        late.set(false);
                    });

            InitClusterRequest request = InitClusterRequest.getDefaultInstance();
            assertThat(waiting.found(stubs -> stubs.founding().initCluster(request), Patience.LIMIT, true))
                    .isPresent();
            assertThat(said).singleElement().asString().startsWith("waiting: ");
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
