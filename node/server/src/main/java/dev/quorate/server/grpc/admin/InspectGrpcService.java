package dev.quorate.server.grpc.admin;

import dev.quorate.core.NodeCore;
import dev.quorate.core.coordination.Coordinator.Placement;
import dev.quorate.core.coordination.Inspection;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.admin.v1.GetPlacementRequest;
import dev.quorate.proto.admin.v1.GetPlacementResponse;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.kv.KvCodec;
import dev.quorate.server.grpc.kv.KvGrpcService;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Shows where a key is stored, and what each replica has of it. */
public final class InspectGrpcService extends InspectServiceGrpc.InspectServiceImplBase {
    /** Limit for the values of all replicas; the rest of the message is for contexts and versions. */
    private static final int VALUE_BYTES = KvGrpcService.MESSAGE_BYTES / 4 * 3;

    /** At one time. Each takes the memory of all replicas of a key until its caller has read the answer: several megabytes for a key with many siblings. */
    static final int INSPECTIONS = 16;

    private final NodeCore core;
    private final Defects defects;
    private int inspections;

    public InspectGrpcService(NodeCore core, Defects defects) {
        this.core = core;
        this.defects = defects;
    }

    @Override
    public void getPlacement(GetPlacementRequest request, StreamObserver<GetPlacementResponse> observer) {
        core.shard()
                .placement(KvCodec.bucketName(request.getBucket()), ProtoValues.copyOf(request.getKey()))
                .match(
                        placement -> Answers.send(observer, placement(placement)),
                        failure -> Answers.fail(observer, failure));
    }

    @Override
    public void inspectKey(InspectKeyRequest request, StreamObserver<InspectKeyResponse> observer) {
        if (inspections >= INSPECTIONS) {
            String cause = "this node already inspects " + inspections + " keys";
            Answers.fail(observer, Failure.of(Failure.Kind.OVERLOADED).with("cause", cause));
            return;
        }
        String bucket = KvCodec.bucketName(request.getBucket());
        var placed = core.shard().placement(bucket, ProtoValues.copyOf(request.getKey()));
        int slot = placed.match(Placement::slot, failure -> -1);
        var collected = core.router().inspect(bucket, ProtoValues.copyOf(request.getKey()), null);
        takePlace((ServerCallStreamObserver<InspectKeyResponse>) observer, collected.toCompletableFuture());
        NettyEventLoop.escalateErrorOf(collected.whenComplete((result, thrown) -> {
            if (result == null) {
                Answers.fail(observer, defects.report("inspect", thrown));
                return;
            }
            result.match(
                    inspections -> Answers.send(observer, response(slot, inspections)),
                    failure -> Answers.fail(observer, failure));
        }));
    }

    /** Counts the inspection until the call is over and all replicas have answered: a cancelled call still waits for them. */
    private void takePlace(ServerCallStreamObserver<?> call, CompletableFuture<?> collected) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        call.setOnCloseHandler(() -> closed.complete(null));
        call.setOnCancelHandler(() -> closed.complete(null));
        inspections++;
        var unused = CompletableFuture.allOf(closed, collected).whenComplete((both, thrown) -> inspections--);
    }

    private static GetPlacementResponse placement(Placement placement) {
        return GetPlacementResponse.newBuilder()
                .setHash(ProtoValues.wrap(placement.hash().toBytes()))
                .setSlot(placement.slot())
                .addAllOwners(ProtoValues.names(placement.owners()))
                .addAllFallbacks(ProtoValues.names(placement.fallbacks()))
                .build();
    }

    private InspectKeyResponse response(int slot, List<Inspection> inspections) {
        int longest = longestValue(inspections);
        InspectKeyResponse.Builder response =
                InspectKeyResponse.newBuilder().setSlot(slot).setValuesCutTo(longest);
        for (Inspection inspection : inspections) {
            InspectKeyResponse.Replica.Builder replica = InspectKeyResponse.Replica.newBuilder()
                    .setNode(inspection.node().toString())
                    .setError(inspection.error().orElse(""))
                    .setBehind(inspection.behind())
                    .setOwner(inspection.owner())
                    .addAllHintedFor(ProtoValues.names(inspection.hintedFor()));
            VersionedObject object = inspection.object();
            if (object != null) {
                replica.setPresent(true).addAllContext(object.context().describe());
                for (Sibling sibling : object.siblings()) {
                    replica.addSiblings(shorten(KvCodec.sibling(sibling), longest));
                }
            }
            Intent intent = inspection.intent();
            if (intent != null) {
                replica.setIntent(intent(intent));
            }
            response.addReplicas(replica);
        }
        return response.build();
    }

    private InspectKeyResponse.Intent intent(Intent intent) {
        Key record = intent.run().record();
        Intent.NextValue next = intent.next();
        return InspectKeyResponse.Intent.newBuilder()
                .setRecord(HexFormat.of().formatHex(record.bytes().toByteArray()))
                .addAllRecordOwners(ProtoValues.names(core.shard().ownersOf(record)))
                .setStartTime(ProtoValues.timestamp(intent.startMillis()))
                .setChange(next == null ? "check" : next.kind() == Sibling.Content.TOMBSTONE ? "delete" : "put")
                .build();
    }

    /** The length to which values are cut, because each replica may have as much data as fits in one answer. 0 if all values fit. */
    private static int longestValue(List<Inspection> inspections) {
        long bytes = 0;
        int values = 0;
        for (Inspection inspection : inspections) {
            VersionedObject object = inspection.object();
            for (Sibling sibling : object == null ? List.<Sibling>of() : object.siblings()) {
                bytes += sibling.value().length();
                values++;
            }
        }
        return bytes <= VALUE_BYTES ? 0 : VALUE_BYTES / values;
    }

    private static dev.quorate.proto.kv.v1.Sibling shorten(dev.quorate.proto.kv.v1.Sibling sibling, int longest) {
        return longest == 0 || sibling.getValue().size() <= longest
                ? sibling
                : sibling.toBuilder()
                        .setValue(sibling.getValue().substring(0, longest))
                        .build();
    }
}
