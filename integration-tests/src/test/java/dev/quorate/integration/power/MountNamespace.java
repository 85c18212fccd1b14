package dev.quorate.integration.power;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Mounts that only the programs of one test see. The kernel removes them with the last of these programs, however the test ends. */
final class MountNamespace implements AutoCloseable {
    private final Process holder;

    MountNamespace() throws IOException {
        holder = new ProcessBuilder("unshare", "--mount", "sh", "-c", "echo made; exec cat")
                .redirectErrorStream(true)
                .start();
        Orphans.started(holder);
        assertThat(holder.inputReader(UTF_8).readLine()).as("output of unshare").isEqualTo("made");
    }

    /** The words before a command that is to run in the namespace and in this folder. They may be followed by {@code VARIABLE=value}. */
    List<String> launcher(Path folder) {
        return List.of("nsenter", "--mount=/proc/" + holder.pid() + "/ns/mnt", "env", "--chdir=" + folder);
    }

    Ended run(String... command) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(launcher(Path.of("/")));
        words.addAll(List.of(command));
        return Programs.run(words, Map.of("LC_ALL", "C"));
    }

    /** The path by which this JVM reaches a file of the namespace. */
    Path fromOutside(Path absolute) {
        return Path.of("/proc/" + holder.pid() + "/root" + absolute);
    }

    @Override
    public void close() {
        holder.destroyForcibly().onExit().join();
    }
}
