package dev.quorate.sdk;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.FreePorts;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** One node: a real server on the loopback that can be told to misbehave. */
final class FakeNode {
    private static final io.grpc.Context.Key<Integer> SOURCE_PORT = io.grpc.Context.key("source port");
    private static final io.grpc.Context.Key<String> ROUTING = io.grpc.Context.key("routing");

    /** What a node makes of a request. */
    sealed interface Reaction {
        /** As it should. */
        record Serve() implements Reaction {}

        /** Says nothing, for ever. */
        record Silence() implements Reaction {}

        /** Carries the operation out and never says so. */
        record ServeInSilence() implements Reaction {}

        /** Carries the operation out and breaks every stream before the answer. */
        record ServeThenBreak() implements Reaction {}

        /** Breaks every stream. */
        record Break() implements Reaction {}

        /** Takes nothing any more and ends every stream, as a node that was told to stop. */
        record Stop() implements Reaction {}

        /** As it should, but late. */
        record Delay(CompletableFuture<?> until) implements Reaction {}

        /** Refuses. */
        record Refuse(Status status, CompletableFuture<?> until) implements Reaction {
            Refuse(Status status) {
                this(status, CompletableFuture.completedFuture(null));
            }
        }
    }

    /** A request as it came. */
    record Received(String kind, String key, ByteString context, ByteString requestId, int attempt, boolean ifAbsent) {}

    final FakeCluster cluster;
    final String id;
    final FakeStore store = new FakeStore();
    final FakeAnswers answers = new FakeAnswers(this);
    final Collection<Received> received = new ConcurrentLinkedQueue<>();
    final Collection<PipelineRequest.Operation> operations = new ConcurrentLinkedQueue<>();
    final Collection<ScanRequest> scans = new ConcurrentLinkedQueue<>();
    final Collection<QueryRequest> queries = new ConcurrentLinkedQueue<>();
    final Collection<QueryIndexRequest> indexQueries = new ConcurrentLinkedQueue<>();
    final Collection<TransactWriteRequest> commits = new ConcurrentLinkedQueue<>();
    /** Transactions and atomic reads that came as calls of their own. */
    final AtomicInteger unaryTransactions = new AtomicInteger();

    final AtomicInteger messages = new AtomicInteger();
    final AtomicInteger largestMessage = new AtomicInteger();
    final AtomicInteger topologiesAsked = new AtomicInteger();
    volatile long boot = 1;
    volatile Function<Received, Reaction> reaction = request -> new Reaction.Serve();
    /** Its address in the ring; null for the one at which it listens. */
    volatile String advertised;

    /** Another id, as when a proxy passes a new stream to another node; null for its own. */
    volatile String greetsAsNode;

    /** False as behind a proxy that does not pass them on. */
    volatile boolean knowsQueries = true;

    /** False as for a node of 1.4.0, which lists the keys of a count. */
    volatile boolean counts = true;

    /** Lets a few keys stand for a count that goes beyond a page. */
    volatile long countedPerKey = 1;

    /** What its greetings say. */
    volatile boolean streamsTransactions = true;

    volatile boolean streamsQueries;

    /** Gets each call for changes, and answers it or leaves it open. */
    volatile BiConsumer<ChangesRequest, StreamObserver<ChangesResponse>> feed = (request, response) -> {};

    volatile boolean greets = true;
    volatile CompletableFuture<?> greetsAfter = CompletableFuture.completedFuture(null);

    private final AtomicInteger reacting = new AtomicInteger();
    final AtomicInteger pings = new AtomicInteger();
    /** Of each stream, its metadata {@code quorate-routing}. */
    final Collection<String> routings = new ConcurrentLinkedQueue<>();

    /** What its pongs say. */
    volatile boolean backlog;

    private volatile boolean withholdsPongs;
    /** The loop that withholds them; negative for all. */
    volatile int frozenLoop = -1;
    /** Null stands for 100. */
    private volatile Integer share;

    /** What its messages say. */
    volatile long timeMillis;

    volatile long leadMillis;

    volatile boolean readsRequests = true;
    /** Of more siblings a read gives as many and calls its answer partial. */
    volatile int siblingsPerAnswer = Integer.MAX_VALUE;

    /** Of every value that a read gives; null for none. */
    volatile Timestamp expireTime;
    /** Of every value that a read gives. */
    volatile long readVersion;
    /** Written right after a conditional put was accepted, as by another coordinator at the same time; null for none. */
    volatile String rival;
    /** Has the last word on the report of each put. */
    volatile Consumer<Report.Builder> putReport = report -> {};

    volatile CompletableFuture<?> tellsTopologyAfter = CompletableFuture.completedFuture(null);
    private volatile Reaction lastReaction = new Reaction.Serve();
    volatile boolean starting;

    /** 0 for a release that does not tell. */
    volatile int loops;

    /** As behind a proxy. */
    volatile boolean ignoresSourcePorts;

    /** By loop, the keys that were read over its streams. */
    final Map<Integer, Collection<String>> readAtLoop = new ConcurrentHashMap<>();

    private final Map<StreamObserver<PipelineResponse>, Integer> loopOfStream = new ConcurrentHashMap<>();
    private final AtomicInteger streamsOpened = new AtomicInteger();
    volatile String greetsAsCluster;

    private final List<StreamObserver<PipelineResponse>> streams = new CopyOnWriteArrayList<>();
    private final List<StreamObserver<PipelineResponse>> frozen = new CopyOnWriteArrayList<>();
    private volatile Server server;
    private volatile int port = FreePorts.next();

    private final String host;

    FakeNode(FakeCluster cluster, String id) {
        this(cluster, id, "127.0.0.1");
    }

    FakeNode(FakeCluster cluster, String id, String host) {
        this.cluster = cluster;
        this.id = id;
        this.host = host;
        this.greetsAsCluster = cluster.clusterId;
        server = build();
    }

    private Server build() {
        return cluster.security
                .apply(NettyServerBuilder.forAddress(new InetSocketAddress(host, port)))
                .directExecutor()
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        var from = (InetSocketAddress)
                                Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                        return Contexts.interceptCall(
                                io.grpc.Context.current()
                                        .withValue(SOURCE_PORT, from.getPort())
                                        .withValue(
                                                ROUTING,
                                                headers.get(Metadata.Key.of(
                                                        "quorate-routing", Metadata.ASCII_STRING_MARSHALLER))),
                                call,
                                headers,
                                next);
                    }
                })
                .addService(new FakeKvService(this))
                .addService(new FakeTopologyService(this))
                .build();
    }

    void start() {
        cluster.deadAddresses.remove(address());
        try {
            server.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void kill() {
        cluster.deadAddresses.add(address());
        server.shutdownNow();
        try {
            server.awaitTermination();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        streams.clear();
    }

    /** Keeps the streams it has and takes no other connection: whoever tries finds a port that never says a word. */
    java.net.ServerSocket sayGoodbye() throws IOException {
        server.shutdown();
        java.net.ServerSocket mute = new java.net.ServerSocket();
        mute.setReuseAddress(true);
        Awaitility.await().ignoreException(java.net.BindException.class).until(() -> {
            mute.bind(new InetSocketAddress("127.0.0.1", port));
            return true;
        });
        return mute;
    }

    /** Comes back as another process, at an address where it never was. */
    void move() {
        kill();
        boot++;
        port = FreePorts.next();
        server = build();
        start();
    }

    /** Comes back at the same address; a new boot has forgotten every request id. */
    void restart(boolean newBoot) {
        kill();
        if (newBoot) {
            boot++;
            answers.forgetRequestIds();
        }
        server = build();
        start();
    }

    /** The present streams stay open and answer nothing, as behind a proxy whose backend has frozen. New streams and calls are served. */
    void freezeStreams() {
        frozen.addAll(streams);
        streams.clear();
    }

    void breakStreams() {
        endStreams(io.grpc.Status.UNAVAILABLE.withDescription("broken").asException());
    }

    /** As a node does whose ring has changed. */
    void tellEpoch() {
        streams.forEach(stream -> send(stream, message().build()));
    }

    void announceShare(int announced) {
        share = announced;
        tellEpoch();
    }

    private Reaction reactionTo(Received request) {
        reacting.incrementAndGet();
        try {
            return reaction.apply(request);
        } finally {
            reacting.decrementAndGet();
        }
    }

    /** A stream reads no ping during a reaction, which may itself wait for the clock. */
    boolean answersPings() {
        return reacting.get() == 0 && !withholdsPongs && frozen.isEmpty() && !streams.isEmpty();
    }

    void withholdPongs() {
        withholdsPongs = true;
    }

    void resumePongs() {
        withholdsPongs = false;
        streams.forEach(stream -> send(stream, pong()));
    }

    private PipelineResponse pong() {
        return message().setPong(true).setBacklog(backlog).build();
    }

    private PipelineResponse.Builder message() {
        PipelineResponse.Builder message = PipelineResponse.newBuilder()
                .setEpoch(cluster.epoch)
                .setTimeMillis(timeMillis)
                .setLeadMillis(leadMillis);
        Integer announced = share;
        return announced == null ? message : message.setShare(announced);
    }

    int streamsOpened() {
        return streamsOpened.get();
    }

    /** Ends the streams of one loop as a node that stops, which has taken none of their unanswered operations. */
    void stopLoop(int loop) {
        for (StreamObserver<PipelineResponse> stream : streams) {
            if (loopOfStream.getOrDefault(stream, -1) == loop && streams.remove(stream)) {
                stream.onError(StatusProto.toStatusException(
                        status(Code.UNAVAILABLE, "NODE_DRAINING", "The node is shutting down.", Map.of())));
            }
        }
    }

    int openStreams() {
        return streams.size();
    }

    /** A stream is not made for several threads, and tests speak on it as well. */
    private static void send(StreamObserver<PipelineResponse> stream, PipelineResponse message) {
        synchronized (stream) {
            try {
                stream.onNext(message);
            } catch (io.grpc.StatusRuntimeException failure) {
                // A client may cancel a stream at any time, as it does with a new one when the old one recovers.
                if (failure.getStatus().getCode() != io.grpc.Status.Code.CANCELLED) {
                    throw failure;
                }
            }
        }
    }

    private void endStreams(Exception how) {
        List<StreamObserver<PipelineResponse>> open = List.copyOf(streams);
        streams.clear();
        open.forEach(stream -> stream.onError(how));
    }

    String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    int port() {
        return port;
    }

    long count(String kind) {
        return received.stream().filter(request -> request.kind().equals(kind)).count();
    }

    static Status status(Code code, String reason, String text, Map<String, String> metadata) {
        return Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(text)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain("quorate.dev")
                        .putAllMetadata(metadata)
                        .build()))
                .build();
    }

    static Reaction refuse(Code code, String reason) {
        return new Reaction.Refuse(status(code, reason, "the node says " + reason, Map.of()));
    }

    Received noteIndexQuery(QueryIndexRequest request) {
        indexQueries.add(request);
        return new Received(
                "index query", request.getPageToken().toStringUtf8(), ByteString.EMPTY, ByteString.EMPTY, 0, false);
    }

    private static Received received(GetRequest get) {
        return new Received("get", get.getKey().toStringUtf8(), ByteString.EMPTY, ByteString.EMPTY, 0, false);
    }

    private static Received received(String kind, ByteString key, ByteString context, WriteOptions options) {
        return new Received(
                kind, key.toStringUtf8(), context, options.getRequestId(), options.getAttempt(), options.getIfAbsent());
    }

    Received noteCommit(TransactWriteRequest request) {
        commits.add(request);
        String key = request.getActions(0).getKey().toStringUtf8();
        return new Received("commit", key, ByteString.EMPTY, request.getRequestId(), 0, false);
    }

    static final Status STARTING =
            status(Code.UNAVAILABLE, "NODE_STARTING", "the node is recovering the log", Map.of());

    /** Fills in the outcome; empty when there shall be none. */
    Optional<PipelineResponse.Outcome.Builder> perform(PipelineRequest.Operation operation) {
        Received request = switch (operation.getOpCase()) {
            case GET -> received(operation.getGet());
            case PUT ->
                received(
                        "put",
                        operation.getPut().getKey(),
                        operation.getPut().getContext(),
                        operation.getPut().getOptions());
            case DELETE ->
                received(
                        "delete",
                        operation.getDelete().getKey(),
                        operation.getDelete().getContext(),
                        operation.getDelete().getOptions());
            case UPDATE_SET ->
                received(
                        "set",
                        operation.getUpdateSet().getKey(),
                        ByteString.EMPTY,
                        operation.getUpdateSet().getOptions());
            case INCREMENT ->
                received(
                        "increment",
                        operation.getIncrement().getKey(),
                        ByteString.EMPTY,
                        operation.getIncrement().getOptions());
            case QUERY ->
                received("query", operation.getQuery().getAfter(), ByteString.EMPTY, WriteOptions.getDefaultInstance());
            case QUERY_INDEX -> noteIndexQuery(operation.getQueryIndex());
            case TRANSACT_WRITE -> noteCommit(operation.getTransactWrite());
            case TRANSACT_GET ->
                received(
                        "atomic read",
                        operation.getTransactGet().getItems(0).getKey(),
                        ByteString.EMPTY,
                        WriteOptions.getDefaultInstance());
            case OP_NOT_SET -> throw new IllegalArgumentException("not faked");
        };
        received.add(request);
        operations.add(operation);
        Reaction chosen = reactionTo(request);
        lastReaction = chosen;
        PipelineResponse.Outcome.Builder outcome =
                PipelineResponse.Outcome.newBuilder().setId(operation.getId());
        if (chosen instanceof Reaction.Refuse refusal) {
            return Optional.of(outcome.setError(refusal.status()));
        }
        if (chosen instanceof Reaction.Silence) {
            return Optional.empty();
        }
        if (chosen instanceof Reaction.Stop) {
            endStreams(StatusProto.toStatusException(
                    status(Code.UNAVAILABLE, "NODE_DRAINING", "The node is shutting down.", Map.of())));
            return Optional.empty();
        }
        if (chosen instanceof Reaction.Break) {
            breakStreams();
            return Optional.empty();
        }
        answers.serve(operation, outcome);
        if (chosen instanceof Reaction.ServeInSilence) {
            return Optional.empty();
        }
        if (chosen instanceof Reaction.ServeThenBreak) {
            breakStreams();
            return Optional.empty();
        }
        return Optional.of(outcome);
    }

    StreamObserver<PipelineRequest> openStream(StreamObserver<PipelineResponse> responses) {
        if (!readsRequests) {
            ((io.grpc.stub.ServerCallStreamObserver<PipelineResponse>) responses).disableAutoRequest();
        }
        int loop = loops == 0 || ignoresSourcePorts ? 0 : SOURCE_PORT.get() / 2 % loops;
        loopOfStream.put(responses, loop);
        routings.add(String.valueOf(ROUTING.get()));
        streamsOpened.incrementAndGet();
        streams.add(responses);
        if (starting) {
            responses.onError(StatusProto.toStatusException(STARTING));
        } else if (greets) {
            var unused = greetsAfter.thenRun(() -> send(
                    responses,
                    message()
                            .clearEpoch()
                            .setGreeting(PipelineResponse.Greeting.newBuilder()
                                    .setNode(greetsAsNode == null ? id : greetsAsNode)
                                    .setBoot(boot)
                                    .setLoops(loops)
                                    .setLoop(loop)
                                    .setPings(true)
                                    .setTransactions(streamsTransactions)
                                    .setQueries(streamsQueries)
                                    .setClusterId(greetsAsCluster)
                                    .setEpoch(cluster.epoch))
                            .build()));
        }
        return new StreamObserver<>() {
            private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

            @Override
            public void onNext(PipelineRequest batch) {
                if (batch.getOperationsCount() == 0) {
                    if (!frozen.contains(responses) && (!withholdsPongs || (frozenLoop >= 0 && frozenLoop != loop))) {
                        send(responses, pong());
                    }
                    pings.incrementAndGet();
                    return;
                }
                messages.incrementAndGet();
                largestMessage.accumulateAndGet(batch.getSerializedSize(), Math::max);
                PipelineResponse.Builder answer = message();
                CompletableFuture<?> due = CompletableFuture.completedFuture(null);
                for (PipelineRequest.Operation operation : batch.getOperationsList()) {
                    if (loops > 0 && operation.hasGet()) {
                        readAtLoop
                                .computeIfAbsent(loop, first -> new ConcurrentLinkedQueue<>())
                                .add(operation.getGet().getKey().toStringUtf8());
                    }
                    Reaction before = lastReaction;
                    perform(operation).ifPresent(answer::addOutcomes);
                    if (lastReaction != before && lastReaction instanceof Reaction.Delay late) {
                        due = late.until();
                    } else if (lastReaction instanceof Reaction.Refuse refusal
                            && !refusal.until().isDone()) {
                        due = refusal.until();
                    }
                }
                if (!due.isDone()) {
                    PipelineResponse late = answer.build();
                    answered = CompletableFuture.allOf(answered, due.thenRun(() -> send(responses, late)));
                    return;
                }
                if (answer.getOutcomesCount() > 0 && streams.contains(responses)) {
                    send(responses, answer.build());
                }
            }

            @Override
            public void onError(Throwable broken) {
                streams.remove(responses);
            }

            @Override
            public void onCompleted() {
                streams.remove(responses);
                if (!frozen.contains(responses)) {
                    var unused = answered.thenRun(responses::onCompleted);
                }
            }
        };
    }
}
