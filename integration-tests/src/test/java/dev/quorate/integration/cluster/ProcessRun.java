package dev.quorate.integration.cluster;

import dev.quorate.cli.faults.DiskFault;
import dev.quorate.integration.process.Orphans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A run of a node in a process of its own. */
record ProcessRun(Process process) implements NodeRun {
    static ProcessRun start(List<String> command, Path folder, Path log, Path diskFault) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put(DiskFault.VARIABLE, diskFault.toString());
        Process started = builder.directory(folder.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        Orphans.started(started);
        return new ProcessRun(started);
    }

    @Override
    public CompletableFuture<Integer> exitCode() {
        return process.onExit().thenApply(Process::exitValue);
    }

    @Override
    public boolean alive() {
        return process.isAlive();
    }

    @Override
    public void stop() {
        process.destroy();
    }

    @Override
    public void abandon() {
        process.destroyForcibly();
    }
}
