package dev.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.function.Consumer;

/** Passes all bytes on to a stream, and gives the beginning of each line to a consumer as well. */
final class LineTap extends OutputStream {
    static final int LONGEST_LINE_BYTES = 500;

    private final PrintStream target;
    private final Consumer<String> lines;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private LineTap(PrintStream target, Consumer<String> lines) {
        this.target = target;
        this.lines = lines;
    }

    static PrintStream on(PrintStream target, Consumer<String> lines) {
        return new PrintStream(new LineTap(target, lines), true, UTF_8);
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        target.write(bytes, offset, length);
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] == '\n') {
                lines.accept(line.toString(UTF_8));
                line.reset();
            } else if (line.size() < LONGEST_LINE_BYTES) {
                line.write(bytes[i]);
            }
        }
    }

    @Override
    public void flush() {
        target.flush();
    }
}
