package dev.quorate.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** The processor time that this JVM has used. */
final class ProcessorTime {
    /** After the program's name in {@code /proc/self/stat}: the user and system times of the process, and then those of its children. */
    private static final int FIRST_FIELD = 11;

    private static final int FIELDS = 4;
    private static final int MILLIS_OF_A_TICK = 10;

    private ProcessorTime() {}

    /** Only Linux reports the children. It leaves out those that were detached, such as the nodes of {@code kvctl dev up}. */
    static Duration withEndedChildren() {
        try {
            return parse(Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException otherSystem) {
            return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        }
    }

    static Duration parse(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Duration.ofMillis(Arrays.stream(fields, FIRST_FIELD, FIRST_FIELD + FIELDS)
                        .mapToLong(Long::parseLong)
                        .sum()
                * MILLIS_OF_A_TICK);
    }
}
