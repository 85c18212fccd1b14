package dev.quorate.server.grpc.admin;

import dev.quorate.core.WholeNode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Clock;
import dev.quorate.proto.admin.v1.AutoscaleServiceGrpc;
import dev.quorate.proto.admin.v1.GetAutoscaleRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.UpdateAutoscaleRequest;
import dev.quorate.proto.admin.v1.UpdateAutoscaleResponse;
import dev.quorate.server.grpc.Answers;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Tells how many nodes the cluster needs, and changes the settings for that. Runs on the event loop. */
public final class AutoscaleGrpcService extends AutoscaleServiceGrpc.AutoscaleServiceImplBase {
    private final NodeId self;
    private final WholeNode whole;
    private final Clock clock;

    public AutoscaleGrpcService(NodeId self, WholeNode whole, Clock clock) {
        this.self = self;
        this.whole = whole;
        this.clock = clock;
    }

    @Override
    public void getAutoscale(GetAutoscaleRequest request, StreamObserver<GetAutoscaleResponse> observer) {
        RingState ring = whole.ring().state();
        Answers.send(
                observer,
                ScalingCodec.decision(whole.autoscaling().decision())
                        .addAllExplanation(ring.scaling().replaces() ? stoppedReplacements() : List.of())
                        .addAllOverdue(whole.replacements().overdue().stream()
                                .map(outlook -> outlook.member().toString())
                                .toList())
                        .setNode(self.toString())
                        .setRingVersion(ring.version().packed())
                        .setSettings(ScalingCodec.settings(ring.scaling(), nowSeconds()))
                        .build());
    }

    @Override
    public void updateAutoscale(UpdateAutoscaleRequest request, StreamObserver<UpdateAutoscaleResponse> observer) {
        long nowSeconds = nowSeconds();
        whole.topology()
                .updateScaling(
                        now -> ScalingCodec.changed(now, request.getSettings(), nowSeconds),
                        Answers.patience(),
                        Answers.onceCommitted(
                                observer,
                                ring -> UpdateAutoscaleResponse.newBuilder()
                                        .setRingVersion(ring.version().packed())
                                        .setSettings(ScalingCodec.settings(ring.scaling(), nowSeconds))
                                        .build()));
    }

    private List<String> stoppedReplacements() {
        return whole.replacements().stoppingBuckets().stream()
                .map(bucket -> "No dead node is replaced"
                        + (bucket.w() == 1 ? ", and no snapshot is taken while a node is down" : "")
                        + ", because the bucket " + bucket.name() + " has R=" + bucket.r() + " and W=" + bucket.w()
                        + ".")
                .toList();
    }

    private long nowSeconds() {
        return clock.wallMillis() / 1000;
    }
}
