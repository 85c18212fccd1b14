package dev.quorate.server;

import org.junit.jupiter.api.extension.Extension;
import org.slf4j.LoggerFactory;

/** Sets up the log before the first test class. While one thread does that, the others would get substitutes for their loggers. */
public final class LoggingFirst implements Extension {
    public LoggingFirst() {
        var unused = LoggerFactory.getILoggerFactory();
    }
}
