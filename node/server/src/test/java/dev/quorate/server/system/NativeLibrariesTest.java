package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.zstd.ZstdDictionary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class NativeLibrariesTest {
    /** In a process of its own: other tests call zstd directly, which then unpacks itself. */
    @Test
    @Tag("full")
    void everyLibraryIsLoadedFromOnePlaceThatStays() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NativeLibrariesTest.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) throws IOException {
        LmdbStorage.loadLibrary();
        assertThat(ZstdDictionary.id(Bytes.utf8("no dictionary"))).isZero();
        Path folder = Path.of(System.getProperty("jffi.boot.library.path"));
        List<String> mapped;
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/maps"))) {
            mapped = lines.filter(line -> line.contains("/lmdb") || line.contains("jffi") || line.contains("zstd"))
                    .filter(line -> line.contains(".so"))
                    .map(line -> line.substring(line.indexOf('/')))
                    .distinct()
                    .sorted()
                    .toList();
        }
        assertThat(mapped)
                .containsExactly(
                        folder.resolve("libjffi-1.2.so").toString(),
                        folder.resolve("libzstd-jni.so").toString(),
                        folder.resolve("lmdb.so").toString());
        assertThat(folder).isNotEqualTo(Path.of(System.getProperty("java.io.tmpdir")));
    }
}
