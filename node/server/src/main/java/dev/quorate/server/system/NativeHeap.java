package dev.quorate.server.system;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns to the system what the JVM's compilers have freed: glibc would keep it, some 25 MB. The JVM has an option for this, but releases of Java 17
 * that lack it would not start. Confined to its own thread.
 */
public final class NativeHeap {
    private static final Logger LOG = LoggerFactory.getLogger(NativeHeap.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    /** Less work than this frees little, and an idle node never loads the classes for trimming. */
    static final long COMPILED_MILLIS = 5_000;

    private final LongSupplier compiledMillis;
    private final BooleanSupplier trim;
    private long compiledAtTrimMillis;
    private boolean trimsOnceMore;
    private boolean supported = true;

    /** @param trim returns false if the JVM cannot */
    NativeHeap(LongSupplier compiledMillis, BooleanSupplier trim) {
        this.compiledMillis = compiledMillis;
        this.trim = trim;
    }

    /** For the life of the process. */
    public static void keepTrimmed() {
        NativeHeap heap = new NativeHeap(NativeHeap::compiledMillis, NativeHeap::trim);
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(task -> Daemons.thread("quorate-trim", task));
        var unused = timer.scheduleWithFixedDelay(heap::look, PERIOD.toSeconds(), PERIOD.toSeconds(), TimeUnit.SECONDS);
    }

    /** Trims after much work of the compilers, and again at the next look: they free their memory seconds later. */
    void look() {
        long nowMillis = compiledMillis.getAsLong();
        boolean worked = nowMillis - compiledAtTrimMillis >= COMPILED_MILLIS;
        if (supported && (worked || trimsOnceMore)) {
            supported = trim.getAsBoolean();
            compiledAtTrimMillis = nowMillis;
        }
        trimsOnceMore = worked;
    }

    private static long compiledMillis() {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        return compilers != null && compilers.isCompilationTimeMonitoringSupported()
                ? compilers.getTotalCompilationTime()
                : 0;
    }

    private static boolean trim() {
        try {
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            Object said =
                    ManagementFactory.getPlatformMBeanServer().invoke(commands, "systemTrimNativeHeap", null, null);
            LOG.debug("{}", String.valueOf(said).strip());
            return true;
        } catch (JMException unsupported) {
            LOG.debug("this JVM cannot trim its native heap: {}", unsupported.toString());
            return false;
        }
    }
}
