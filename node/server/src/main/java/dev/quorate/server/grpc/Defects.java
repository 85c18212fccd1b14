package dev.quorate.server.grpc;

import com.google.rpc.Status;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.system.LogRateLimits;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SystemClock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Unexpected exceptions: the log gets their trace with an operation id, and the caller only the id. An {@link Error} ends the process. */
public final class Defects {
    private static final Logger LOG = LoggerFactory.getLogger(Defects.class);

    private final String node;
    private final LongSupplier boot;
    private final Metrics.Counter counted;
    /** By operation and exception. */
    private final LogRateLimits traces = new LogRateLimits(new SystemClock());

    private long last;

    public Defects(String node, LongSupplier boot, Metrics metrics) {
        this.node = node;
        this.boot = boot;
        this.counted = metrics.counter("defects_total", "Operations failed by defects");
    }

    /** Counts and logs an exception when no caller waits. A peer may cause the same one a thousand times a second: the log gets a few of each kind. */
    public void note(String operation, Throwable thrown) {
        NettyEventLoop.escalate(thrown);
        counted.increment();
        if (traces.permits(operation + thrown.getClass())) {
            LOG.error("{} failed because of a defect; quorate_defects_total counts the next ones", operation, thrown);
        }
    }

    /**
     * Runs a task of one connection or call on the event loop, where an exception would end the process. Such a task can leave only the connection or the call in a wrong
     * state, so an exception ends only that.
     */
    public void confine(String operation, Runnable task, Runnable end) {
        try {
            task.run();
        } catch (RuntimeException thrown) {
            confined(operation, thrown, end);
        }
    }

    /** The same for a caller that has caught the exception itself, to save the objects of a task that runs for every operation. */
    public void confined(String operation, RuntimeException thrown, Runnable end) {
        note(operation, thrown);
        try {
            end.run();
        } catch (RuntimeException again) {
            // It was already closed.
            thrown.addSuppressed(again);
        }
    }

    /** Logs the exception and returns the status for the caller. */
    public Status report(String operation, Throwable thrown) {
        NettyEventLoop.escalate(thrown);
        String id = node + "-" + Long.toHexString(boot.getAsLong()) + "-" + ++last;
        counted.increment();
        if (traces.permits(operation + thrown.getClass())) {
            LOG.error("op={} {} failed because of a defect", id, operation, thrown);
        } else {
            LOG.error("op={} {} failed because of a defect: {}", id, operation, thrown.toString());
        }
        return StatusMapping.internal(id);
    }
}
