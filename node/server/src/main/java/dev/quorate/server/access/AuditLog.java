package dev.quorate.server.access;

import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line of JSON for each call that changes the cluster, and for refused connections and calls. Anybody can cause refusals, so those beyond
 * {@link #REFUSALS_PER_SECOND} are only counted.
 */
public final class AuditLog {
    static final int REFUSALS_PER_SECOND = 10;

    private static final Logger LOG = LoggerFactory.getLogger("audit");
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Writes to the node's log, whatever its level. */
    public static final Consumer<String> IN_THE_LOG = line -> LOG.info("{}", line);

    private final Clock clock;
    private final EventLoop loop;
    private final Consumer<String> lines;
    private volatile String node = "-";
    private long refusals;

    /** @param lines must not block */
    public AuditLog(Clock clock, EventLoop loop, Consumer<String> lines) {
        this.clock = clock;
        this.loop = loop;
        this.lines = lines;
    }

    public void nodeIs(String id) {
        node = id;
    }

    /**
     * @param caller user, address and certificate, as far as they are known
     * @param result OK, or the reason of the error
     */
    public void call(Map<String, String> caller, String method, Map<String, Object> request, String result) {
        Map<String, Object> line = line("call", caller);
        line.put("method", method);
        line.put("request", request);
        line.put("result", result);
        write(line);
    }

    public void refusedCall(Map<String, String> caller, String method, String reason) {
        if (permitsRefusal()) {
            Map<String, Object> line = line("refused call", caller);
            line.put("method", method);
            line.put("result", reason);
            write(line);
        }
    }

    /** From any thread. */
    public void rejectedConnection(String address, String reason) {
        if (permitsRefusal()) {
            Map<String, Object> line = line("refused connection", Map.of("address", address));
            line.put("result", reason);
            write(line);
        }
    }

    private synchronized boolean permitsRefusal() {
        if (refusals++ == 0) {
            loop.execute(() -> loop.after(SECOND, this::endSecond));
        }
        return refusals <= REFUSALS_PER_SECOND;
    }

    private synchronized void endSecond() {
        if (refusals > REFUSALS_PER_SECOND) {
            Map<String, Object> line = line("more refusals", Map.of());
            line.put("count", refusals - REFUSALS_PER_SECOND);
            write(line);
        }
        refusals = 0;
    }

    private Map<String, Object> line(String event, Map<String, String> caller) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("time", Instant.ofEpochMilli(clock.wallMillis()));
        line.put("node", node);
        line.put("event", event);
        line.putAll(caller);
        return line;
    }

    private void write(Map<String, Object> line) {
        lines.accept(JsonLine.of(line));
    }
}
