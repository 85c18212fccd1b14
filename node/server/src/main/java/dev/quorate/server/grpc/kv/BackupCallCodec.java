package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientHold;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.LockCensus;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import dev.quorate.proto.kv.v1.HoldChangesResponse;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsResponse;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The messages of the two calls with which a backup gets whole transactions. */
final class BackupCallCodec {
    /** As many as a cluster can have. */
    private static final int MAX_BUCKETS = 1000;

    private BackupCallCodec() {}

    static Result<ClientPause> pause(PauseTransactionsRequest request) {
        var given = request.getDuration();
        Duration duration = Duration.ofSeconds(Math.max(-1, Math.min(given.getSeconds(), Integer.MAX_VALUE)))
                .plusMillis(Math.floorDiv(given.getNanos(), 1_000_000));
        if (request.hasDuration() && (duration.toMillis() < 1 || duration.compareTo(ClientPause.MAX_DURATION) > 0)) {
            return invalid(
                    "duration",
                    "it must be 1 to " + ClientPause.MAX_DURATION.toMillis() + " ms, not " + duration.toMillis());
        }
        if (request.hasDuration() && request.getPauseId() == 0) {
            return invalid("pause_id", "a pause needs one that is not 0");
        }
        if (request.getBucketsCount() > MAX_BUCKETS) {
            return tooMany("buckets", MAX_BUCKETS, request.getBucketsCount());
        }
        if (request.getSinceCount() > ClientPause.MAX_SINCE) {
            return tooMany("since", ClientPause.MAX_SINCE, request.getSinceCount());
        }
        List<LockCensus> since = new ArrayList<>();
        for (ByteString counts : request.getSinceList()) {
            try {
                since.add(LockCensus.decode(ProtoValues.copyOf(counts)));
            } catch (IllegalArgumentException damaged) {
                return invalid("since", "it is damaged; send the counts of an earlier answer unchanged");
            }
        }
        List<NodeId> unread;
        try {
            unread = request.getUnreadNodesList().stream()
                    .map(NodeId::parse)
                    .distinct()
                    .toList();
        } catch (IllegalArgumentException noId) {
            return invalid("unread_nodes", String.valueOf(noId.getMessage()));
        }
        return Result.of(
                new ClientPause(List.copyOf(request.getBucketsList()), since, unread, request.getPauseId(), duration));
    }

    static void paused(FieldWriter out, ClientPause.PauseAnswer answer) {
        PauseTransactionsResponse.Builder response = PauseTransactionsResponse.newBuilder()
                .setCounts(ProtoValues.wrap(answer.census().encode()))
                .addAllMissingNodes(
                        answer.census().missing().stream().map(NodeId::toString).toList());
        for (ClientPause.BucketLocks bucket : answer.buckets()) {
            response.addBucketsBuilder()
                    .setName(bucket.name())
                    .setId(bucket.id())
                    .setN(bucket.n())
                    .setHasLocks(bucket.hasLocks())
                    .addAllQuiet(bucket.quiet());
        }
        out.fieldsOf(response.build());
    }

    static Result<ClientHold> hold(HoldChangesRequest request) {
        if (request.getBackupId() == 0) {
            return invalid("backup_id", "it must not be 0");
        }
        return request.getBucketsCount() > MAX_BUCKETS
                ? tooMany("buckets", MAX_BUCKETS, request.getBucketsCount())
                : Result.of(new ClientHold(request.getBackupId(), List.copyOf(request.getBucketsList())));
    }

    static void held(FieldWriter out, ClientHold.HoldAnswer answer) {
        out.int64(HoldChangesResponse.EPOCH_FIELD_NUMBER, answer.ring());
    }

    private static <A> Result<A> tooMany(String field, int most, int count) {
        return invalid(field, "must be at most " + most + ", not " + count);
    }

    private static <A> Result<A> invalid(String field, String problem) {
        return Result.failed(StatusMapping.invalidField(field, problem));
    }
}
