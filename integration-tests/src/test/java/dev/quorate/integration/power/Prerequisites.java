package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Skips a test, with the reason, on a machine that cannot simulate power cuts. */
final class Prerequisites {
    private static final int MISSING = 77;

    private static final String CHECKS = """
            lacks() { echo "power cuts need $1"; exit 77; }
            [ "$(uname)" = Linux ] || lacks Linux
            [ "$(id -u)" = 0 ] || lacks root
            for program in python3 unshare nsenter mount losetup "mkfs.$0"; do
                command -v "$program" >/dev/null || lacks "the program $program"
            done
            python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' || lacks 'Python 3.15'
            unshare --mount true || lacks 'the right to make a mount namespace'
            (: <>/dev/fuse) || lacks 'FUSE, but /dev/fuse cannot be opened'
            (: <>/dev/loop-control) && (: <"$(losetup --find)") || lacks 'loop devices, but no free one can be opened'
            """;

    private Prerequisites() {}

    static void assume(FileSystemType type) throws IOException, InterruptedException {
        Ended ended = Programs.run(List.of("sh", "-c", CHECKS, type.kernelName), Map.of());
        assumeTrue(ended.exitCode() != MISSING, ended.out().strip());
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** The kernel may load a file system's module at its first mount, so only a mount shows that it has none. */
    static void assumeKernelSupport(FileSystemType type, Ended mount) {
        assumeFalse(
                mount.err().contains("unknown filesystem type"), "power cuts need a kernel with " + type.kernelName);
    }
}
