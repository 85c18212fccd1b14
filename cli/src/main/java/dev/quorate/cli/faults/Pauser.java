package dev.quorate.cli.faults;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Pauses a process again and again with SIGSTOP, until this object is closed or the process ends. Thread-safe. */
public final class Pauser implements AutoCloseable {
    /**
     * Java cannot send these signals, and starting a program for each would blur short pauses. The shell's input ends however this JVM ends, so the process
     * is never left paused.
     */
    private static final String SIGNALS = """
            trap '' HUP INT TERM
            last=CONT
            while read -r signal; do kill -"$signal" "$1" || exit; last=$signal; done
            [ "$last" = CONT ] || kill -CONT "$1"
            """;

    /** How soon the end of the process is noticed. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Process shell;
    private final BooleanSupplier alive;
    private final CountDownLatch closed = new CountDownLatch(1);

    private Pauser(Process shell, BooleanSupplier alive) {
        this.shell = shell;
        this.alive = alive;
    }

    /**
     * The first pause begins at once.
     *
     * @param alive whether the id still belongs to the process; asked before each signal
     */
    public static Pauser start(long pid, BooleanSupplier alive, Pauses pauses) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", SIGNALS, "sh", Long.toString(pid))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Pauser pauser = new Pauser(shell, alive);
        Thread thread = new Thread(() -> pauser.repeat(pauses), "pauses-of-" + pid);
        thread.setDaemon(true);
        thread.start();
        return pauser;
    }

    private void repeat(Pauses pauses) {
        try (OutputStream signals = shell.getOutputStream()) {
            boolean goesOn = alive.getAsBoolean();
            while (goesOn) {
                goesOn = hold(signals, "STOP", pauses.length())
                        && hold(signals, "CONT", pauses.period().minus(pauses.length()));
            }
        } catch (IOException shellEnded) {
            if (alive.getAsBoolean()) {
                throw new UncheckedIOException("cannot signal the process", shellEnded);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends the signal and waits. Returns false as soon as the pauses are to end. */
    private boolean hold(OutputStream signals, String signal, Duration time) throws IOException, InterruptedException {
        signals.write((signal + "\n").getBytes(StandardCharsets.US_ASCII));
        signals.flush();
        long endNanos = System.nanoTime() + time.toNanos();
        do {
            long waitNanos = Math.min(LOOK_NANOS, endNanos - System.nanoTime());
            if (closed.await(waitNanos, TimeUnit.NANOSECONDS) || !alive.getAsBoolean()) {
                return false;
            }
        } while (System.nanoTime() - endNanos < 0);
        return true;
    }

    /** Returns when no signal follows any more. */
    public void awaitEnd() {
        shell.onExit().join();
    }

    /** Returns when the process runs again. */
    @Override
    public void close() {
        closed.countDown();
        awaitEnd();
    }
}
