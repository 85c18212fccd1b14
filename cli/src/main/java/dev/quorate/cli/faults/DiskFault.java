package dev.quorate.cli.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;

/**
 * A slow or stalled disk. A node that was started with {@link #VARIABLE} reads that control file before each sync of its commit log, so a fault is in force
 * as soon as it is written.
 *
 * @param delay added to each sync; zero if the disk is stalled
 */
public record DiskFault(boolean stalled, Duration delay) {
    /** In the environment of a node, the path of its control file. */
    public static final String VARIABLE = "KVNODE_DISK_FAULT_FILE";

    /** No sync returns until the fault ends. */
    public static final DiskFault STALLED = new DiskFault(true, Duration.ZERO);

    private static final String STALLED_TEXT = "stalled";

    public static DiskFault delayedBy(Duration delay) {
        return new DiskFault(false, delay);
    }

    /** Empty if the disk works. */
    public static Optional<DiskFault> read(Path control) throws IOException {
        String text = Files.exists(control)
                ? Files.readString(control, StandardCharsets.ISO_8859_1).strip()
                : "";
        if (text.equals(STALLED_TEXT)) {
            return Optional.of(STALLED);
        }
        return text.matches("[0-9]{1,18}")
                ? Optional.of(delayedBy(Duration.ofMillis(Long.parseLong(text))))
                : Optional.empty();
    }

    /** Replaces the whole file, so that no sync passes between two faults. */
    public void write(Path control) throws IOException {
        Path temporary = control.resolveSibling(control.getFileName() + ".new");
        Files.writeString(temporary, stalled ? STALLED_TEXT : Long.toString(delay.toMillis()));
        Files.move(temporary, control, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Leaves an empty file, which needs no room on a full disk. */
    public static void end(Path control) throws IOException {
        Files.write(control, new byte[0]);
    }

    @Override
    public String toString() {
        return stalled ? "a stalled disk" : "a disk with " + delay.toMillis() + " ms delay";
    }
}
