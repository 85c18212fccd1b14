package dev.quorate.server.grpc.admin;

import dev.quorate.core.node.Loops;
import dev.quorate.proto.admin.v1.GetHotKeysRequest;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import dev.quorate.proto.admin.v1.GetLoadRequest;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.monitoring.ClusterPoll;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Serves {@code kvctl top} and {@code kvctl key hot}. Runs on the event loop. */
public final class MonitoringGrpcService extends MonitoringServiceGrpc.MonitoringServiceImplBase {
    private final ClusterPoll poll;
    private final List<HotKeys> hotKeys;
    private final Loops loops;
    private final Defects defects;

    /** @param hotKeys by loop */
    public MonitoringGrpcService(ClusterPoll poll, List<HotKeys> hotKeys, Loops loops, Defects defects) {
        this.loops = loops;
        this.poll = poll;
        this.hotKeys = hotKeys;
        this.defects = defects;
    }

    @Override
    public void getLoad(GetLoadRequest request, StreamObserver<GetLoadResponse> observer) {
        NettyEventLoop.escalateErrorOf(poll.load().whenComplete((load, thrown) -> {
            if (load == null) {
                Answers.fail(observer, defects.report("load", thrown));
            } else {
                Answers.send(observer, load);
            }
        }));
    }

    @Override
    public void getHotKeys(GetHotKeysRequest request, StreamObserver<GetHotKeysResponse> observer) {
        loops.ask(
                loop -> hotKeys.get(loop).samples(),
                samples -> Answers.send(observer, hotKeys.get(Loops.FIRST).report(samples)));
    }
}
