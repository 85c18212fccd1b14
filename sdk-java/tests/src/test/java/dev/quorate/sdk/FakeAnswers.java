package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** What a {@link FakeNode} answers when it serves a request. */
final class FakeAnswers {
    private static final Status PRECONDITION_FAILED =
            FakeNode.status(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", "the key has a value", Map.of());

    private final FakeNode node;
    private final AtomicLong sequence = new AtomicLong();
    private final Map<ByteString, FakeStore.Written> known = new HashMap<>();

    FakeAnswers(FakeNode node) {
        this.node = node;
    }

    void forgetRequestIds() {
        synchronized (known) {
            known.clear();
        }
    }

    /** Carries the operation out, and fills in its outcome. */
    void serve(PipelineRequest.Operation operation, PipelineResponse.Outcome.Builder outcome) {
        switch (operation.getOpCase()) {
            case GET -> outcome.setGet(get(operation.getGet()));
            case PUT -> put(operation.getPut(), outcome);
            case DELETE -> delete(operation.getDelete(), outcome);
            case UPDATE_SET ->
                outcome.setUpdateSet(UpdateSetResponse.newBuilder().setReport(report()));
            case INCREMENT ->
                outcome.getIncrementBuilder().setValue(operation.getIncrement().getAmount());
            case QUERY -> outcome.setQuery(withFittingSiblings(node.store.page(operation.getQuery())));
            case QUERY_INDEX -> outcome.setQueryIndex(indexPage(operation.getQueryIndex()));
            case TRANSACT_WRITE -> outcome.setTransactWrite(resultsOf(operation.getTransactWrite()));
            case TRANSACT_GET -> {
                for (TransactGetRequest.Item item : operation.getTransactGet().getItemsList()) {
                    outcome.getTransactGetBuilder()
                            .addResponses(get(GetRequest.newBuilder()
                                    .setBucket(item.getBucket())
                                    .setKey(item.getKey())
                                    .build()));
                }
            }
            case OP_NOT_SET -> throw new IllegalArgumentException("not faked");
        }
    }

    private Report report() {
        return Report.newBuilder()
                .setCoordinator(node.id)
                .setAcknowledgements(2)
                .setPrimaries(2)
                .setRequired(2)
                .addNodes("n1")
                .addNodes("n2")
                .build();
    }

    /** The index lists the keys that begin with its first operand, and its token is the last key. */
    QueryIndexResponse indexPage(QueryIndexRequest request) {
        QueryResponse page = node.store.page(QueryRequest.newBuilder()
                .setBucket(request.getBucket())
                .setPrefix(request.getEqual(0))
                .setAfter(request.hasAfter() ? request.getAfter().getKey() : request.getPageToken())
                .setLimit(request.getLimit())
                .build());
        QueryIndexResponse.Builder answer = QueryIndexResponse.newBuilder().setNextPageToken(page.getResumeAfter());
        return (request.getCountOnly()
                        ? answer.setCount(page.getEntriesCount())
                        : answer.addAllEntries(page.getEntriesList()))
                .build();
    }

    QueryResponse withFittingSiblings(QueryResponse whole) {
        QueryResponse.Builder page = whole.toBuilder();
        for (ScanResponse.Entry.Builder entry : page.getEntriesBuilderList()) {
            if (entry.getSiblingsCount() > node.siblingsPerAnswer) {
                List<Sibling> some = List.copyOf(entry.getSiblingsList().subList(0, node.siblingsPerAnswer));
                entry.clearSiblings()
                        .addAllSiblings(some)
                        .setContext(FakeStore.contextOf(some))
                        .setPartial(true);
            }
        }
        return page.build();
    }

    private GetResponse get(GetRequest request) {
        FakeStore.Read read = node.store.read(key(request.getBucket(), request.getKey()));
        List<Sibling> siblings = read.siblings().stream()
                .map(sibling -> node.expireTime == null
                        ? sibling
                        : sibling.toBuilder().setExpireTime(node.expireTime).build())
                .map(sibling -> sibling.toBuilder().setVersion(node.readVersion).build())
                .toList();
        if (siblings.size() > node.siblingsPerAnswer) {
            List<Sibling> some = siblings.subList(0, node.siblingsPerAnswer);
            return GetResponse.newBuilder()
                    .addAllSiblings(some)
                    .setContext(FakeStore.contextOf(some))
                    .setReport(report())
                    .setPartial(true)
                    .build();
        }
        ByteString context = read.context();
        return GetResponse.newBuilder()
                .addAllSiblings(siblings)
                .setContext(context)
                .setReport(report())
                .build();
    }

    private static FakeStore.ObjectKey key(String bucket, ByteString key) {
        return new FakeStore.ObjectKey(bucket.isEmpty() ? "default" : bucket, key);
    }

    /** Empty when the condition does not hold. */
    private Optional<FakeStore.Written> write(
            String bucket, ByteString rawKey, Optional<ByteString> value, ByteString context, WriteOptions options) {
        FakeStore.ObjectKey key = key(bucket, rawKey);
        synchronized (known) {
            FakeStore.Written before = known.get(options.getRequestId());
            if (before != null) {
                return Optional.of(before);
            }
            if (options.getIfAbsent() && !context.isEmpty()) {
                throw new IllegalArgumentException("a condition that nothing is there, and a context of something");
            }
            if (options.getIfAbsent() && node.store.hasValue(key)) {
                return Optional.empty();
            }
            if (options.getIfCurrent() && node.store.hasUnseenValue(key, context)) {
                return Optional.empty();
            }
            String dot = "%s.%d.%06d".formatted(node.id, node.boot, sequence.incrementAndGet());
            boolean plain = context.isEmpty() || (options.getCarried() && node.cluster.plainWrites);
            FakeStore.Written written =
                    node.store.write(key, value.orElse(null), context, plain && options.getAttempt() <= 1, dot);
            known.put(options.getRequestId(), written);
            node.cluster.replicate(node, key);
            return Optional.of(written);
        }
    }

    /** Nothing is stored. Each action gets its place as its version, from 1. */
    static TransactWriteResponse resultsOf(TransactWriteRequest request) {
        TransactWriteResponse.Builder response = TransactWriteResponse.newBuilder();
        for (int place = 1; place <= request.getActionsCount(); place++) {
            response.addResultsBuilder().setVersion(place);
        }
        return response.build();
    }

    private void put(PutRequest put, PipelineResponse.Outcome.Builder outcome) {
        write(put.getBucket(), put.getKey(), Optional.of(put.getValue()), put.getContext(), put.getOptions())
                .ifPresentOrElse(
                        written -> {
                            PutResponse.Builder response = PutResponse.newBuilder()
                                    .setContext(written.context())
                                    .setReport(report());
                            if (node.cluster.type == BucketType.BUCKET_TYPE_LINEARIZABLE) {
                                response.setVersion(sequence.get());
                            }
                            if (put.getOptions().getIfAbsent()
                                    || put.getOptions().getIfCurrent()) {
                                judge(key(put.getBucket(), put.getKey()), response.getReportBuilder());
                            }
                            if (put.getOptions().getReturnSiblings()) {
                                FakeStore.Read read = node.store.read(key(put.getBucket(), put.getKey()));
                                response.addAllSiblings(read.siblings()).setContext(read.context());
                            }
                            node.putReport.accept(response.getReportBuilder());
                            outcome.setPut(response);
                        },
                        () -> outcome.setError(PRECONDITION_FAILED));
    }

    private void judge(FakeStore.ObjectKey key, Report.Builder report) {
        if (node.rival != null) {
            node.store.write(
                    key,
                    ByteString.copyFromUtf8(node.rival),
                    ByteString.EMPTY,
                    false,
                    "rival." + sequence.incrementAndGet());
            node.cluster.replicate(node, key);
        }
        report.setContested(node.rival != null).setAlone(node.rival == null);
    }

    /** Filters after it has cut the page, so that pages may be empty. A token is the last hash of its page. */
    ScanResponse page(ScanRequest request) {
        // As in a real node's token: a version and a signature.
        String tokenHeader = "01" + "00".repeat(16);
        TreeMap<String, FakeStore.ObjectKey> byHash = new TreeMap<>();
        for (FakeStore.ObjectKey key : node.store.keys(request.getBucket())) {
            long[] hash = node.cluster.hash(key.bucket(), key.key());
            byHash.put("%016x%016x".formatted(hash[0], hash[1]), key);
        }
        String first = HexFormat.of().formatHex(request.getFirstHash().toByteArray());
        String last = request.getLastHash().isEmpty()
                ? "g"
                : HexFormat.of().formatHex(request.getLastHash().toByteArray());
        ScanResponse.Builder page = ScanResponse.newBuilder();
        int left = request.getPageSize() == 0 ? 1000 : request.getPageSize();
        String resumed = HexFormat.of().formatHex(request.getPageToken().toByteArray());
        String from = resumed.isEmpty() ? first : resumed.substring(tokenHeader.length());
        for (var found : byHash.tailMap(from, true).entrySet()) {
            FakeStore.ObjectKey key = found.getValue();
            boolean inRange =
                    found.getKey().compareTo(first) >= 0 && found.getKey().compareTo(last) <= 0;
            if (inRange && key.key().startsWith(request.getPrefix())) {
                ScanResponse.Entry.Builder entry = page.addEntriesBuilder().setKey(key.key());
                if (!request.getKeysOnly()) {
                    FakeStore.Read read = node.store.read(key);
                    entry.addAllSiblings(read.siblings()).setContext(read.context());
                }
            }
            if (--left == 0) {
                BigInteger next = new BigInteger(found.getKey(), 16).add(BigInteger.ONE);
                return page.setNextPageToken(ByteString.fromHex(tokenHeader + "%032x".formatted(next)))
                        .build();
            }
        }
        return page.build();
    }

    private void delete(DeleteRequest delete, PipelineResponse.Outcome.Builder outcome) {
        write(delete.getBucket(), delete.getKey(), Optional.empty(), delete.getContext(), delete.getOptions())
                .ifPresentOrElse(
                        written -> outcome.setDelete(DeleteResponse.newBuilder()
                                .setContext(written.context())
                                .setReport(report())),
                        () -> outcome.setError(PRECONDITION_FAILED));
    }
}
