package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.CreateUserRequest;
import dev.quorate.proto.admin.v1.DeleteUserRequest;
import dev.quorate.proto.admin.v1.DropBucketRequest;
import dev.quorate.proto.admin.v1.GetConfigRequest;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.PutUserRequest;
import dev.quorate.proto.admin.v1.RevokeTokenRequest;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.server.access.Access;
import dev.quorate.server.access.MethodRights;
import dev.quorate.server.config.Address;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Every RPC with every kind of credential, at a node with TLS and without the user anonymous. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated("it changes the level of all loggers")
class AccessTest {
    private static final String SERVED = "served";
    private static final String UNKNOWN = "TOKEN_UNKNOWN";
    private static final String MISSING = "RIGHT_MISSING";

    /** Part of every token, key and value of this test. */
    private static final String SECRET = "confidential";

    private static final ByteString KEY = utf8("eu-" + SECRET);

    private final Map<String, Client> clients = new LinkedHashMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Queue<String> said = new ConcurrentLinkedQueue<>();
    private final Logger product = (Logger) LoggerFactory.getLogger("dev.quorate");
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            said.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };
    private LocalNodes nodes;
    private Authority authority;
    private Path audit;
    private Client plain;
    private UserServiceGrpc.UserServiceBlockingStub users;

    private record Client(Channel keys, Channel admin) {
        Client with(String token) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
            var attach = MetadataUtils.newAttachHeadersInterceptor(headers);
            return new Client(ClientInterceptors.intercept(keys, attach), ClientInterceptors.intercept(admin, attach));
        }

        KvServiceGrpc.KvServiceBlockingStub kv() {
            return KvServiceGrpc.newBlockingStub(keys);
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        log.start();
        root.addAppender(log);
        product.setLevel(Level.TRACE);
        Instant now = Instant.now();
        authority = Authority.create(now);
        Path ca = Files.writeString(folder.resolve("ca.pem"), authority.pem());
        Files.setPosixFilePermissions(ca, PosixFilePermissions.fromString("rw-------"));
        audit = folder.resolve("audit.jsonl");
        nodes = LocalNodes.start(
                folder,
                1,
                "tls: {ca: '" + ca + "'}\nlogging: {audit: '" + audit + "'}\n"
                        + "buckets: [{name: carts, id: 2}, {name: prices, id: 3}]\n");
        // All tokens share these connections, as behind a proxy.
        plain = connect(null);
        Client admin = connect(authority.issueAdmin("alice", now));
        users = UserServiceGrpc.newBlockingStub(admin.admin());

        ClusterServiceGrpc.newBlockingStub(plain.admin()).upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        Client stranger = connect(authority.issueClient("stranger", now, Duration.ofDays(1)));
        assertThat(outcome(() -> stranger.kv().get(get("carts"))))
                .as("as anonymous")
                .isEqualTo(SERVED);
        assertThat(outcome(() -> plain.with("qt_wrong").kv().get(get("carts")))).isEqualTo(UNKNOWN);
        users.deleteUser(DeleteUserRequest.newBuilder().setName("anonymous").build());

        clients.put("no token", plain);
        clients.put("wrong token", plain.with(token("nobody")));
        clients.put("no right", add(User.newBuilder().setName("idle")));
        clients.put("read", add(user("reader", "carts", "", false)));
        clients.put("read all", add(user("backup", "*", "", false)));
        clients.put("write", add(user("shop", "carts", "", true)));
        clients.put("write prefix", add(user("europe", "carts", "eu-", true)));
        clients.put("other bucket", add(user("pricing", "prices", "", true)));
        clients.put("other prefix", add(user("america", "carts", "us-", true)));
        clients.put("admin", add(User.newBuilder().setName("root").setAdmin(true)));
        clients.put("admin certificate", admin);
        clients.put("node certificate", connect(authority.issueNode(List.of("127.0.0.1"), now)));
        clients.put("client certificate", connect(authority.issueClient("reader", now, Duration.ofDays(1))));
        clients.put("certificate of no user", stranger);
        clients.put("admin certificate and read", admin.with(token("reader")));
    }

    /** Whatever the tests have provoked, it has shown no token, key or value. */
    @AfterAll
    void stop() throws Exception {
        try {
            var node = NodeServiceGrpc.newBlockingStub(clients.get("admin").admin());
            String metrics = node.getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                    .toString();
            assertThat(metrics).contains("quorate_access_denied_total");
            said.add(metrics);
            said.add(node.getConfig(GetConfigRequest.getDefaultInstance()).toString());
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
            nodes.close();
            root.detachAppender(log);
            product.setLevel(null);
        }
        assertThat(nodes.fatal).isEmpty();
        said.addAll(Files.readAllLines(audit));
        assertThat(said).noneMatch(text -> text.contains(SECRET));
    }

    private Client connect(Credential certificate) {
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder().trustManager(authority.trustManager());
        if (certificate != null) {
            tls.keyManager(certificate.keyManagers().getKeyManagers());
        }
        for (Address address :
                List.of(nodes.node(1).clientAddress(), nodes.node(1).adminAddress())) {
            channels.add(Grpc.newChannelBuilder(address.toString(), tls.build())
                    .proxyDetector(target -> null)
                    .build());
        }
        return new Client(channels.get(channels.size() - 2), channels.get(channels.size() - 1));
    }

    private static String token(String user) {
        return "qt_" + SECRET + "-token-of-" + user;
    }

    private static Right right(String bucket, String prefix, boolean write) {
        return Right.newBuilder()
                .setBucket(bucket)
                .setPrefix(utf8(prefix))
                .setWrite(write)
                .build();
    }

    private static User.Builder user(String name, String bucket, String prefix, boolean write) {
        return User.newBuilder().setName(name).addRights(right(bucket, prefix, write));
    }

    private Client add(User.Builder user) {
        user.addTokensBuilder()
                .setSha256(
                        ByteString.copyFrom(Access.sha256(token(user.getName())).toByteArray()));
        users.createUser(CreateUserRequest.newBuilder().setUser(user).build());
        return plain.with(token(user.getName()));
    }

    private static GetRequest get(String bucket) {
        return GetRequest.newBuilder().setBucket(bucket).setKey(KEY).build();
    }

    private static PutRequest put(String bucket) {
        return PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(KEY)
                .setValue(utf8(SECRET))
                .build();
    }

    private static PipelineRequest pipelined(PipelineRequest.Operation.Builder operation) {
        return PipelineRequest.newBuilder().addOperations(operation).build();
    }

    private String outcome(com.google.rpc.Status status) {
        said.add(status.toString());
        return status.getCode() == 0 ? SERVED : SingleNodeFixture.reason(status);
    }

    /** @param call may return the status of its only operation */
    private String outcome(Supplier<?> call) {
        try {
            return call.get() instanceof com.google.rpc.Status status ? outcome(status) : SERVED;
        } catch (StatusRuntimeException refused) {
            return outcome(StatusProto.fromThrowable(refused));
        }
    }

    /** A call whose steps the test takes one by one. */
    private static final class OpenCall<Q, A> extends ClientCall.Listener<A> {
        private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        private final ClientCall<Q, A> call;

        OpenCall(Channel channel, MethodDescriptor<Q, A> method) {
            call = channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(Patience.LIMIT));
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(A message) {
            events.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            events.add(status.asRuntimeException(trailers));
        }

        /** The next answer; throws the status if the call has ended. */
        Object next() {
            try {
                Object event = events.take();
                if (event instanceof StatusRuntimeException end) {
                    throw end;
                }
                return event;
            } catch (InterruptedException stopped) {
                throw new AssertionError(stopped);
            }
        }

        com.google.rpc.Status operate(Q request) {
            call.sendMessage(request);
            while (true) {
                if (next() instanceof PipelineResponse response && response.getOutcomesCount() > 0) {
                    return response.getOutcomes(0).getError();
                }
            }
        }
    }

    private static com.google.rpc.Status inPipeline(Client client, PipelineRequest.Operation.Builder operation) {
        var stream = new OpenCall<>(client.keys(), KvServiceGrpc.getPipelineMethod());
        try {
            return stream.operate(pipelined(operation));
        } finally {
            stream.call.halfClose();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // credential, get and scan of eu-, write, scan of the bucket, scan of all buckets
        "no token,                   TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN",
        "wrong token,                TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN",
        "certificate of no user,     TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN, TOKEN_UNKNOWN",
        "no right,                   RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING",
        "other bucket,               RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING",
        "other prefix,               RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING, RIGHT_MISSING",
        "read,                       served,        RIGHT_MISSING, served,        RIGHT_MISSING",
        "client certificate,         served,        RIGHT_MISSING, served,        RIGHT_MISSING",
        "admin certificate and read, served,        RIGHT_MISSING, served,        RIGHT_MISSING",
        "read all,                   served,        RIGHT_MISSING, served,        served",
        "write prefix,               served,        served,        RIGHT_MISSING, RIGHT_MISSING",
        "write,                      served,        served,        served,        RIGHT_MISSING",
        "admin,                      served,        served,        served,        served",
        "admin certificate,          served,        served,        served,        served",
        "node certificate,           served,        served,        served,        served"
    })
    void everyOperationInEveryKindOfCall(String credential, String read, String write, String whole, String all) {
        Client client = clients.get(credential);
        var kv = client.kv();
        GetRequest touch = get("carts").toBuilder()
                .setTouch(com.google.protobuf.Duration.newBuilder().setSeconds(60))
                .build();
        DeleteRequest delete =
                DeleteRequest.newBuilder().setBucket("carts").setKey(KEY).build();
        ScanRequest scan = ScanRequest.newBuilder().setBucket("carts").build();
        PipelineRequest.Operation operation = PipelineRequest.Operation.getDefaultInstance();
        List<Supplier<?>> reads = List.of(
                () -> kv.get(get("carts")),
                () -> kv.multiGet(MultiGetRequest.newBuilder()
                                .setBucket("carts")
                                .addKeys(KEY)
                                .build())
                        .next()
                        .getError(),
                () -> inPipeline(client, operation.toBuilder().setGet(get("carts"))),
                () -> kv.scan(scan.toBuilder().setPrefix(utf8("eu-")).build()),
                () -> kv.scan(scan.toBuilder().setPrefix(KEY).setKeysOnly(true).build()));
        List<Supplier<?>> writes = List.of(
                () -> kv.put(put("carts")),
                () -> kv.get(touch),
                () -> kv.delete(delete),
                () -> inMultiWrite(client, MultiWriteRequest.Write.newBuilder().setPut(put("carts"))),
                () -> inMultiWrite(client, MultiWriteRequest.Write.newBuilder().setDelete(delete)),
                () -> inPipeline(client, operation.toBuilder().setPut(put("carts"))),
                () -> inPipeline(client, operation.toBuilder().setGet(touch)),
                () -> inPipeline(client, operation.toBuilder().setDelete(delete)));

        assertThat(reads.stream().map(this::outcome)).containsOnly(read);
        assertThat(writes.stream().map(this::outcome)).containsOnly(write);
        assertThat(outcome(() -> kv.scan(scan))).isEqualTo(whole);
        // Only a caller with the right learns that the bucket has no feed, and no separator.
        ChangesRequest changes = ChangesRequest.newBuilder().setBucket("carts").build();
        assertThat(outcome(() -> kv.changes(changes))).isEqualTo(whole.replace(SERVED, "CHANGES_OFF"));
        assertThat(outcome(() ->
                        kv.changes(changes.toBuilder().setPrefix(utf8("eu-")).build())))
                .isEqualTo(read.replace(SERVED, "CHANGES_OFF"));
        QueryRequest.Builder query = QueryRequest.newBuilder().setBucket("carts");
        assertThat(outcome(() -> kv.query(query.setPrefix(utf8("eu-/")).build())))
                .isEqualTo(read.replace(SERVED, "WRONG_BUCKET_TYPE"));
        assertThat(outcome(() -> kv.query(query.setPrefix(utf8("eu/")).build())))
                .isEqualTo(whole.replace(SERVED, "WRONG_BUCKET_TYPE"));
        assertThat(outcome(() -> kv.queryIndex(QueryIndexRequest.newBuilder()
                        .setBucket("carts")
                        .setIndex("by-city")
                        .addEqual(utf8("eu-"))
                        .build())))
                .isEqualTo(whole.replace(SERVED, "WRONG_BUCKET_TYPE"));
        assertThat(outcome(() -> kv.scan(scan.toBuilder().setPrefix(utf8("eu")).build())))
                .isEqualTo(whole);
        assertThat(outcome(() -> kv.scan(ScanRequest.newBuilder()
                        .setAllBuckets(true)
                        .setPrefix(KEY)
                        .build())))
                .isEqualTo(all);
        // An export of some keys may count the locks of its bucket. The other calls of a backup concern all buckets.
        PauseTransactionsRequest.Builder count = PauseTransactionsRequest.newBuilder();
        assertThat(outcome(() -> kv.pauseTransactions(count.build()))).isEqualTo(all);
        assertThat(outcome(() -> kv.pauseTransactions(count.addBuckets("carts").build())))
                .isEqualTo(credential.equals("other prefix") ? SERVED : read);
        assertThat(outcome(() -> kv.pauseTransactions(count.setPauseId(1).build())))
                .isEqualTo(all);
        assertThat(outcome(() -> kv.holdChanges(
                        HoldChangesRequest.newBuilder().setBackupId(1).build())))
                .isEqualTo(all);
    }

    private static com.google.rpc.Status inMultiWrite(Client client, MultiWriteRequest.Write.Builder write) {
        return client.kv()
                .multiWrite(MultiWriteRequest.newBuilder().addWrites(write).build())
                .next()
                .getError();
    }

    private static MethodDescriptor<Empty, Empty> anyMethod(String name) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
    }

    /** With an empty request, which most services refuse for a reason of their own. */
    private String reaches(Channel channel, String method) {
        var open = new OpenCall<>(channel, anyMethod(method));
        open.call.sendMessage(Empty.getDefaultInstance());
        open.call.halfClose();
        try {
            open.next();
            open.call.cancel("one answer is enough", null);
            return SERVED;
        } catch (StatusRuntimeException end) {
            return switch (end.getStatus().getCode()) {
                case UNAUTHENTICATED, PERMISSION_DENIED, UNIMPLEMENTED -> outcome(StatusProto.fromThrowable(end));
                case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, RESOURCE_EXHAUSTED -> end.toString();
                default -> SERVED;
            };
        }
    }

    @Test
    @Tag("full")
    void everyOtherMethodWithEveryCredential() {
        List<String> admins = List.of("admin", "admin certificate", "node certificate");
        List<String> strangers = List.of("no token", "wrong token", "certificate of no user");
        for (String method : new TreeSet<>(MethodRights.methods())) {
            // A call that is refused before its request has arrived ends with a reset. The port for operators closes a
            // connection after 200 of them, so each method gets new connections.
            channels.forEach(ManagedChannel::enterIdle);
            clients.forEach((credential, client) -> {
                String refusal = strangers.contains(credential) ? UNKNOWN : MISSING;
                String forAdmins = admins.contains(credential) ? SERVED : refusal;
                String forUsers = strangers.contains(credential) || credential.equals("no right") ? refusal : SERVED;
                String what = method + " with " + credential;
                if (method.startsWith("grpc.health.")) {
                    String forAnyUser = strangers.contains(credential) ? UNKNOWN : SERVED;
                    assertThat(reaches(client.keys(), method)).as(what).isEqualTo(forAnyUser);
                    assertThat(reaches(client.admin(), method)).as(what).isEqualTo(forAnyUser);
                } else if (method.startsWith("grpc.reflection.") || method.endsWith("/GetTopology")) {
                    // Reflection answers an empty request with an error in a message.
                    assertThat(reaches(client.keys(), method)).as(what).isEqualTo(forUsers);
                } else if (method.startsWith("quorate.peer.")) {
                    assertThat(reaches(client.admin(), method)).as(what).isEqualTo("NOT_BUILT");
                } else if (!method.startsWith("quorate.kv.v1.KvService/")) {
                    assertThat(reaches(client.admin(), method)).as(what).isEqualTo(forAdmins);
                }
            });
        }
        assertThat(reaches(clients.get("admin").admin(), "quorate.admin.v1.UserService/Later"))
                .isEqualTo("NOT_BUILT");
    }

    @Test
    void aCallIsRefusedBeforeItsBodyIsSent() {
        var call = new OpenCall<>(plain.keys(), anyMethod("quorate.kv.v1.KvService/Put"));

        assertThat(outcome(call::next)).isEqualTo(UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"identity", "gzip"})
    void aCallWithoutARightHoldsLittleMemory(String compression) {
        var health = HealthGrpc.newBlockingStub(clients.get("no right").keys()).withCompression(compression);
        var request =
                HealthCheckRequest.newBuilder().setService("x".repeat(100_000)).build();

        assertThat(SingleNodeFixture.refusal(() -> health.watch(request).next()))
                .hasMessageContaining("limit of 1024 bytes");
    }

    @Test
    void oneCallServesTheAllowedKeysAndRefusesTheOthers() {
        MultiWriteRequest.Builder request = MultiWriteRequest.newBuilder();
        request.addWritesBuilder().setPut(put("carts").toBuilder().setKey(utf8("eu-multi")));
        request.addWritesBuilder().setPut(put("carts").toBuilder().setKey(utf8("us-multi")));
        String[] outcomes = new String[2];

        clients.get("write prefix")
                .kv()
                .multiWrite(request.build())
                .forEachRemaining(each -> outcomes[each.getIndex()] = outcome(each.getError()));

        assertThat(outcomes).containsExactly(SERVED, MISSING);
        assertThat(clients.get("read")
                        .kv()
                        .get(get("carts").toBuilder().setKey(utf8("us-multi")).build())
                        .getSiblingsList())
                .isEmpty();
    }

    @Test
    void anOpenStreamFollowsTheRightsAndLosesARevokedToken() {
        Client client = add(user("stream", "carts", "", true));
        var stream = new OpenCall<>(client.keys(), KvServiceGrpc.getPipelineMethod());
        var reflection =
                new OpenCall<>(client.keys(), anyMethod("grpc.reflection.v1.ServerReflection/ServerReflectionInfo"));
        Supplier<?> reflect = () -> {
            reflection.call.sendMessage(Empty.getDefaultInstance());
            return reflection.next();
        };
        PipelineRequest write = pipelined(PipelineRequest.Operation.newBuilder().setPut(put("carts")));
        PipelineRequest read = pipelined(PipelineRequest.Operation.newBuilder().setGet(get("carts")));
        assertThat(outcome(stream.operate(write))).isEqualTo(SERVED);

        users.updateUser(UpdateUserRequest.newBuilder()
                .setName("stream")
                .addGrantedRights(right("carts", "", false))
                .build());
        assertThat(outcome(stream.operate(write))).isEqualTo(MISSING);
        assertThat(outcome(stream.operate(read))).isEqualTo(SERVED);
        assertThat(outcome(reflect)).isEqualTo(SERVED);

        users.revokeToken(
                RevokeTokenRequest.newBuilder().setName("stream").setNumber(1).build());
        assertThat(outcome(stream.operate(read))).isEqualTo(UNKNOWN);
        assertThat(outcome(reflect)).isEqualTo(UNKNOWN);
        assertThat(outcome(() -> client.kv().get(get("carts"))))
                .as("the token that the connection keeps")
                .isEqualTo(UNKNOWN);
        stream.call.halfClose();
    }

    @Test
    void aCallThatWasHeldOpenDoesNotOutliveItsAdmin() {
        Client former = add(User.newBuilder().setName("former").setAdmin(true));
        var call = new OpenCall<>(
                former.admin(),
                UserServiceGrpc.getCreateUserMethod().toBuilder()
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .build());
        call.call.sendMessage(CreateUserRequest.newBuilder()
                .setUser(User.newBuilder().setName("late"))
                .build());
        // A later call on the same connection, so the node has the first one's message.
        UserServiceGrpc.newBlockingStub(former.admin())
                .deleteUser(DeleteUserRequest.newBuilder().setName("former").build());

        call.call.halfClose();

        assertThat(outcome(call::next)).isEqualTo(UNKNOWN);
        assertThat(users.listUsers(ListUsersRequest.getDefaultInstance()).getUsersList())
                .extracting(User::getName)
                .doesNotContain("late");
    }

    @Test
    void aUserLearnsOnlyOfItsOwnBucketsAndItsRightsSurviveADrop() {
        Client client = add(user("orders", "orders", "", true).addRights(right("carts", "eu-", false)));
        var buckets = BucketServiceGrpc.newBlockingStub(clients.get("admin").admin());

        assertThat(TopologyServiceGrpc.newBlockingStub(client.keys())
                        .getTopology(GetTopologyRequest.getDefaultInstance())
                        .getTopology()
                        .getBucketsList())
                .extracting(Topology.Bucket::getName)
                .containsExactly("carts");
        assertThat(outcome(() -> client.kv().get(get("absent")))).isEqualTo(MISSING);
        for (int round = 0; round < 2; round++) {
            assertThat(StatusProto.fromThrowable(
                                    SingleNodeFixture.refusal(() -> client.kv().put(put("orders"))))
                            .toString())
                    .contains("BUCKET_NOT_FOUND", "these buckets: carts.")
                    .doesNotContain("prices");
            buckets.createBucket(CreateBucketRequest.newBuilder()
                    .setBucket(Bucket.newBuilder().setName("orders"))
                    .build());
            assertThat(outcome(() -> client.kv().put(put("orders")))).isEqualTo(SERVED);
            buckets.dropBucket(DropBucketRequest.newBuilder().setName("orders").build());
        }
    }

    @Test
    void errorsNameTheNextStepAndNoKey() {
        var shop = clients.get("write").kv();
        ByteString context =
                shop.put(put("carts").toBuilder().setKey(utf8("other")).build()).getContext();

        assertThat(SingleNodeFixture.refusal(() -> shop.put(put("prices"))))
                .hasMessageContainingAll(
                        "PERMISSION_DENIED: shop may not write to prices.", "kvctl user set shop --write prices");
        assertThat(SingleNodeFixture.refusal(
                        () -> clients.get("other prefix").kv().get(get("carts"))))
                .hasMessageContaining("america may not read carts outside of carts/us-.");
        assertThat(outcome(() ->
                        shop.put(put("carts").toBuilder().setContext(context).build())))
                .isEqualTo("CONTEXT_INVALID");
        assertThat(outcome(() -> shop.put(put("carts").toBuilder()
                        .setValue(utf8(SECRET.repeat(2000)))
                        .build())))
                .isEqualTo("VALUE_TOO_LARGE");
        assertThat(outcome(() -> users.deleteUser(
                        DeleteUserRequest.newBuilder().setName(token("shop")).build())))
                .isEqualTo("CHANGE_REFUSED");
    }

    @Test
    void aListedUserCanBePutBackWithItsTokens() {
        Client client = add(user("restored", "carts", "eu-", false));
        User listed = users.listUsers(ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                .filter(user -> user.getName().equals("restored"))
                .findFirst()
                .orElseThrow();
        users.deleteUser(DeleteUserRequest.newBuilder().setName("restored").build());
        assertThat(outcome(() -> client.kv().get(get("carts")))).isEqualTo(UNKNOWN);

        assertThat(users.putUser(PutUserRequest.newBuilder().setUser(listed).build())
                        .getUser())
                .isEqualTo(listed);
        assertThat(outcome(() -> client.kv().get(get("carts")))).isEqualTo(SERVED);
    }

    @Test
    void theAuditLogHasWhoChangedWhatWithWhichResult() throws IOException {
        add(user("audited", "carts", "eu-", true));
        outcome(() -> UserServiceGrpc.newBlockingStub(clients.get("admin").admin())
                .revokeToken(RevokeTokenRequest.newBuilder()
                        .setName("audited")
                        .setNumber(3)
                        .build()));

        awaitNodes()
                .untilAsserted(() -> assertThat(Files.readAllLines(audit).stream()
                                .filter(line -> line.contains("audited"))
                                .map(line -> line.replaceAll("\"time\":\"20[^\"]*Z\",|:[0-9]{4,5}(?=\")", "")
                                        .replace('"', '\'')))
                        .containsExactly(
                                "{'node':'n1','event':'call','certificate':'admin alice','address':'127.0.0.1','method':"
                                        + "'quorate.admin.v1.UserService/CreateUser','request':{'user':{'name':'audited','rights':"
                                        + "[{'bucket':'carts','prefix':'eu-','write':true}],'tokens':[{'sha256':'(hidden)'}]}},"
                                        + "'result':'OK'}",
                                "{'node':'n1','event':'call','user':'root','address':'127.0.0.1','method':"
                                        + "'quorate.admin.v1.UserService/RevokeToken','request':{'name':'audited','number':3},"
                                        + "'result':'CHANGE_REFUSED'}"));
        assertThat(Files.readString(audit))
                .contains("\"refused call\"", UNKNOWN)
                .doesNotContain("ListUsers\",\"request");
    }
}
