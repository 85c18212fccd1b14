package dev.quorate.integration.sdk;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.integration.process.Orphans;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The driver of an SDK in another language. */
public final class DriverProcess implements SdkDriver {
    private final Process process;
    private final Writer steps;
    private final BufferedReader results;
    private final Path complaints;

    public DriverProcess(String command, Path folder) throws IOException {
        this.complaints = Files.createTempFile("quorate-driver", ".err");
        complaints.toFile().deleteOnExit();
        this.process = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(folder.toFile())
                .redirectError(complaints.toFile())
                .start();
        Orphans.started(process);
        this.steps = process.outputWriter(StandardCharsets.UTF_8);
        this.results = process.inputReader(StandardCharsets.UTF_8);
    }

    @Override
    public JsonObject perform(JsonObject step) throws IOException {
        try {
            steps.write(step + "\n");
            steps.flush();
        } catch (IOException closed) {
            throw new IOException("the driver has ended:\n" + complaints(), closed);
        }
        String result = results.readLine();
        if (result == null) {
            throw new IOException("the driver has ended:\n" + complaints());
        }
        return JsonParser.parseString(result).getAsJsonObject();
    }

    @Override
    public String complaints() {
        try {
            return Files.readString(complaints);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
