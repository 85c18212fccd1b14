package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ShiftedClock;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The processes of {@code examples/scheduler}, whose clocks are all wrong, and a job that a test can hold in the middle of a run. */
final class Schedulers implements AutoCloseable {

    private static final String JOB = """
            echo $JOB_NAME $JOB_DUE $QUORATE_FENCE $(date +%s) >>starts
            while [ -e hold ]; do echo $PPID >held.$$; mv held.$$ held; sleep 0.05; done
            """;

    private static final String RESULTS = """
            import sqlite3
            for row in sqlite3.connect("runs.db", timeout=60).execute("SELECT job, due, fence FROM runs WHERE exit_code = 0 ORDER BY rowid"):
                print(*row)
            """;

    private static final String LATE_RESULT = """
            import sys
            sys.path.insert(0, sys.argv[1])
            from ledger import DeposedError, Ledger, Run
            try:
                Ledger("runs.db").record(int(sys.argv[2]), Run("late", 1, 0, b""))
            except DeposedError as error:
                print(error)
            """;

    /** One execution of a job under one leader. */
    record Attempt(String job, long dueSeconds, long fence) {}

    /** @param trueSeconds by the machine's clock */
    record Start(Attempt attempt, long trueSeconds) {}

    private final Path work;
    private final Map<String, String> variables;
    private final List<Process> running = new ArrayList<>();

    Schedulers(Path work, Cluster cluster) throws IOException {
        this.work = work;
        this.variables = Map.of(
                "KVCTL_ENDPOINTS", cluster.seeds(),
                "KVCTL_CA", cluster.operator().publicAuthority().toString(),
                "KVCTL_TOKEN", cluster.operator().token(),
                "PYTHONDONTWRITEBYTECODE", "1");
        Files.createFile(work.resolve("starts"));
        Files.createFile(work.resolve("schedulers.log"));
    }

    private String python() {
        return work.resolve("shop/venv/bin/python").toString();
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                python(),
                Sdk.REPOSITORY.resolve("examples/scheduler/scheduler.py").toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The command must be safe to repeat, since the SDK gives up after five refusals of starved nodes. */
    private String output(List<String> command) {
        Ended ended = PassingFailures.outlastProgram(() -> Programs.run(command, variables, work, Patience.LIMIT));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    void addJob(String name, int seconds) {
        output(command("add", name, Integer.toString(seconds), "env", "-u", "LD_PRELOAD", "sh", "-c", JOB));
    }

    String status() {
        return output(command("status"));
    }

    /** Returns its process, whose clock is that far ahead. */
    Process start(Duration ahead) throws IOException, InterruptedException {
        ShiftedClock clock = ShiftedClock.in(work);
        clock.shift(ahead);
        List<String> command = new ArrayList<>(clock.launcher());
        command.addAll(command("run", "runs.db", "--ttl", "3"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        work.resolve("schedulers.log").toFile()));
        builder.environment().putAll(variables);
        Process process = builder.start();
        Orphans.started(process);
        running.add(process);
        return process;
    }

    /** The next run does not end before {@link #letRunsEnd}. */
    void holdRuns() throws IOException {
        Files.deleteIfExists(work.resolve("held"));
        Files.createFile(work.resolve("hold"));
    }

    boolean holdsARun() {
        return Files.exists(work.resolve("held"));
    }

    /** The scheduler whose run is held. */
    Process leader() throws IOException {
        long pid = Long.parseLong(Files.readString(work.resolve("held")).strip());
        return running.stream()
                .filter(process -> process.pid() == pid)
                .findFirst()
                .orElseThrow();
    }

    void letRunsEnd() throws IOException {
        Files.deleteIfExists(work.resolve("hold"));
    }

    List<Start> starts() throws IOException {
        String text = Files.readString(work.resolve("starts"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> new Start(attempt(line), Long.parseLong(line.substring(line.lastIndexOf(' ') + 1))))
                .toList();
    }

    /** The runs that the ledger has, in the order in which it has stored them. */
    List<Attempt> results() {
        return output(List.of(python(), "-c", RESULTS))
                .lines()
                .map(Schedulers::attempt)
                .toList();
    }

    /** Offers the ledger a result under that fence, and returns its objection. */
    String recordLate(long fence) {
        String example = Sdk.REPOSITORY.resolve("examples/scheduler").toString();
        return output(List.of(python(), "-c", LATE_RESULT, example, Long.toString(fence)));
    }

    private static Attempt attempt(String line) {
        String[] words = line.split(" ", -1);
        return new Attempt(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    long timesOnStandby(Process scheduler) throws IOException {
        return timesSaid(scheduler, "standing by");
    }

    long terms(Process scheduler) throws IOException {
        return timesSaid(scheduler, "leading with the fence");
    }

    private long timesSaid(Process scheduler, String words) throws IOException {
        return log().lines()
                .filter(line -> line.contains(":" + scheduler.pid() + " " + words))
                .count();
    }

    String log() throws IOException {
        return Files.readString(work.resolve("schedulers.log"));
    }

    @Override
    public void close() throws IOException {
        running.forEach(process -> process.destroyForcibly().onExit().join());
        letRunsEnd();
    }
}
