package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.kv.v1.ScanRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
class WatchCommandTest {
    @TempDir
    Path folder;

    private FakeBuckets node;
    private Path cursor;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        cursor = folder.resolve("cursor");
        List.of("a", "b", "c").forEach(key -> node.store("carts", key, "old"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theSameCommandContinuesInTheScanAndInTheFeed() {
        node.pagesLeft = 1;
        assertThat(watch(" --existing").out()).isEqualTo("put\ta\told\nput\tb\told\n");
        node.feed.add("a");
        node.feed.add("b", "one", "two");
        node.feed.failAt(1);
        Run failed = watch(" --existing");
        assertThat(failed.out()).isEqualTo("put\tc\told\ndel\ta\n");
        assertThat(failed.exitCode()).isEqualTo(5);
        assertThat(watch(" --existing").out()).isEqualTo("put\tb\tone\nput\tb\ttwo\n");
        node.feed.add("c");
        assertThat(watch(" -o json").out())
                .hasLineCount(1)
                .contains("\"key\":\"c\"", "\"found\":false,\"siblings\":[]");
    }

    @Test
    void aPageIsRepeatedUntilItsCommandSucceeds() throws IOException {
        Path handled = folder.resolve("handled");
        Path handler = Files.writeString(folder.resolve("handler"), "cat >>" + handled + "; exit $1");
        watch("");
        node.feed.add("a", "new");

        Run failed = watch(" -- sh " + handler + " 3");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err()).contains("sh exited with 3", "the same command continues without a gap");
        assertThat(watch(" -- sh " + handler + " 0")).isEqualTo(new Run(0, "", ""));
        assertThat(watch(" -- sh " + handler + " 3")).as("without changes").isEqualTo(new Run(0, "", ""));

        assertThat(handled).hasContent("put\ta\tnew\nput\ta\tnew\n");
        assertThat(watch(" carts").err()).contains("unexpected argument 'carts'");
    }

    @Test
    void anExpiredCursorIsReportedAndKept() throws IOException {
        assertThat(watch("").out()).isEmpty();
        String stored = Files.readString(cursor);
        node.feed.expireAt(0);
        Run expired = watch(" --existing");
        assertThat(expired.exitCode()).isEqualTo(6);
        assertThat(expired.err()).contains("CURSOR_EXPIRED", "discard your copy, delete cursor");
        assertThat(cursor).hasContent(stored);
    }

    @Test
    void aCursorSurvivesAnEditorAndAForeignFileIsLeftAlone() throws IOException {
        watch("");
        Files.writeString(cursor, "\uFEFF" + Files.readString(cursor).replace("\n", " \r\n\r\n"));
        node.feed.add("a");
        assertThat(watch("").out()).isEqualTo("del\ta\n");
        Files.writeString(cursor, "my notes");
        assertThat(watch("").err()).contains("does not hold the cursor");
        assertThat(cursor).hasContent("my notes");
    }

    @Test
    void aSecondWatchOfOneFileIsRefused() throws IOException {
        try (FileChannel held =
                FileChannel.open(folder.resolve("cursor.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            held.lock();
            assertThat(watch("").err()).contains("another kvctl watch");
        }
    }

    @Test
    void aPartHasTheRangeThatItHasInTheSdks() {
        watch(" --existing --part 1/3");
        ScanRequest scan = node.received(ScanRequest.class).get(0);
        assertThat(scan.getFirstHash()).isEqualTo(ByteString.fromHex("55".repeat(16)));
        assertThat(scan.getLastHash()).isEqualTo(ByteString.fromHex("aa".repeat(15) + "a9"));
        assertThat(watch(" --part 3/3").exitCode()).isEqualTo(2);
    }

    @Test
    void aMissingFeedOrLevelNamesTheNextStep() {
        assertThat(on(node, "watch").err()).contains("default --changes 3d");
        node.level = 10;
        assertThat(watch("").err()).contains("cluster upgrade");
    }

    @Test
    void aCursorBehindAPipeNeedsAHandlerOrAChoice() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        String watch = "watch -b carts --until-complete";

        assertThat(exitCodeInto(pipe, watch + " --cursor-file cursor")).isEqualTo(2);
        assertThat(cursor).doesNotExist();
        assertThat(exitCodeInto(pipe, watch)).isZero();
        assertThat(exitCodeInto(pipe, watch + " --cursor-file cursor --allow-pipe"))
                .isZero();
        assertThat(exitCodeInto(pipe, watch + " --cursor-file cursor -- true")).isZero();
        assertThat(exitCodeInto(Files.createFile(folder.resolve("file")), watch + " --cursor-file other --existing"))
                .isZero();
    }

    @Test
    void onlyItsOwnerCanReadARedirectedExport() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(exitCodeInto(file, "export -b default")).isZero();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    private int exitCodeInto(Path output, String command) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Map<String, String> environment = Run.patient(Map.of("KVCTL_ENDPOINTS", node.endpoint()));
        return Kvctl.run(
                new Terminal(
                        InputStream.nullInputStream(),
                        nowhere,
                        nowhere,
                        environment,
                        folder,
                        false,
                        () -> false,
                        output),
                command.split(" "));
    }

    private Run watch(String more) {
        return on(node, ("watch -b carts --cursor-file cursor --until-complete --retries 0" + more).split(" ", -1));
    }

    private Run on(FakeBuckets cluster, String... arguments) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint(), "HOME", folder.toString()), "", arguments);
    }
}
