package dev.quorate.server.system;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/** What a class logs on the threads of one test until this is closed. Other tests run at the same time. */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger;
    private final BooleanSupplier onOwnThread;

    /** Of the present thread. */
    public CapturedLog(Class<?> of) {
        this(of, isOn(Thread.currentThread()));
    }

    public CapturedLog(Class<?> of, BooleanSupplier onOwnThread) {
        this.onOwnThread = onOwnThread;
        logger = (Logger) LoggerFactory.getLogger(of);
        setContext(logger.getLoggerContext());
        start();
        logger.addAppender(this);
    }

    private static BooleanSupplier isOn(Thread thread) {
        return () -> Thread.currentThread() == thread;
    }

    /** Threads of other tests pass neither the lock nor the filters of this appender. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void doAppend(ILoggingEvent event) {
        if (onOwnThread.getAsBoolean()) {
            super.doAppend(event);
        }
    }

    public List<String> lines() {
        return lines;
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    @Override
    public void close() {
        logger.detachAppender(this);
    }
}
