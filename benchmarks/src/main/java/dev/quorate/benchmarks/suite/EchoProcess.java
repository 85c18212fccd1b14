package dev.quorate.benchmarks.suite;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.quorate.benchmarks.cluster.ChildJvm;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An {@link EchoServer} in a JVM of its own, so that the echo needs two processes, as a node does. */
public final class EchoProcess implements AutoCloseable {
    private static final List<String> COMPILERS = List.of(
            "-XX:MaxInlineLevel=",
            "-XX:InlineSmallCode=",
            "-XX:ThreadPriorityPolicy=",
            "-XX:CompilerThreadPriority=",
            "-XX:-PrintWarnings");

    private final ChildJvm server;
    private final int port;

    private EchoProcess(ChildJvm server) throws IOException {
        this.server = server;
        this.port = Integer.parseInt(server.line());
    }

    public static EchoProcess start() throws IOException {
        return new EchoProcess(ChildJvm.start(EchoServer.class, jvmOptions()));
    }

    /**
     * Those JVM options of a node that affect an echo, since the ratio has to compare servers. The launcher has set those for compilers on this JVM
     * too.
     */
    private static List<String> jvmOptions() {
        List<String> options = new ArrayList<>(List.of(
                "-Xmx256m",
                "-Xmn64m",
                "-XX:+UseTransparentHugePages",
                "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled"));
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (COMPILERS.stream().anyMatch(option::startsWith)) {
                options.add(option);
            }
        }
        return options;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public ServerProcesses processes() {
        return new ServerProcesses(List.of(server.pid()));
    }

    @Override
    public void close() {
        server.close();
    }

    /** The upper limit: an echo server, with the same client as {@code UnaryTarget}. */
    public static final class EchoTarget implements Target {
        private final UnaryClient client;
        private final BytesValue payload;

        public EchoTarget(String address, Duration timeout, byte[] value) {
            client = new UnaryClient(List.of(address), timeout);
            payload = BytesValue.of(ByteString.copyFrom(value));
        }

        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            client.call(EchoServer.METHOD, payload, answer -> null, completion);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
