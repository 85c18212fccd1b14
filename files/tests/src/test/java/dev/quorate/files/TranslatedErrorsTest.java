package dev.quorate.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The C library translates its errors for a whole process, so these come from a JVM of their own. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class TranslatedErrorsTest {
    @Test
    void aFolderThatSupportsNoSyncIsRecognisedInGerman() throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Failures.class.getName())
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("LANGUAGE", "de");
        Process process = builder.start();
        List<String> lines = process.inputReader(UTF_8).lines().toList();
        assertThat(process.waitFor()).as("%s", lines).isZero();
        assumeFalse(lines.get(0).contains("Invalid argument"), "this C library does not translate its errors");

        assertThat(lines)
                .satisfiesExactly(
                        invalid -> assertThat(invalid).startsWith("true "),
                        unsupported -> assertThat(unsupported).startsWith("true "),
                        full -> assertThat(full).startsWith("false "));
    }

    /** Prints for EINVAL, ENOTSUP and ENOSPC whether the error is tolerated, and its text. */
    static final class Failures {
        private interface Call {
            void run() throws IOException;
        }

        private Failures() {}

        public static void main(String[] arguments) {
            print(() -> DurableFiles.sync(Path.of("/proc")));
            print(() -> Files.getFileAttributeView(Path.of("/proc/uptime"), UserDefinedFileAttributeView.class)
                    .size("other"));
            print(() -> Files.write(Path.of("/dev/full"), new byte[1]));
        }

        private static void print(Call call) {
            try {
                call.run();
            } catch (IOException failure) {
                // A failed sync has only the text of the C library.
                String text = String.valueOf(failure.getMessage()).replaceFirst(".*: ", "");
                System.out.println(DurableFiles.meansNoSyncOfFolders(new IOException(text)) + " " + text);
            }
        }
    }
}
