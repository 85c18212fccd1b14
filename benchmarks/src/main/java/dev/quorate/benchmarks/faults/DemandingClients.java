package dev.quorate.benchmarks.faults;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.benchmarks.cluster.ChildJvm;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.ClientAccess;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The clients of 'bench memory' that ask for more than nodes can hold. They have their own process, so that their work does not delay the client
 * that is measured. Prints a line when they have begun, and the outcomes of their requests when standard input ends.
 */
final class DemandingClients {
    /**
     * Without the optimising compiler, which would take a core from the nodes for the first half minute. Idle clients abandon their unread answers
     * on purpose, which Netty would report as leaks.
     */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx1g",
            "-Xmn64m",
            "-XX:TieredStopAtLevel=1",
            "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled");

    /** The answers and failures that the clients received. */
    record Received(long answers, JsonObject failures) {
        static Received parse(String line) {
            JsonObject json = JsonParser.parseString(line).getAsJsonObject();
            return new Received(json.get("answers").getAsLong(), json.getAsJsonObject("failures"));
        }
    }

    private DemandingClients() {}

    /** One client with many gets of the large key in flight. */
    static ChildJvm greedy(RunningCluster nodes, int inFlight, Duration timeout) throws IOException {
        return start("greedy", nodes, inFlight, Long.toString(timeout.toMillis()));
    }

    /** Several clients for each node that ask for the large key and never read an answer. */
    static ChildJvm idle(RunningCluster nodes, int connections, int getsOfEach) throws IOException {
        return start("idle", nodes, connections, Integer.toString(getsOfEach));
    }

    private static ChildJvm start(String kind, RunningCluster nodes, int count, String last) throws IOException {
        ChildJvm clients = ChildJvm.start(
                DemandingClients.class,
                JVM_OPTIONS,
                kind,
                String.join(",", nodes.addresses()),
                Integer.toString(count),
                last,
                nodes.folder().root().toString());
        clients.line();
        return clients;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ClientAccess nodes =
                ClientAccess.of(List.of(arguments[1].split(",")), new ClusterFolder(Path.of(arguments[4])));
        int count = Integer.parseInt(arguments[2]);
        int last = Integer.parseInt(arguments[3]);
        JsonObject outcome =
                "greedy".equals(arguments[0]) ? ask(nodes, count, Duration.ofMillis(last)) : wait(nodes, count, last);
        System.out.println(outcome);
        System.exit(0);
    }

    private static JsonObject ask(ClientAccess nodes, int inFlight, Duration timeout) throws IOException {
        Load load = Loads.uniform(new BigAnswers(nodes, timeout), inFlight, Mix.onlyGets(), 1);
        load.start();
        awaitEndOfInput();
        Recording.Interval answers = load.recording().take();
        return outcome(answers.service().getTotalCount(), Json.numbers(answers.failures()));
    }

    private static JsonObject wait(ClientAccess nodes, int connections, int gets) throws IOException {
        try (IdleReaders readers = new IdleReaders(nodes, connections, gets)) {
            awaitEndOfInput();
            return outcome(0, new JsonObject());
        }
    }

    private static JsonObject outcome(long answers, JsonObject failures) {
        JsonObject outcome = new JsonObject();
        outcome.addProperty("answers", answers);
        outcome.add("failures", failures);
        return outcome;
    }

    private static void awaitEndOfInput() throws IOException {
        System.out.println("begun");
        ChildJvm.awaitEnd();
    }
}
