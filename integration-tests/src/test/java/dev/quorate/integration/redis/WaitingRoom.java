package dev.quorate.integration.redis;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The application of {@code examples/django} under gunicorn, on a free port. */
final class WaitingRoom implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("Listening at: (http://\\S+) ");

    private final Path log;
    private final Process gunicorn;

    /** @param installed has the example's packages in {@code venv} */
    WaitingRoom(Path installed, String redisUrl, Path log) throws IOException {
        this.log = log;
        ProcessBuilder builder = new ProcessBuilder(
                        installed.resolve("venv/bin/gunicorn").toString(),
                        "--workers=2",
                        "--threads=4",
                        "--keep-alive=0",
                        "--timeout=0",
                        "--bind=127.0.0.1:0",
                        "--no-control-socket",
                        "wsgi")
                .directory(ThisRelease.CHECKOUT.resolve("examples/django").toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment()
                .put("PYTHONPYCACHEPREFIX", installed.resolve("bytecode").toString());
        builder.environment().remove("PYTHONDONTWRITEBYTECODE");
        builder.environment().put("SECRET_KEY", "test");
        // Django takes a read that has timed out for a logout, and a busy machine must not cause one.
        builder.environment().put("REDIS_URL", redisUrl + "?socket_timeout=120&socket_connect_timeout=120");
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
