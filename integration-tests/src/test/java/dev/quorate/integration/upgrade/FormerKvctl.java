package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Kvctl;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.sdk.ToolCache;
import dev.quorate.server.app.Kvnode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The kvctl of a former release, with its SDK and its gateway. */
final class FormerKvctl {
    private FormerKvctl() {}

    /** The build of a former release has only the node. So this compiles the rest once, with today's libraries where the node has none. */
    static List<String> commandOf(FormerRelease release) throws IOException, InterruptedException {
        String libraries = Stream.concat(
                        Stream.of(release.classPath()),
                        Stream.of(Programs.THIS_RELEASE.split(File.pathSeparator))
                                .filter(entry -> new File(entry).getName().matches("(?!quorate-).*\\.jar")))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> versions = List.of(release.commit(), Runtime.version().toString());
        Path classes = ToolCache.folderOf("previous-kvctl", versions, empty -> compile(release, empty, libraries));
        // With the node's options, and so with its class archive.
        return Programs.kvnodeOf(libraries + File.pathSeparator + classes).stream()
                .map(word -> word.equals(Kvnode.class.getName()) ? Kvctl.class.getName() : word)
                .toList();
    }

    private static void compile(FormerRelease release, Path into, String libraries)
            throws IOException, InterruptedException {
        String[] roots = {"cli/src/main/java", "redis/src/main/java", "sdk-java/src/main/java"};
        release.unpack(into, roots);
        String sources =
                Stream.of(roots).map(root -> into + "/" + root).collect(Collectors.joining(File.pathSeparator));
        String main = into + "/cli/src/main/java/dev/quorate/cli/Kvctl.java";
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-cp", libraries, "-sourcepath", sources, "-d", into.toString(), main
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("exit code of javac")
                .isZero();
    }
}
