package dev.quorate.integration.sdk;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.quorate.core.ring.Feature;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.FreePorts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the clients of one situation and real nodes. It sees where their operations go, and makes the faults that no signal to a process can time:
 * this reason for the next write, or a connection that breaks just before its answer. Thread-safe.
 *
 * <p>Real shares rise for 30 s after a start, and on a busy machine any node is late at times. So that counts are exact, the relay announces shares of its
 * own and answers pings itself, until a situation lets those of the nodes {@link #pass}. Each {@link RelayStream} also hides the silences and refusals of a
 * starved node, and {@link SlowAttempts} are not counted.
 */
final class Relay implements AutoCloseable {
    /** What becomes of an operation. */
    enum Fault {
        NONE,
        /** It gets an error, and does not reach the node. */
        REFUSE,
        /** The node applies it, and it gets an error all the same. */
        MASK,
        /** It does not reach the node, and the stream ends with the reason. */
        END,
        /** The node applies it, and the stream ends in place of the answer. */
        BREAK,
        /** As BREAK, and the node then greets with another boot. */
        RESTART,
        /** As BREAK, and the node then accepts no stream. */
        DIE,
        /** The node applies it, and then answers nothing any more. */
        FREEZE,
        /** It does not reach the node, which answers nothing any more. */
        HANG,
        /** It does not reach the node, and the stream ends. */
        STRAND,
        /** It does not reach the node and gets no answer. The node announces the share 0, and answers all else. */
        LIMP,
        /** The node applies it, and all its answers come 300 ms late from then on. */
        SLOW,
        /** The node applies it, and its answers wait until 300 ms after the relay has refused another operation. */
        HOLD,
        /** As REFUSE, and the stream ends; another cluster has the address from then on. */
        STRANGER,
        /** A put with if_absent is stored beside whatever the key holds, as after a race, and is reported as contested. */
        CONTESTED,
        /** As CONTESTED, but it is reported neither as contested nor as alone. */
        UNDECIDED,
        /** As UNDECIDED, and the report says that only one owner has it. */
        MINORITY,
        /** A page of a query loses the entries of the planned {@code keys}, as if those had been deleted. */
        EMPTY;

        boolean isRace() {
            return this == CONTESTED || this == UNDECIDED || this == MINORITY;
        }
    }

    private record Passed(RelayPort port, Operation operation) {}

    private record Target(String bucket, ByteString key) {}

    private final Map<String, RelayPort> ports = new HashMap<>();
    private final Map<String, String> closedPorts = new HashMap<>();
    private final List<Passed> passed = new ArrayList<>();
    private final Set<Report> forwarded = new HashSet<>();
    private final RelayExpiries expiries = new RelayExpiries();
    private final SlowAttempts slow = new SlowAttempts();
    private final Set<Object> missedWindows = new HashSet<>();
    private JsonObject plan = new JsonObject();
    private int faultsLeft;
    private int spared;
    private @Nullable RelayPort faulty;
    private Owners owners = new Owners(Topology.getDefaultInstance());
    private JsonObject passing = new JsonObject();
    private int streams;
    private int allStreams;
    private int unannounced;
    private int pings;
    private int unaryTransactions;
    private boolean reversed;
    private boolean hidden;
    private String unlisted = "";
    private boolean listsPredecessor;
    private @Nullable Integer level;
    private volatile @Nullable SlowLine line;
    private volatile Runnable beforeLoss = () -> {};

    /** The address by which clients reach that node. */
    String addressOf(String node) {
        return portOf(node).address();
    }

    synchronized RelayPort portOf(String node) {
        return ports.computeIfAbsent(node, address -> new RelayPort(address, this));
    }

    /** Streams that are opened from now on have the node's own shares and pongs, if the field {@code shares} is present. */
    synchronized void pass(JsonObject what) {
        passing = what;
    }

    synchronized boolean passesShares() {
        return passing.has("shares");
    }

    /** Its bytes are counted from now on. */
    void standBehind(SlowLine slow) {
        line = slow;
    }

    boolean hasLine() {
        return line != null;
    }

    /** Slow nodes answer in time again. */
    void mend() {
        allPorts().forEach(RelayPort::mend);
    }

    /** The writes that met the fault HANG or STRAND reach their nodes, as after a pause. Returns what became of each. */
    List<String> deliverLate() {
        return allPorts().stream().flatMap(port -> port.deliverLate().stream()).toList();
    }

    /** Lets the answers go that wait for a refusal. */
    void refused() {
        allPorts().forEach(RelayPort::release);
    }

    private synchronized List<RelayPort> allPorts() {
        return List.copyOf(ports.values());
    }

    /** For the next operations but the first {@code skip}: {@code fault}, {@code times}, {@code reads} too, and the {@code reason} and {@code retryAfter} of a refusal. All operations after those get the fault {@code then}. */
    synchronized void plan(JsonObject faults) {
        plan = faults;
        faultsLeft = faults.has("times") ? faults.get("times").getAsInt() : 1;
        spared = faults.has("skip") ? faults.get("skip").getAsInt() : 0;
    }

    /** The action runs when a node has answered an operation whose fault loses that answer. The stream is silent until the action returns. */
    void beforeLosingAnAnswer(Runnable action) {
        beforeLoss = action;
    }

    void losesAnAnswer() {
        beforeLoss.run();
    }

    /** Topologies have this level from now on. They are an epoch behind for each level below the latest, since an upgrade changes the ring. */
    synchronized void pretendLevel(int pretended) {
        level = pretended;
    }

    /** Topologies list the owners of each slot backwards from now on, so that clients choose other coordinators, as behind a load balancer. */
    synchronized void reverseOwners() {
        reversed = true;
    }

    /** Topologies list a closed port for each node from now on, as the ring's addresses are for a client outside the cluster's network. */
    synchronized void hideNodes() {
        hidden = true;
    }

    /**
     * Topologies lack this bucket from now on, and are an epoch behind. An empty name ends that.
     *
     * @param predecessor whether they list a bucket of that name with another id and no separator, as if that had been dropped since
     */
    synchronized void unlist(String bucket, boolean predecessor) {
        unlisted = bucket;
        listsPredecessor = predecessor;
    }

    /** The epoch that clients learn in place of this one. */
    synchronized long shownEpoch(long epoch) {
        return epoch - (unlisted.isEmpty() ? 0 : 1) - (level == null ? 0 : Feature.LATEST_LEVEL - level);
    }

    synchronized void stepBegins() {
        slow.stepBegins();
    }

    /** For an operation of a stream. */
    synchronized Fault faultOf(RelayPort port, Operation operation) {
        if (operation.hasTransactWrite() || operation.hasTransactGet()) {
            return plannedFor(port, standInFor(operation));
        }
        if (operation.hasQuery()) {
            return faultOfQuery(port, operation.getQuery());
        }
        if (operation.hasQueryIndex()) {
            return faultOfIndexQuery(port, operation.getQueryIndex());
        }
        Target key = targetOf(operation);
        Object request =
                operation.hasGet() ? operation.getGet() : optionsOf(operation).getRequestId();
        if (missedWindows.remove(request) || slow.isRepetition(key, request)) {
            return Fault.NONE;
        }
        Fault fault = plannedFor(port, operation);
        slow.passed(key, request, fault != Fault.NONE || port.lasting() != Fault.NONE);
        return fault;
    }

    /** A page of a query counts as a get of its prefix, in a stream as in a unary call. */
    synchronized Fault faultOfQuery(RelayPort port, QueryRequest request) {
        GetRequest.Builder read = GetRequest.newBuilder()
                .setBucket(request.getBucket())
                .setKey(request.getPrefix())
                .setOptions(request.getOptions());
        return plannedFor(port, Operation.newBuilder().setGet(read).build());
    }

    synchronized Fault faultOfIndexQuery(RelayPort port, QueryIndexRequest request) {
        return faultOfQuery(
                port,
                QueryRequest.newBuilder()
                        .setBucket(request.getBucket())
                        .setPrefix(request.getIndexBytes())
                        .build());
    }

    /** For a transaction or an atomic read that has come as a unary call. */
    synchronized Fault faultOfUnary(RelayPort port, Operation.Builder transaction) {
        unaryTransactions++;
        return faultOf(port, transaction.build());
    }

    /** An atomic read counts as a get, and a transaction as a put of its first key. One without a start time has the attempt 0. */
    private static Operation standInFor(Operation transaction) {
        if (transaction.hasTransactGet()) {
            return Operation.newBuilder()
                    .setGet(GetRequest.getDefaultInstance())
                    .build();
        }
        TransactWriteRequest request = transaction.getTransactWrite();
        PutRequest put = PutRequest.newBuilder()
                .setBucket(request.getActions(0).getBucket())
                .setKey(request.getActions(0).getKey())
                .setOptions(WriteOptions.newBuilder()
                        .setRequestId(request.getRequestId())
                        .setAttempt(request.hasStartTime() ? 1 : 0))
                .build();
        return Operation.newBuilder().setPut(put).build();
    }

    /** A slow machine has made the write miss its window, so its next attempt is not counted. */
    synchronized void missedWindow(Operation write) {
        missedWindows.add(optionsOf(write).getRequestId());
    }

    /** Counts the operation, and takes its fault from the plan. */
    synchronized Fault plannedFor(RelayPort port, Operation operation) {
        passed.add(new Passed(port, operation));
        if (spared > 0) {
            spared--;
            return Fault.NONE;
        }
        if (faultsLeft == 0) {
            return plan.has("then") ? Fault.valueOf(plan.get("then").getAsString()) : Fault.NONE;
        }
        Fault fault = Fault.valueOf(plan.get("fault").getAsString());
        boolean applies = fault.isRace()
                ? operation.getPut().getOptions().getIfAbsent()
                : !operation.hasGet() || plan.has("reads");
        if (!applies) {
            return Fault.NONE;
        }
        faultsLeft--;
        faulty = port;
        return fault;
    }

    /** The page after the fault EMPTY. That goes by keys, since a hedge on a busy machine would upset a count of pages. */
    synchronized QueryResponse emptied(QueryResponse page) {
        JsonArray lost = plan.getAsJsonArray("keys");
        return page.toBuilder()
                .clearEntries()
                .addAllEntries(page.getEntriesList().stream()
                        .filter(entry ->
                                !lost.contains(new JsonPrimitive(entry.getKey().toStringUtf8())))
                        .toList())
                .build();
    }

    synchronized Status refusal() {
        ErrorInfo reason = ErrorInfo.newBuilder()
                .setDomain("quorate.dev")
                .setReason(plan.get("reason").getAsString())
                .putMetadata("cause", "a test")
                .build();
        Status.Builder status = Status.newBuilder()
                .setCode(Code.UNAVAILABLE_VALUE)
                .setMessage("refused")
                .addDetails(Any.pack(reason));
        JsonElement millis = plan.get("retryAfter");
        if (millis != null) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Durations.fromMillis(millis.getAsLong()))
                    .build()));
        }
        return status.build();
    }

    /** @param announced whether the client has said that it follows shares */
    synchronized void opened(boolean announced) {
        streams++;
        allStreams++;
        unannounced += announced ? 0 : 1;
    }

    synchronized void pinged() {
        pings++;
    }

    synchronized void answered(String node, Operation operation, PipelineResponse.Outcome outcome) {
        slow.answered(targetOf(operation));
        if (outcome.hasGet()) {
            expiries.read(outcome.getGet());
        }
        Report report = outcome.getPut().getReport();
        if (outcome.hasPut() && !report.getCoordinator().equals(node)) {
            forwarded.add(report);
        }
    }

    private String listedAddressOf(String node) {
        return hidden ? closedPorts.computeIfAbsent(node, any -> "127.0.0.1:" + FreePorts.next()) : addressOf(node);
    }

    synchronized GetTopologyResponse rewritten(GetTopologyResponse response) {
        GetTopologyResponse.Builder changed = response.toBuilder();
        if (response.hasTopology()) {
            changed.getTopologyBuilder()
                    .getNodesBuilderList()
                    .forEach(node -> node.setClientAddress(listedAddressOf(node.getClientAddress())));
            if (reversed) {
                List<Integer> rows = new ArrayList<>(response.getTopology().getOwnersList());
                int width = response.getTopology().getRowWidth();
                for (int row = 0; row < rows.size(); row += width) {
                    Collections.reverse(rows.subList(row, row + width));
                }
                changed.getTopologyBuilder().clearOwners().addAllOwners(rows);
            }
            List<Topology.Bucket> listed = response.getTopology().getBucketsList().stream()
                    .filter(bucket -> listsPredecessor || !bucket.getName().equals(unlisted))
                    .map(bucket -> bucket.getName().equals(unlisted)
                            ? bucket.toBuilder()
                                    .setId(bucket.getId() + 1000)
                                    .clearSeparator()
                                    .build()
                            : bucket)
                    .toList();
            changed.getTopologyBuilder()
                    .clearBuckets()
                    .addAllBuckets(listed)
                    .setEpoch(shownEpoch(response.getTopology().getEpoch()));
            if (level != null) {
                changed.getTopologyBuilder().setLevel(level);
            }
            owners = new Owners(changed.getTopology());
        }
        return changed.build();
    }

    /** What the owners recognise a call by, beside its key and its request id. */
    private static List<Object> contentOf(Operation write) {
        return List.of(
                write.getOpCase(),
                write.getPut().getValue(),
                write.getUpdateSet().getAddList(),
                write.getUpdateSet().getRemoveList());
    }

    /** Of the operations since the last call. Only {@code allStreams} and {@code unannounced} count from the start. */
    synchronized JsonObject seen() {
        List<Passed> writes =
                passed.stream().filter(each -> !each.operation.hasGet()).toList();
        List<WriteOptions> options =
                writes.stream().map(Passed::operation).map(Relay::optionsOf).toList();
        JsonArray attempts = new JsonArray();
        options.forEach(each -> attempts.add(each.getAttempt()));
        JsonObject seen = new JsonObject();
        seen.addProperty("reads", passed.size() - writes.size());
        seen.addProperty("writes", writes.size());
        seen.addProperty("nodes", passed.stream().map(Passed::port).distinct().count());
        seen.addProperty(
                "writtenAt", writes.stream().map(Passed::port).distinct().count());
        seen.addProperty(
                "requestIds",
                options.stream().map(WriteOptions::getRequestId).distinct().count());
        seen.addProperty("strict", options.stream().allMatch(each -> each.getMode() == Mode.MODE_STRICT));
        seen.add("attempts", attempts);
        seen.addProperty(
                "undated",
                options.stream().filter(each -> each.getAttempt() == 0).count());
        // Attempts that are open at once travel on different streams, so the relay may read the later one first.
        JsonArray sortedAttempts = new JsonArray();
        options.stream().map(WriteOptions::getAttempt).sorted().forEach(sortedAttempts::add);
        seen.add("sortedAttempts", sortedAttempts);
        JsonArray aged = new JsonArray();
        options.forEach(each -> aged.add(each.getCallAgeMillis() != 0));
        seen.add("aged", aged);
        seen.addProperty(
                "ageMillis",
                options.stream().mapToInt(WriteOptions::getCallAgeMillis).max().orElse(0));
        seen.addProperty(
                "contents",
                writes.stream()
                        .map(each -> contentOf(each.operation))
                        .distinct()
                        .count());
        seen.add("quorums", quorums(options));
        seen.addProperty(
                "carried", options.stream().filter(WriteOptions::getCarried).count());
        seen.addProperty(
                "majorityReads",
                passed.stream()
                        .map(each -> each.operation.getGet().getOptions())
                        .filter(read -> read.getMode() == Mode.MODE_STRICT
                                && read.getConsistency() == Consistency.CONSISTENCY_QUORUM)
                        .count());
        if (!options.isEmpty()) {
            expiries.describe(options.get(options.size() - 1), seen);
        }
        seen.addProperty(
                "atFaulty", passed.stream().filter(each -> each.port == faulty).count());
        for (RelayPort port : ports.values()) {
            seen.addProperty(
                    port.nodeId(),
                    passed.stream().filter(each -> each.port == port).count());
        }
        seen.remove("");
        seen.addProperty("misrouted", passed.stream().filter(this::isMisrouted).count());
        seen.addProperty("pings", pings);
        seen.addProperty("unaryTransactions", unaryTransactions);
        seen.addProperty("allStreams", allStreams);
        seen.addProperty("unannounced", unannounced);
        seen.addProperty("streams", streams);
        seen.addProperty("atOwners", forwarded.isEmpty());
        SlowLine counted = line;
        if (counted != null) {
            seen.addProperty("bytesSent", counted.toNodes.takeCarriedBytes());
            seen.addProperty("bytesReceived", counted.toClients.takeCarriedBytes());
        }
        passed.clear();
        forwarded.clear();
        streams = 0;
        pings = 0;
        unaryTransactions = 0;
        return seen;
    }

    private boolean isMisrouted(Passed each) {
        Target target = targetOf(each.operation);
        return !owners.first(target.bucket, target.key, this::shareOf).equals(each.port.nodeId());
    }

    private int shareOf(String node) {
        return ports.values().stream()
                .filter(port -> port.nodeId().equals(node))
                .mapToInt(RelayPort::share)
                .findFirst()
                .orElse(RelayPort.FULL_SHARE);
    }

    private static Target targetOf(Operation operation) {
        return switch (operation.getOpCase()) {
            case GET ->
                new Target(operation.getGet().getBucket(), operation.getGet().getKey());
            case PUT ->
                new Target(operation.getPut().getBucket(), operation.getPut().getKey());
            case INCREMENT ->
                new Target(
                        operation.getIncrement().getBucket(),
                        operation.getIncrement().getKey());
            case UPDATE_SET ->
                new Target(
                        operation.getUpdateSet().getBucket(),
                        operation.getUpdateSet().getKey());
            default ->
                new Target(
                        operation.getDelete().getBucket(), operation.getDelete().getKey());
        };
    }

    private static WriteOptions optionsOf(Operation write) {
        return switch (write.getOpCase()) {
            case PUT -> write.getPut().getOptions();
            case INCREMENT -> write.getIncrement().getOptions();
            case UPDATE_SET -> write.getUpdateSet().getOptions();
            default -> write.getDelete().getOptions();
        };
    }

    /** Each choice of W or R with its mode once, those of writes first. */
    private JsonArray quorums(List<WriteOptions> writes) {
        Stream<String> reads = passed.stream()
                .filter(each -> each.operation.hasGet())
                .map(each -> each.operation.getGet().getOptions())
                .map(read -> "r=" + read.getR() + " " + read.getMode());
        JsonArray quorums = new JsonArray();
        Stream.concat(writes.stream().map(write -> "w=" + write.getW() + " " + write.getMode()), reads)
                .distinct()
                .forEach(quorum -> quorums.add(quorum.replace("MODE_", "").toLowerCase(Locale.ROOT)));
        return quorums;
    }

    @Override
    public void close() {
        allPorts().forEach(RelayPort::close);
    }
}
