package dev.quorate.server.grpc.admin;

import dev.quorate.core.NodeCore;
import dev.quorate.core.hints.HintDelivery.HintStatus;
import dev.quorate.core.hints.HintDelivery.Purged;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Failure;
import dev.quorate.proto.admin.v1.HintBacklog;
import dev.quorate.proto.admin.v1.HintServiceGrpc;
import dev.quorate.proto.admin.v1.ListHintsRequest;
import dev.quorate.proto.admin.v1.ListHintsResponse;
import dev.quorate.proto.admin.v1.PurgeHintsRequest;
import dev.quorate.proto.admin.v1.PurgeHintsResponse;
import dev.quorate.proto.admin.v1.ReplayHintsRequest;
import dev.quorate.proto.admin.v1.ReplayHintsResponse;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.stub.StreamObserver;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Shows, delivers and deletes the hints that this node stores for other owners. Runs on the event loop. */
public final class HintGrpcService extends HintServiceGrpc.HintServiceImplBase {
    private final NodeId self;
    private final NodeCore core;
    private final Defects defects;

    public HintGrpcService(NodeId self, NodeCore core, Defects defects) {
        this.self = self;
        this.core = core;
        this.defects = defects;
    }

    @Override
    public void listHints(ListHintsRequest request, StreamObserver<ListHintsResponse> observer) {
        core.ask(shard -> shard.hints().status(), all -> Answers.send(observer, response(HintStatus.sum(all))));
    }

    private ListHintsResponse response(List<HintStatus> backlogs) {
        ListHintsResponse.Builder response = ListHintsResponse.newBuilder().setNode(self.toString());
        List<NodeId> worthWaiting = core.whole().autoscaling().hintsWorthWaitingFor(backlogs);
        for (HintStatus status : backlogs) {
            response.addBacklogs(HintBacklog.newBuilder()
                    .setOwner(status.owner().toString())
                    .setKeys(status.keys())
                    .setBytes(status.bytes())
                    .setSince(ProtoValues.timestamp(status.sinceMillis()))
                    .setReachable(status.reachable())
                    .setWorthWaiting(worthWaiting.contains(status.owner()))
                    .setState(status.state()));
        }
        return response.build();
    }

    @Override
    public void replayHints(ReplayHintsRequest request, StreamObserver<ReplayHintsResponse> observer) {
        NodeId owner = owner(request.getOwner());
        if (owner == null && !request.getOwner().isEmpty()) {
            Answers.fail(observer, notAnOwner(request.getOwner()));
            return;
        }
        core.tell(shard -> shard.hints().replay(owner));
        Answers.send(observer, ReplayHintsResponse.getDefaultInstance());
    }

    @Override
    public void purgeHints(PurgeHintsRequest request, StreamObserver<PurgeHintsResponse> observer) {
        NodeId owner = owner(request.getOwner());
        if (owner == null) {
            Answers.fail(observer, notAnOwner(request.getOwner()));
            return;
        }
        NettyEventLoop.escalateErrorOf(core.call(shard -> shard.hints().purge(owner))
                .thenApply(Purged::sum)
                .whenComplete((purged, thrown) -> {
                    if (purged == null) {
                        Answers.fail(observer, defects.report("purge hints", thrown));
                        return;
                    }
                    if (!purged.problem().isEmpty()) {
                        Failure failure = Failure.of(Failure.Kind.OVERLOADED)
                                .with("node", self)
                                .with("purged", purged.dropped())
                                .with("cause", purged.problem());
                        Answers.fail(observer, failure);
                        return;
                    }
                    var answer = PurgeHintsResponse.newBuilder().setPurged(purged.dropped());
                    Answers.send(observer, answer.build());
                }));
    }

    private static @Nullable NodeId owner(String name) {
        try {
            return NodeId.parse(name);
        } catch (IllegalArgumentException noNode) {
            return null;
        }
    }

    private static Failure notAnOwner(String name) {
        return StatusMapping.invalidField("owner", "'" + name + "' is not a node id such as n2");
    }
}
