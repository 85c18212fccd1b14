package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The signals that Java cannot send. */
public final class Signals {
    private Signals() {}

    public static void send(String name, ProcessHandle process) throws IOException, InterruptedException {
        String kill = "kill -s " + name + " " + process.pid();
        assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor())
                .as(kill)
                .isZero();
        Path status = Path.of("/proc/" + process.pid() + "/status");
        if (name.equals("STOP") && Files.exists(status)) {
            // The other threads go on answering until the one that takes the signal gets a processor.
            await(kill).until(() -> Files.readString(status).contains("T (stopped)"));
        }
    }
}
