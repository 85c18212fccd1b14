package dev.quorate.cli;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The change feed of the bucket {@code carts} in {@link FakeBuckets}. Each page has one event, and a cursor is the number of events before it. */
final class FakeFeed {
    final List<ScanResponse.Entry> events = new CopyOnWriteArrayList<>();
    final List<String> missingNodes = new CopyOnWriteArrayList<>();

    /** By cursor: the error of its next use. */
    final Map<Integer, StatusRuntimeException> refusals = new ConcurrentHashMap<>();

    /** Whether the bucket's settings have the feed. */
    volatile boolean set = true;

    volatile boolean held;

    /** Without values, the key was deleted. */
    void add(String key, String... values) {
        events.add(ScanResponse.Entry.newBuilder()
                .setBucket("carts")
                .setKey(ByteString.copyFromUtf8(key))
                .addAllSiblings(Stream.of(values)
                        .map(value -> FakeNode.sibling(value, value))
                        .toList())
                .build());
    }

    void failAt(int cursor) {
        refusals.put(cursor, FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered"));
    }

    void expireAt(int cursor) {
        refusals.put(cursor, FakeNode.refusal(Status.Code.FAILED_PRECONDITION, "CURSOR_EXPIRED", "too old"));
    }

    ChangesResponse page(ChangesRequest request) {
        if (!request.getBucket().equals("carts") || !(set || held && request.getWithLocks())) {
            throw FakeNode.refusal(Status.Code.FAILED_PRECONDITION, "CHANGES_OFF", "no feed");
        }
        int from = request.getCursor().isEmpty()
                ? events.size()
                : Integer.parseInt(request.getCursor().toStringUtf8());
        StatusRuntimeException refusal = refusals.remove(from);
        if (refusal != null) {
            throw refusal;
        }
        int end = Math.min(from + 1, events.size());
        return ChangesResponse.newBuilder()
                .addAllEntries(events.subList(from, end))
                .setCursor(ByteString.copyFromUtf8(Integer.toString(end)))
                .addAllMissingNodes(missingNodes)
                .setCaughtUp(end == events.size())
                .setComplete(end == events.size() && missingNodes.isEmpty())
                .build();
    }
}
