package dev.quorate.integration.examples;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.sdk.Sdk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The application of {@code examples/sessions} under gunicorn, on a free port. */
final class SessionsShop implements AutoCloseable {
    static final int WORKERS = 4;

    private static final Pattern LISTENING = Pattern.compile("Listening at: (http://\\S+) ");
    private static final Pattern CHANGE = Pattern.compile("<(\\d+)> POST session=([0-9a-f]{32})");

    private final Path log;
    private final Path accessLog;
    private final Process gunicorn;

    /** @param folder a copy of the example, with its packages in {@code venv} */
    SessionsShop(Path folder, Cluster cluster) throws IOException {
        log = folder.resolve("gunicorn.log");
        accessLog = folder.resolve("access.log");
        // Threads keep more writes in flight when a node dies. Without keep-alive, each request may reach another
        // worker.
        ProcessBuilder builder = new ProcessBuilder(
                        folder.resolve("venv/bin/python").toString(),
                        "-m",
                        "gunicorn",
                        "--timeout=0",
                        "--workers=" + WORKERS,
                        "--threads=4",
                        "--keep-alive=0",
                        "--bind=127.0.0.1:0",
                        "--no-control-socket",
                        "--access-logfile=" + accessLog,
                        "--access-logformat=%(p)s %(m)s %({cookie}i)s",
                        "--pythonpath=" + Sdk.REPOSITORY.toAbsolutePath().resolve("integration-tests/src/test/python"),
                        "patient_shop:app")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        builder.environment().put("KVCTL_ENDPOINTS", cluster.seeds());
        builder.environment()
                .put("KVCTL_CA", cluster.operator().publicAuthority().toString());
        builder.environment().put("KVCTL_TOKEN", cluster.operator().token());
        gunicorn = builder.start();
        Orphans.started(gunicorn);
    }

    URI awaitAddress() {
        return await("gunicorn listens")
                .failFast(() -> !gunicorn.isAlive())
                .until(() -> LISTENING.matcher(log()).results().findFirst(), Optional::isPresent)
                .map(match -> URI.create(match.group(1)))
                .orElseThrow();
    }

    /** The ids of the processes that have changed each session. */
    Map<String, Set<String>> workersBySession() throws IOException {
        return CHANGE.matcher(Files.readString(accessLog))
                .results()
                .collect(Collectors.groupingBy(
                        match -> match.group(2), Collectors.mapping(match -> match.group(1), Collectors.toSet())));
    }

    /** How many sessions more than one process has changed. */
    long sharedSessions() throws IOException {
        return workersBySession().values().stream()
                .filter(workers -> workers.size() > 1)
                .count();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        List<ProcessHandle> workers = gunicorn.descendants().toList();
        gunicorn.destroyForcibly().onExit().join();
        workers.forEach(ProcessHandle::destroyForcibly);
    }
}
