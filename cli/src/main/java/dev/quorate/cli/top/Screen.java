package dev.quorate.cli.top;

import dev.quorate.cli.terminal.Terminal;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The whole terminal, with keys read as they are pressed. It is restored on {@link #close}, and when a signal ends the process. */
final class Screen implements AutoCloseable {
    static final int QUIT = 'q';
    private static final int END_OF_INPUT = 4;
    private static final int ESCAPE = 27;
    private static final int WAITING_KEYS = 16;
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,4}) ([1-9][0-9]{0,4})");
    private static final int USUAL_ROWS = 24;
    private static final int USUAL_COLUMNS = 80;

    private final Terminal terminal;
    private final String formerMode;
    private final BlockingQueue<Integer> keys = new ArrayBlockingQueue<>(WAITING_KEYS);
    private boolean closed;

    private Screen(Terminal terminal, String formerMode) {
        this.terminal = terminal;
        this.formerMode = formerMode;
    }

    /** Empty without a terminal that {@code stty} can set. */
    static Optional<Screen> open(Terminal terminal) {
        boolean usable =
                terminal.interactive() && !"dumb".equals(terminal.environment().get("TERM"));
        String mode = usable ? stty("-g") : null;
        if (mode == null) {
            return Optional.empty();
        }
        Screen screen = new Screen(terminal, mode);
        Runtime.getRuntime().addShutdownHook(new Thread(screen::close));
        // Without the key that suspends: the shell would get the terminal in this mode.
        stty("-icanon", "-echo", "min", "1", "susp", "undef");
        // The alternate screen, without a cursor.
        terminal.out().print("\u001b[?1049h\u001b[?25l");
        Thread reader = new Thread(screen::readKeys, "keys");
        reader.setDaemon(true);
        reader.start();
        return Optional.of(screen);
    }

    private void readKeys() {
        try {
            for (int key = terminal.in().read();
                    key >= 0 && key != END_OF_INPUT;
                    key = terminal.in().read()) {
                if (key == ESCAPE) {
                    // Arrows and function keys send letters after it, all at once.
                    var unused = terminal.in().readNBytes(terminal.in().available());
                } else {
                    keys.put(Character.toLowerCase(key));
                }
            }
            keys.put(QUIT);
        } catch (IOException | InterruptedException gone) {
            keys.clear();
            keys.add(QUIT);
        }
    }

    /** Null if none is pressed in time. */
    @Nullable
    Integer nextKey(long waitNanos) throws InterruptedException {
        return keys.poll(waitNanos, TimeUnit.NANOSECONDS);
    }

    /** What does not fit above the footer is left out. */
    synchronized void show(String text, String footer) {
        Matcher size = SIZE.matcher(Objects.requireNonNullElse(stty("size"), ""));
        boolean known = size.matches();
        int rows = known ? Integer.parseInt(size.group(1)) : USUAL_ROWS;
        int columns = known ? Integer.parseInt(size.group(2)) : USUAL_COLUMNS;
        if (!closed) {
            terminal.out()
                    .print("\u001b[H"
                            + Terminal.unwrapped(
                                    fitted(text, footer, rows, columns).replace("\n", "\u001b[K\n")) + "\u001b[J");
        }
    }

    /** Wraps long lines at a space. */
    static String fitted(String text, String footer, int rows, int columns) {
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String rest = line;
            while (rest.length() >= columns && rest.lastIndexOf(' ', columns - 1) > 4) {
                int end = rest.lastIndexOf(' ', columns - 1);
                lines.add(rest.substring(0, end).stripTrailing());
                rest = "    " + rest.substring(end).stripLeading();
            }
            lines.add(rest);
        }
        int shown = Math.max(0, Math.min(lines.size(), rows - 2));
        String more = shown < lines.size() ? "(" + (lines.size() - shown) + " more lines)" : "";
        return String.join("\n", lines.subList(0, shown)) + "\n" + more + "\n" + footer;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            terminal.out().print("\u001b[?25h\u001b[?1049l");
            terminal.out().flush();
            stty(formerMode);
        }
    }

    /** Returns its output, or null if it has failed. */
    private static @Nullable String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(new File("/dev/tty"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return process.onExit().join().exitValue() == 0 ? output : null;
        } catch (IOException missing) {
            return null;
        }
    }
}
