package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.ToolCache;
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
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The gRPC libraries of five languages get the same answers with and without {@code limits.unaryShortcut}. A language that is not
 * installed is skipped; C++ needs Debian's {@code libgrpc++-dev}.
 *
 * <p>Each program in {@code src/test/calls} reads lines of method, request, compression, and name and value of a header. It prints the status, the answer
 * or the details of the error, and the error's message. Bytes and messages are in hex, behind an {@code x}.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UnaryCallsIT {
    private static final HexFormat HEX = HexFormat.of();
    private static final String PLAIN = "identity x-trace 1";

    private static final String PROGRAMS = "integration-tests/src/test/calls/";

    /** The programs repeat no call. All their writes fit into one segment and one memory table, so a slow disk refuses none. */
    private static final String ROOMY_STORAGE =
            "{dir: %s, memoryTable: 32MiB, logSegment: 16MiB, logQueue: 1MiB, reserve: 16MiB, reservePercent: 0}";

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
                    ClusterPlan.plaintext(1, 75)
                            .inThisJvm()
                            .withSettings(settings)
                            .withStorage(Path.of("data"), ROOMY_STORAGE)));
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
    @ValueSource(strings = {"Call.java", "call.py", "call.go", "call.mjs", "call.cc"})
    void theShortcutChangesNoAnswer(String file, @TempDir Path work) throws Exception {
        String run = prepare(file, work);
        List<Call> calls = calls(ByteString.copyFromUtf8(file));
        Files.writeString(work.resolve("calls"), calls.stream().map(Call::line).collect(Collectors.joining()));
        ClusterNode withShortcut = clusters.get(0).node(1);
        double before = withShortcut.metric("client_shortcut_calls_total");

        List<List<String>> errors = new ArrayList<>();
        for (Cluster cluster : clusters) {
            List<String> results = succeed(run + " " + cluster.seeds() + " <calls", work)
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

    /** Returns the command that runs the program in that folder. */
    private static String prepare(String file, Path work) throws IOException, InterruptedException {
        Files.writeString(work.resolve(file), Tools.text(PROGRAMS + file));
        return switch (file) {
            case "Call.java" -> {
                String libraries = Tools.text("cli/target/kvctl.classpath").strip();
                Path bin = Path.of(System.getProperty("java.home"), "bin");
                Path classes = built(
                        file,
                        bin + "/javac -cp " + ShellWord.of(libraries) + " Call.java",
                        Runtime.version().toString());
                yield bin + "/java -XX:TieredStopAtLevel=1 -cp " + ShellWord.of(classes + ":" + libraries) + " Call";
            }
            case "call.py" -> Tools.pythonExample() + "/venv/bin/python call.py";
            case "call.mjs" -> {
                Files.createSymbolicLink(
                        work.resolve("node_modules"), Tools.nodeExample().resolve("node_modules"));
                yield "node call.mjs";
            }
            case "call.go" ->
                built(
                                file,
                                "cp \"$REPOSITORY\"/sdk-go/go.mod \"$REPOSITORY\"/sdk-go/go.sum .; go build -o call",
                                Tools.probe("go version") + Tools.text("sdk-go/go.mod"))
                        + "/call";
            default ->
                built(
                                file,
                                "g++ -o call call.cc $(pkg-config --cflags --libs grpc++)",
                                Tools.probe("g++ --version; pkg-config --modversion grpc++"))
                        + "/call";
        };
    }

    private static Path built(String file, String script, String versions) throws IOException, InterruptedException {
        String source = Tools.text(PROGRAMS + file);
        return ToolCache.folderOf(file, List.of(source, script, versions), folder -> {
            Files.writeString(folder.resolve(file), source);
            succeed(script, folder);
        });
    }

    private static Ended succeed(String script, Path folder) throws IOException, InterruptedException {
        Ended ended = Programs.run(
                List.of("sh", "-ec", script),
                Map.of("REPOSITORY", Tools.REPOSITORY.toString()),
                folder,
                Tools.INSTALL_PATIENCE);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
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
