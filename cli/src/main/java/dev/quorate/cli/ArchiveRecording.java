package dev.quorate.cli;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.NetworkThread;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.ProcessArguments;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.StandardOutput;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs everyday commands, so that the class archive that the launcher makes holds the classes that they load. A server in this process answers them with
 * fixed values.
 */
final class ArchiveRecording {
    /** A busy machine must not end the recording, or it would be without an archive for good. */
    private static final String PATIENCE = "30s";

    private ArchiveRecording() {}

    /** @param arguments an empty folder, which the caller removes */
    public static void main(String[] arguments) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FixedKeys())
                .addService(new FixedTopology())
                .build()
                .start();
        Path folder = Path.of(arguments[0]);
        clusterOf(folder, server.getPort());
        Terminal silent = new Terminal(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(OutputStream.nullOutputStream(), true, RawText.CHARSET),
                new PrintStream(OutputStream.nullOutputStream(), true, RawText.CHARSET),
                Map.of("KVCTL_DEV_DIR", folder.toString(), "KVCTL_TIMEOUT", PATIENCE),
                folder,
                false);
        // As main does before each command.
        Terminal process = Terminal.ofProcess(new StandardOutput());
        int failures = ProcessArguments.typed(arguments).length - arguments.length;
        process.out().flush();
        for (String command : new String[] {"put hello world", "get hello", "get hello -o json", "--help"}) {
            failures += Kvctl.run(silent, command.split(" ")) == 0 ? 0 : 1;
        }
        // These fail, with the classes that report failures.
        for (String command :
                new String[] {"ping", "cluster status", "dev status", "get", "get hello -e localhost:1"}) {
            Kvctl.run(silent, command.split(" "));
        }
        NetworkThread.stop();
        server.shutdownNow();
        System.exit(failures == 0 ? 0 : 1);
    }

    /** As {@code kvctl dev up} leaves it, with this process as its node. */
    private static void clusterOf(Path folder, int port) throws IOException {
        ProcessIdentity process =
                ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
        new ClusterFolder(folder)
                .write(new ClusterFile(
                        "recording",
                        1,
                        List.of(new ClusterFile.Node(1, port, port, port, "256m", process)),
                        Optional.empty()));
    }

    private static final class FixedKeys extends KvServiceGrpc.KvServiceImplBase {
        private static final Report REPORT =
                Report.newBuilder().setCoordinator("n1").addNodes("n1").build();

        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> answer) {
            answer.onNext(GetResponse.newBuilder()
                    .addSiblings(Sibling.newBuilder().setValue(ByteString.copyFromUtf8("world")))
                    .setReport(REPORT)
                    .build());
            answer.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            answer.onNext(PutResponse.newBuilder().setReport(REPORT).build());
            answer.onCompleted();
        }
    }

    private static final class FixedTopology extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            GetTopologyResponse.Builder response = GetTopologyResponse.newBuilder();
            response.getTopologyBuilder().setLevel(Levels.LATEST_LEVEL);
            answer.onNext(response.build());
            answer.onCompleted();
        }
    }
}
