package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** The signals that Java cannot send. */
public final class Signals {
    private Signals() {}

    public static void send(String name, ProcessHandle process) throws IOException, InterruptedException {
        String kill = "kill -s " + name + " " + process.pid();
        assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor())
                .as(kill)
                .isZero();
    }
}
