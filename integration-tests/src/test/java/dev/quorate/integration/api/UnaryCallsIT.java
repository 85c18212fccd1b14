package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The gRPC libraries of five languages get the same answers with and without {@code limits.unaryShortcut}. A language that is not
 * installed is skipped; C++ needs Debian's {@code libgrpc++-dev}.
 *
 * <p>Each program in {@code src/test/calls} reads lines of method, request, compression, and name and value of a header. It prints the status, the answer
 * or the details of the error, and the error's message. Bytes and messages are in hex, behind an {@code x}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Extended
final class UnaryCallsIT {
    private static final HexFormat HEX = HexFormat.of();
    private static final String PLAIN = "identity x-trace 1";

    /** For each program, a script that succeeds if its language is installed. */
    private static final Map<String, String> PROBES = Map.of(
            "Call.java",
            "java -version",
            "call.py",
            "python3 -c 'import ensurepip'",
            "call.go",
            "go version",
            "call.mjs",
            "npm --version",
            "call.cc",
            "g++ --version; pkg-config --exists grpc++");

    private final List<Cluster> clusters = new ArrayList<>();

    /** @param expected the reason of the error, the sizes of the values of a get, or OK */
    private record Call(String method, ByteString request, String manner, String expected) {
        Call(String method, MessageLite.Builder request, String manner, String expected) {
            this(method, request.build().toByteString(), manner, expected);
        }

        String line() {
            return "/quorate.kv.v1.KvService/" + method + " x" + HEX.formatHex(request.toByteArray()) + " " + manner
                    + "\n";
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        for (boolean shortcut : List.of(true, false)) {
            String settings = "replication: {maxRecord: 64KiB}\nlimits: {unaryShortcut: " + shortcut + "}\n";
            clusters.add(Cluster.start(
                    folder.resolve("" + shortcut),
                    ClusterPlan.plaintextAtLevelOne(1, 75).withSettings(settings)));
        }
    }

    @AfterAll
    void stop() {
        clusters.forEach(Cluster::close);
    }

    private static List<Call> calls(ByteString key) {
        GetRequest.Builder get = GetRequest.newBuilder().setKey(key);
        List<Call> calls = new ArrayList<>(List.of(
                new Call("Get", get, PLAIN, "[]"),
                new Call("Get", get.clone().setBucket("100% Zürich~"), PLAIN, "BUCKET_NOT_FOUND"),
                new Call("Get", ByteString.EMPTY, PLAIN, "KEY_EMPTY"),
                new Call("Get", ByteString.fromHex("12ff"), PLAIN, "REQUEST_INVALID"),
                new Call("Get", get, "identity quorate-cluster another", "CLUSTER_MISMATCH"),
                new Call("Get", get, "identity x-large " + "v".repeat(9_000), "REQUEST_INVALID"),
                new Call("Nothing", get, PLAIN, "NOT_BUILT"),
                new Call("Put", put(key, 70_000), PLAIN, "VALUE_TOO_LARGE"),
                new Call("Put", put(key, 5 << 20), PLAIN, "REQUEST_INVALID")));
        for (int bytes : List.of(0, 100, 16_000, 17_000, 60_000)) {
            for (String manner : List.of(PLAIN, "gzip x-trace 1")) {
                calls.add(new Call("Put", put(key, bytes), manner, "OK"));
                calls.add(new Call("Get", get, manner, "[" + bytes + "]"));
            }
        }
        // More than the window of a connection.
        for (int i = 0; i < 200; i++) {
            calls.add(new Call("Put", put(key, 9_000), PLAIN, "OK"));
        }
        calls.add(new Call("Delete", DeleteRequest.newBuilder().setKey(key), PLAIN, "OK"));
        calls.add(new Call("Get", get, PLAIN, "[]"));
        return calls;
    }

    private static PutRequest.Builder put(ByteString key, int bytes) {
        return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Call.java | :                                                            | java -cp "$(cat "$REPOSITORY"/cli/target/kvctl.classpath)" Call.java
            call.py   | python3 -m venv venv; venv/bin/pip install grpcio            | venv/bin/python call.py
            call.go   | go mod init call; go mod tidy; go build -o call              | ./call
            call.mjs  | npm install @grpc/grpc-js                                    | node call.mjs
            call.cc   | g++ -o call call.cc $(pkg-config --cflags --libs grpc++)     | ./call
            """)
    void theShortcutChangesNoAnswer(String file, String build, String run, @TempDir Path work) throws Exception {
        String probe = PROBES.get(file);
        assumeTrue(
                Programs.run(List.of("sh", "-ec", probe), Map.of()).exitCode() == 0,
                "'" + probe + "' does not work here");
        List<Call> calls = calls(ByteString.copyFromUtf8(file));
        Files.copy(Sdk.REPOSITORY.resolve("integration-tests/src/test/calls").resolve(file), work.resolve(file));
        Files.writeString(work.resolve("calls"), calls.stream().map(Call::line).collect(Collectors.joining()));
        Sdk.succeed(build, work, work);
        ClusterNode withShortcut = clusters.get(0).node(1);
        double before = withShortcut.metric("client_shortcut_calls_total");

        List<List<String>> errors = new ArrayList<>();
        for (Cluster cluster : clusters) {
            List<String> results = Sdk.succeed(run + " " + cluster.seeds() + " <calls", work, work)
                    .out()
                    .lines()
                    .toList();
            assertThat(results).hasSameSizeAs(calls);
            for (int i = 0; i < calls.size(); i++) {
                assertThat(outcome(calls.get(i), results.get(i)))
                        .as("call %d", i)
                        .isEqualTo(calls.get(i).expected);
            }
            // The size of the metadata, which one message names, depends on the digits of the time that was left.
            errors.add(results.stream()
                    .map(result -> ByteString.fromHex(result.split(" x", -1)[2])
                            .toStringUtf8()
                            .replaceAll("\\b9\\d{3}\\b", "9000"))
                    .toList());
        }

        assertThat(errors.get(0)).isEqualTo(errors.get(1));
        double taken = withShortcut.metric("client_shortcut_calls_total") - before;
        System.out.printf("UnaryCallsIT: %s: %.0f of %d calls took the shortcut%n", file, taken, calls.size());
        assertThat(taken).isPositive();
    }

    private static String outcome(Call call, String result) throws IOException {
        String[] parts = result.split(" x", -1);
        byte[] bytes = HEX.parseHex(parts[1]);
        if (!parts[0].equals("0")) {
            Status status = Status.parseFrom(bytes);
            assertThat(ByteString.fromHex(parts[2]).toStringUtf8()).isEqualTo(status.getMessage());
            assertThat(parts[0]).isEqualTo("" + status.getCode());
            return status.getDetails(0).unpack(ErrorInfo.class).getReason();
        }
        return !call.method.equals("Get")
                ? "OK"
                : GetResponse.parseFrom(bytes).getSiblingsList().stream()
                        .map(sibling -> sibling.getValue().size())
                        .toList()
                        .toString();
    }
}
