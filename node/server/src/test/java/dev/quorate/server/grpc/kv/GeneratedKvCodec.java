package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Tombstones;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Converts through the generated classes, as the reference for the messages that have their own code. */
final class GeneratedKvCodec {
    /** The end of the year 9999. */
    private static final long LAST_TIMESTAMP_SECONDS = 253_402_300_799L;

    private GeneratedKvCodec() {}

    static Result<ClientGet> get(GetRequest request) {
        return get(
                request.getBucket(),
                request.getKey(),
                request.getOptions(),
                ProtoValues.duration(request.hasTouch(), request.getTouch()));
    }

    /** One key of many. */
    static Result<ClientGet> get(String bucket, ByteString key, ReadOptions options) {
        return get(bucket, key, options, null);
    }

    private static Result<ClientGet> get(String bucket, ByteString key, ReadOptions options, @Nullable Duration touch) {
        dev.quorate.core.operation.Consistency consistency = KvCodec.consistency(options.getConsistencyValue());
        if (consistency == null) {
            return Result.failed(KvCodec.unknownConsistency(options.getConsistencyValue()));
        }
        if (options.getMode() == Mode.UNRECOGNIZED) {
            return Result.failed(KvCodec.unknownMode(options.getModeValue()));
        }
        return Result.of(new ClientGet(
                KvCodec.bucketName(bucket),
                ProtoValues.copyOf(key),
                consistency,
                KvCodec.count(options.hasR(), options.getR()),
                KvCodec.count(options.hasPr(), options.getPr()),
                KvCodec.mode(options.getMode()),
                touch,
                options.getBlockingRepair()));
    }

    static ScanResponse scanResponse(ClientScan.ScanAnswer answer) {
        ScanResponse.Builder response =
                ScanResponse.newBuilder().setNextPageToken(ProtoValues.wrap(answer.nextPageToken()));
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        return response.build();
    }

    static QueryResponse queryResponse(ClientQuery.QueryAnswer answer) {
        QueryResponse.Builder response = QueryResponse.newBuilder()
                .setResumeAfter(ProtoValues.wrap(answer.resumeAfter()))
                .setCount(answer.count());
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        return response.build();
    }

    static QueryIndexResponse queryIndexResponse(ClientIndexQuery.IndexAnswer answer) {
        QueryIndexResponse.Builder response = QueryIndexResponse.newBuilder()
                .setNextPageToken(ProtoValues.wrap(answer.nextPageToken()))
                .setCount(answer.count());
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        return response.build();
    }

    static ChangesResponse changesResponse(ClientChanges.ChangesAnswer answer) {
        ChangesResponse.Builder response = ChangesResponse.newBuilder()
                .setCursor(ProtoValues.wrap(answer.cursor()))
                .setComplete(answer.complete())
                .setCaughtUp(answer.caughtUp());
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        answer.missing().forEach(node -> response.addMissingNodes(node.toString()));
        return response.build();
    }

    private static ScanResponse.Entry entry(ClientScan.ScannedKey key) {
        ScanResponse.Entry.Builder entry = ScanResponse.Entry.newBuilder()
                .setBucket(key.bucket())
                .setKey(ProtoValues.wrap(key.key()))
                .setContext(ProtoValues.wrap(key.contextToken()))
                .setPartial(key.partial());
        key.siblings().forEach(sibling -> entry.addSiblings(sibling(sibling, key.version())));
        if (!key.tombstones().isEmpty()) {
            entry.setTombstones(tombstones(key.tombstones()));
        }
        return entry.build();
    }

    private static Tombstones tombstones(dev.quorate.core.operation.Tombstones tombstones) {
        Tombstones.Builder message = Tombstones.newBuilder();
        if (tombstones.latestMillis() != 0) {
            message.setLatestTime(ProtoValues.timestamp(tombstones.latestMillis()));
        }
        return message.build();
    }

    static Result<ClientWrite> put(PutRequest request) {
        return write(
                request.getBucket(),
                request.getKey(),
                ProtoValues.copyOf(request.getValue()),
                null,
                request.getContext(),
                request.getOptions());
    }

    static Result<ClientWrite> delete(DeleteRequest request) {
        return write(request.getBucket(), request.getKey(), null, null, request.getContext(), request.getOptions())
                .match(
                        delete -> Result.of(delete.withTombstoneValue(ProtoValues.copyOf(request.getTombstoneValue()))),
                        Result::<ClientWrite>failed);
    }

    static Result<ClientWrite> increment(IncrementRequest request) {
        Mutation increment = new Mutation.Increment(request.getAmount(), request.getEnsureExpiry());
        return write(
                request.getBucket(), request.getKey(), Bytes.EMPTY, increment, ByteString.EMPTY, request.getOptions());
    }

    static Result<ClientWrite> updateSet(UpdateSetRequest request) {
        Mutation update = new Mutation.SetUpdate(
                ProtoValues.copies(request.getAddList()),
                ProtoValues.copies(request.getRemoveList()),
                request.getAddExpireTimesList().stream()
                        .map(time -> ExpiryTimes.secondsOf(millisOf(time)))
                        .toList());
        return write(
                request.getBucket(), request.getKey(), Bytes.EMPTY, update, ByteString.EMPTY, request.getOptions());
    }

    private static Result<ClientWrite> write(
            String bucket,
            ByteString key,
            @Nullable Bytes value,
            @Nullable Mutation mutation,
            ByteString context,
            WriteOptions options) {
        dev.quorate.core.operation.Consistency consistency = KvCodec.consistency(options.getConsistencyValue());
        if (consistency == null) {
            return Result.failed(KvCodec.unknownConsistency(options.getConsistencyValue()));
        }
        if (options.getMode() == Mode.UNRECOGNIZED) {
            return Result.failed(KvCodec.unknownMode(options.getModeValue()));
        }
        if (options.hasExpireTime() && options.hasKeptExpiry()) {
            return Result.failed(StatusMapping.invalidField(
                    "expire_time", "it cannot be combined with kept_expiry: leave out one of them"));
        }
        return Result.of(new ClientWrite(
                KvCodec.bucketName(bucket),
                ProtoValues.copyOf(key),
                value,
                ProtoValues.copyOf(context),
                consistency,
                KvCodec.count(options.hasW(), options.getW()),
                KvCodec.count(options.hasPw(), options.getPw()),
                options.getReturnSiblings(),
                options.getIfAbsent(),
                ProtoValues.copyOf(options.getRequestId()),
                // Unsigned on the wire; which of two billion attempts it is decides nothing.
                options.getAttempt() < 0 ? Integer.MAX_VALUE : options.getAttempt(),
                KvCodec.mode(options.getMode()),
                options.getIfCurrent(),
                ProtoValues.duration(options.hasExpireAfter(), options.getExpireAfter()),
                options.getCarried(),
                mutation,
                fixedExpiry(options),
                options.hasWindow()
                        ? new AttemptWindow(
                                options.getWindow().getAfterMillis(),
                                options.getWindow().getUntilMillis())
                        : null,
                options.getCallAgeMillis() < 0 ? Integer.MAX_VALUE : options.getCallAgeMillis(),
                options.getBackfill(),
                Bytes.EMPTY,
                options.getIfAbsentSince(),
                options.getAllowOversize()));
    }

    private static @Nullable FixedExpiry fixedExpiry(WriteOptions options) {
        if (options.hasExpireTime()) {
            return new FixedExpiry(millisOf(options.getExpireTime()), false);
        }
        if (!options.hasKeptExpiry()) {
            return null;
        }
        KeptExpiry kept = options.getKeptExpiry();
        return new FixedExpiry(kept.hasExpireTime() ? millisOf(kept.getExpireTime()) : ExpiryTimes.NEVER, true);
    }

    /** Rounded up. A time outside the range of the type stays far beyond every limit. */
    private static long millisOf(Timestamp time) {
        long seconds = Math.max(-LAST_TIMESTAMP_SECONDS, Math.min(time.getSeconds(), LAST_TIMESTAMP_SECONDS));
        return 1000 * seconds - Math.floorDiv(-(long) time.getNanos(), 1_000_000);
    }

    static GetResponse getResponse(ClientAnswer answer) {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(report(answer.report()))
                .setWeakNotFound(answer.siblings().isEmpty() && !answer.report().strict())
                .setPartial(answer.partial());
        var absence = answer.absence();
        if (absence != null) {
            response.getAbsenceBuilder().setVersion(absence.version()).setFloor(absence.floor());
        }
        if (!answer.tombstones().isEmpty()) {
            response.setTombstones(tombstones(answer.tombstones()));
        }
        if (answer.timeMillis() != 0) {
            response.setTime(ProtoValues.timestamp(answer.timeMillis()));
        }
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static PutResponse putResponse(ClientAnswer answer) {
        PutResponse.Builder response = PutResponse.newBuilder()
                .setVersion(answer.version())
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(report(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static DeleteResponse deleteResponse(ClientAnswer answer) {
        DeleteResponse.Builder response = DeleteResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(report(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static IncrementResponse incrementResponse(ClientAnswer answer) {
        IncrementResponse.Builder response = IncrementResponse.newBuilder()
                .setValue(answer.number())
                .setVersion(answer.version())
                .setReport(report(answer.report()));
        if (answer.expiryMillis() != 0) {
            response.setExpireTime(ProtoValues.timestamp(answer.expiryMillis()));
        }
        if (answer.timeMillis() != 0) {
            response.setTime(ProtoValues.timestamp(answer.timeMillis()));
        }
        return response.build();
    }

    static UpdateSetResponse updateSetResponse(ClientAnswer answer) {
        return UpdateSetResponse.newBuilder().setReport(report(answer.report())).build();
    }

    private static Sibling sibling(dev.quorate.core.version.Sibling sibling, long version) {
        long millis = HybridClock.millisOf(sibling.hybridTime());
        Sibling.Builder message = Sibling.newBuilder()
                .setVersion(version)
                .setVersionId(sibling.dot().toString())
                .setUpdateTime(ProtoValues.timestamp(millis));
        if (sibling.expires()) {
            message.setExpireTime(ProtoValues.timestamp(sibling.expiryMillis()));
        }
        return switch (sibling.kind()) {
            case VALUE -> message.setValue(ProtoValues.wrap(sibling.value())).build();
            case TOMBSTONE -> message.build();
            case COMPRESSED, REGISTER, COUNTER ->
                throw new IllegalArgumentException(sibling.dot() + " is still in its stored form");
        };
    }

    private static Report report(dev.quorate.core.operation.Report report) {
        Report.Builder message = Report.newBuilder()
                .setCoordinator(report.coordinator().toString())
                .setAcknowledgements(report.acknowledged().size())
                .setPrimaries(report.primaries())
                .setFallbacks(report.fallbacks())
                .setRequired(report.required())
                .setStrict(report.strict())
                .setAlone(report.contest() == Contest.ALONE)
                .setContested(report.contest() == Contest.CONTESTED)
                .setOverwrote(report.overwrite() != Overwrite.UNKNOWN)
                .setRewritten(report.overwrite() == Overwrite.REWRITTEN);
        for (NodeId node : report.acknowledged()) {
            message.addNodes(node.toString());
        }
        for (NodeId owner : report.hinted()) {
            message.addHinted(owner.toString());
        }
        return message.build();
    }
}
