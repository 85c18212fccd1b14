package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorate.testing.Patience;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A thread that logs does not wait for the reader of the log. */
class LogWriterTest {
    /** A pipe that is full until a reader empties it. */
    private static final class Reader extends OutputStream {
        private final ByteArrayOutputStream taken = new ByteArrayOutputStream();
        private final CountDownLatch reads = new CountDownLatch(1);

        @Override
        public void write(int single) {
            write(new byte[] {(byte) single}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                reads.await();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            synchronized (taken) {
                taken.write(bytes, offset, length);
            }
        }

        List<String> lines() {
            synchronized (taken) {
                return taken.toString(StandardCharsets.UTF_8).lines().toList();
            }
        }
    }

    private final LoggerContext context = new LoggerContext();
    private final Reader reader = new Reader();
    private final LogWriter writer = writer();
    private final Logger log = context.getLogger("test");

    private LogWriter writer() {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder() {
            @Override
            public byte[] encode(ILoggingEvent event) {
                if (event.getMessage().equals("unwritable")) {
                    throw new IllegalStateException("planted");
                }
                return super.encode(event);
            }
        };
        encoder.setContext(context);
        encoder.setPattern("%level %msg%n");
        encoder.start();
        LogWriter made = new LogWriter(encoder, reader);
        made.setContext(context);
        made.start();
        context.getLogger("test").addAppender(made);
        return made;
    }

    @AfterEach
    void stop() {
        reader.reads.countDown();
        writer.stop();
    }

    @Test
    void aStoppedReaderDelaysNoThreadAndLearnsHowManyLinesItMissed() {
        int lines = 3 * LogWriter.CAPACITY;
        for (int i = 0; i < lines; i++) {
            log.warn("line {}", i);
        }
        long lost = writer.lostLines();
        assertThat(lost).isBetween((long) lines - LogWriter.CAPACITY, (long) lines - 1);
        log.error("the last words");
        writer.flush(Duration.ofMillis(1));

        reader.reads.countDown();
        writer.flush(Patience.LIMIT);
        List<String> read = reader.lines();
        assertThat(read).startsWith("WARN line 0", "WARN line 1").contains("ERROR the last words");
        assertThat(read.stream().filter(line -> line.startsWith("WARN line "))).hasSize((int) (lines - lost));
        await().until(() -> reader.lines().stream().anyMatch(line -> line.contains(lost + " log lines were lost")));
    }

    @Test
    void linesComeInOrderWithTheirOriginalText() {
        StringBuilder changing = new StringBuilder("before");
        log.setLevel(Level.INFO);
        log.info("{}", changing);
        changing.replace(0, changing.length(), "after");
        log.info("{}", changing);
        reader.reads.countDown();
        writer.flush(Patience.LIMIT);
        assertThat(reader.lines()).containsExactly("INFO before", "INFO after");
    }

    @Test
    void aLineThatCannotBeWrittenAffectsNoOther() {
        log.warn("unwritable");
        log.warn("the next one");
        reader.reads.countDown();
        writer.flush(Patience.LIMIT);
        assertThat(reader.lines()).contains("WARN the next one");
        assertThat(writer.lostLines()).isEqualTo(1);
    }
}
