package dev.quorate.integration.linearizable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ShiftedClock;
import dev.quorate.integration.process.Signals;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * How {@code kvctl lock} treats its command. Tests that send signals run kvctl as a process, and the others in this JVM. A lease that kvctl cannot release
 * or keep ends with its TTL, so the cluster has one node, which no starved peer can make refuse these writes.
 */
@ExtendWith(NodeLogs.class)
final class LockIT {
    /** Ignores SIGTERM, as does its child. It names the child in the file {@code $0}, and notes SIGUSR1 in {@code $0.usr1}. */
    private static final String STUBBORN_JOB =
            "trap '' TERM; trap ': >$0.usr1' USR1; sleep 300 & echo $! >$0.new; mv $0.new $0; until wait; do :; done";

    /** Like that job, and it pauses kvctl as soon as a signal has passed through it. Then it creates {@code $0.paused}. */
    private static final String PAUSING_JOB = """
            trap '' TERM; trap 'kill -STOP $PPID; : >$0.paused' USR1
            sleep 300 & echo $! >$0
            kill -USR1 $PPID
            until wait; do :; done
            """;
    /** For a lease that is free: kvctl outlasts a starved node, but not a lease that an earlier command has wrongly kept. */
    private static final String PATIENTLY = " --ttl 30m --wait " + Patience.LIMIT.toSeconds() + "s ";

    private static Cluster cluster;

    @TempDir
    private Path folder;

    private final List<ProcessHandle> started = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = Cluster.start(data, ClusterPlan.of(1, Trial.SEED).inThisJvm());
        cluster.createBucket("locks", "--type", "linearizable");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void endProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void passesOnArgumentsFenceAndExitCode() throws IOException {
        Path file = folder.resolve("fence");
        long earlier;
        try (QuorateClient client = cluster.client();
                Lease lease = client.bucket("locks").lease("job", Duration.ofHours(1))) {
            earlier = lease.fence();
            assertThat(exitsWith(6, "lock job -b locks -- touch", file.toString()))
                    .contains("another holder");
            assertThat(exitsWith(0, "lock job -b locks -E 0 -- touch", file.toString()))
                    .isEmpty();
            assertThat(file).doesNotExist();
        }
        exitsWith(
                2,
                "lock job -b locks" + PATIENTLY + "--at-least 1h --",
                folder.resolve("no-such-program").toString());
        exitsWith(
                42,
                "lock job -b locks" + PATIENTLY + "-- sh -c",
                "printf '%s\\n' $QUORATE_FENCE \"$1\" >$0; exit 42",
                file.toString(),
                "Zoë's $HOME");

        List<String> lines = Files.readAllLines(file);
        assertThat(Long.parseLong(lines.get(0))).isGreaterThan(earlier);
        assertThat(lines.get(1)).isEqualTo("Zoë's $HOME");
        exitsWith(4, "get job -b locks");
    }

    @Test
    void aShortJobOnThreeMachinesRunsOnce() throws IOException {
        Path runs = folder.resolve("runs");
        String cron = "lock hourly -b locks --at-least 1h --holder web1 -- sh -c";
        Instant began = Instant.now();

        exitsWith(1, cron.replace(" -- ", PATIENTLY + "-- "), "echo ran >>$0; false", runs.toString());
        for (int machine = 2; machine <= 3; machine++) {
            assertThat(exitsWith(6, cron, "echo ran >>$0", runs.toString())).contains("'web1 (finished)'");
        }

        assertThat(runs).hasContent("ran");
        try (QuorateClient client = cluster.client()) {
            assertThat(client.bucket("locks").get("hourly").expiresAt().orElseThrow())
                    .isBetween(began.plusSeconds(3600), Instant.now().plusSeconds(3602));
        }
        exitsWith(0, "lock long -b locks" + PATIENTLY + "--at-least 1ms -- sleep 0.01");
        exitsWith(4, "get long -b locks");
    }

    @Test
    void atLeastLeavesTheValueOfASuccessorAlone() throws Exception {
        Path file = folder.resolve("job");
        CompletableFuture<String> lock = CompletableFuture.supplyAsync(
                () -> exitsWith(
                        0,
                        "lock broken -b locks" + PATIENTLY + "--at-least 1h -- sh -c",
                        "echo $$ >$0.new; mv $0.new $0; while [ -e $0 ]; do sleep 0.05; done",
                        file.toString()),
                task -> new Thread(task).start());
        processNamedIn(file);

        exitsWith(0, "put broken successor -b locks");
        Files.delete(file);

        assertThat(lock.get()).contains("was not kept for --at-least");
        assertThat(exitsWith(0, "get broken -b locks")).isEqualTo("successor\n");
    }

    @Test
    void endsTheCommandWhenTheLeaseIsLost() throws Exception {
        ShiftedClock clock = ShiftedClock.in(folder);
        Process lock = lock(clock.launcher(), "lost --ttl 1h --wait forever --grace 200ms", STUBBORN_JOB);
        ProcessHandle child = processNamedIn(folder.resolve("job"));
        exitsWith(0, "put lost successor -b locks");

        // The renewal is due then, long before the lease would run out.
        clock.shift(Duration.ofMinutes(21));

        assertThat(lock.waitFor()).isEqualTo(8);
        assertThat(folder.resolve("said")).content().contains("was lost");
        assertThat(runs(child)).isFalse();
        assertThat(exitsWith(0, "get lost -b locks")).isEqualTo("successor\n");
    }

    @Test
    void aCommandThatIgnoresSigtermIsKilledBeforeTheLeaseIsFreed() throws Exception {
        Process lock = lock("stubborn" + PATIENTLY + "--grace 200ms", STUBBORN_JOB);
        ProcessHandle child = processNamedIn(folder.resolve("job"));

        lock.destroy();

        assertThat(lock.waitFor()).isEqualTo(143);
        assertThat(runs(child)).isFalse();
        exitsWith(4, "get stubborn -b locks");
    }

    @Test
    void aServiceGetsItsSignalsAndKeepsTheLeaseWhileItEnds() throws Exception {
        Path file = folder.resolve("job");
        Process lock = lock("service --wait forever --grace 1h", """
                for name in HUP USR1 USR2 ALRM WINCH TERM; do trap ": >$0.$name" $name; done
                echo $$ >$0.new; mv $0.new $0
                while [ -e $0 ]; do sleep 0.05; done
                exit 3
                """);
        processNamedIn(file);

        for (String name : List.of("HUP", "USR1", "USR2", "ALRM", "WINCH", "TERM")) {
            Signals.send(name, lock.toHandle());
            await("SIG" + name).until(() -> Files.exists(folder.resolve("job." + name)));
        }
        assertThat(exitsWith(6, "lock service -b locks -- true")).contains(":" + lock.pid() + "'");
        Files.delete(file);

        assertThat(lock.waitFor()).isEqualTo(3);
        exitsWith(4, "get service -b locks");
    }

    @Test
    void theCommandOfAKilledKvctlEndsBeforeItsLease() throws Exception {
        Process lock = lock("killed --ttl 1h --wait forever --grace 200ms", STUBBORN_JOB);
        ProcessHandle child = supervisedChildOf(lock);

        lock.destroyForcibly();

        await().until(() -> !runs(child));
        exitsWith(0, "get killed -b locks");
    }

    @Test
    void theCommandOfAPausedKvctlEndsWithItsLease() throws Exception {
        Process lock = pausedWithALeaseOf(Duration.ofSeconds(6));

        long child = Long.parseLong(Files.readString(folder.resolve("job")).strip());
        ProcessHandle.of(child).ifPresent(started::add);
        await().until(() -> ProcessIdentity.of(child).isEmpty());

        Signals.send("CONT", lock.toHandle());
        assertThat(lock.waitFor()).isEqualTo(8);
    }

    /** The guard goes by a clock that no test can set. On a starved machine kvctl may lose a short lease before its pause, and then gets a longer one. */
    private Process pausedWithALeaseOf(Duration ttl) throws IOException {
        Path paused = folder.resolve("job.paused");
        Process lock = lock("paused --ttl " + ttl.toSeconds() + "s --wait " + 2 * ttl.toSeconds() + "s", PAUSING_JOB);
        await().until(() -> Files.exists(paused) || !lock.isAlive());
        if (Files.exists(paused)) {
            return lock;
        }
        String said = Files.readString(folder.resolve("said"));
        assertThat(said).matches(text -> text.contains("was lost") || wasStarved(text));
        assertThat(ttl).as(said).isLessThan(Patience.LIMIT.dividedBy(2));
        return pausedWithALeaseOf(ttl.multipliedBy(2));
    }

    @Test
    void theLeaseOfACommandThatCannotBeSignalledIsKeptUntilItEnds() throws Exception {
        List<String> withoutTheRightToKill = List.of("setpriv", "--bounding-set", "-kill", "--inh-caps", "-kill");
        String trial = String.join(" ", withoutTheRightToKill) + " setpriv --reuid 65534 true";
        assumeTrue(Programs.run(List.of("sh", "-c", trial), Map.of()).exitCode() == 0, "needs root and setpriv");
        Process lock = lock(
                withoutTheRightToKill,
                "sudo --ttl 1h --wait forever --grace 100ms",
                "exec setpriv --reuid 65534 sh -c 'echo $$; exec sleep 300' >$0");
        ProcessHandle command = processNamedIn(folder.resolve("job"));

        lock.destroy();

        await().until(() -> Files.readString(folder.resolve("said")).contains("sudo kill " + command.pid()));
        exitsWith(6, "lock sudo -b locks -- true");
        command.destroy();
        assertThat(lock.waitFor()).isEqualTo(143);
        exitsWith(4, "get sudo -b locks");
    }

    /** A signal that has passed through kvctl shows that kvctl has got beyond the start of its command. */
    private ProcessHandle supervisedChildOf(Process lock) throws Exception {
        ProcessHandle child = processNamedIn(folder.resolve("job"));
        Signals.send("USR1", lock.toHandle());
        await().until(() -> Files.exists(folder.resolve("job.usr1")));
        return child;
    }

    private Process lock(String keyAndOptions, String script) throws IOException {
        // The build may run under nohup, and kvctl leaves an ignored signal ignored.
        return lock(
                List.of(
                        "perl",
                        "-e",
                        "$SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT TERM USR1 USR2 ALRM WINCH); exec @ARGV",
                        "--"),
                keyAndOptions,
                script);
    }

    /** The script has the file {@code job} as {@code $0}. */
    private Process lock(List<String> wrapper, String keyAndOptions, String script) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(Programs.kvctl());
        command.addAll(
                List.of(("lock -b locks --timeout " + Patience.LIMIT.toSeconds() + "s " + keyAndOptions).split(" ")));
        command.addAll(List.of(
                "-e",
                cluster.seeds(),
                "--ca",
                cluster.operator().publicAuthority().toString()));
        command.addAll(List.of("--", "sh", "-c", script, folder.resolve("job").toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile());
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        builder.environment().put("KVCTL_TOKEN", cluster.operator().token());
        Process lock = builder.start();
        Orphans.started(lock);
        started.add(lock.toHandle());
        return lock;
    }

    private ProcessHandle processNamedIn(Path file) throws IOException {
        await().until(() -> Files.exists(file) && Files.size(file) > 0);
        ProcessHandle process =
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
        started.add(process);
        return process;
    }

    /** In a container an orphan may stay a zombie. */
    private static boolean runs(ProcessHandle process) {
        return ProcessIdentity.of(process.pid()).isPresent();
    }

    /** Whether kvctl could not find out if the lease is free. */
    private static boolean wasStarved(String said) {
        return said.contains("the command was not run")
                && (said.contains("[DEADLINE]") || Starvation.explainsOutput(said));
    }

    private static String exitsWith(int exitCode, String command, String... moreWords) {
        String[] words = Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(moreWords))
                .toArray(String[]::new);
        Ended ended =
                await(command).pollInSameThread().until(() -> cluster.kvctl(words), run -> !wasStarved(run.said()));
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
        return ended.said();
    }
}
