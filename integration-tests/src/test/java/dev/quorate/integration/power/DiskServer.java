package dev.quorate.integration.power;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.ThisRelease;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The process of {@code integration-tests/power}, which shows images as the files of a FUSE folder, and gives each a volatile write cache. */
final class DiskServer implements AutoCloseable {
    static final Path SOURCES = ThisRelease.CHECKOUT.resolve("integration-tests/power");

    private final Path folder;
    private final Process process;
    private final BufferedWriter orders;
    private final BufferedReader answers;

    DiskServer(Path folder, MountNamespace namespace) throws IOException {
        this.folder = Files.createDirectories(folder);
        List<String> command = new ArrayList<>(
                List.of("python3", "-B", SOURCES.resolve("disk_server.py").toString(), folder.toString()));
        command.addAll(namespace.launcher(Path.of("/")));
        process = new ProcessBuilder(command).redirectError(log().toFile()).start();
        Orphans.started(process);
        orders = process.outputWriter(UTF_8);
        answers = process.inputReader(UTF_8);
    }

    private Path log() {
        return folder.resolveSibling("disk-server.log");
    }

    /** Returns the file for a loop device. It works until its power is cut. */
    Path attach(Path image) {
        return folder.resolve(order("attach\t" + image));
    }

    /**
     * Chooses the disks of the next cut, and counts their flushes from now on.
     *
     * @param stallAtFlush counted from 1. From that flush on, the server answers no request of any disk until the cut
     */
    void watch(List<Path> files, int stallAtFlush) {
        order(files.stream()
                .map(file -> file.getFileName().toString())
                .collect(Collectors.joining("\t", "watch\t" + stallAtFlush + "\t", "")));
    }

    boolean hasStalled() {
        return order("state").equals("stalled");
    }

    /** Returns how many flushes the watched disks were asked for. */
    int cut(Loss loss) {
        return Integer.parseInt(order("cut\t" + words(loss)));
    }

    /** Writes the image that a cut would leave now. */
    void copy(Path file, Loss loss, Path target) {
        order("copy\t" + file.getFileName() + "\t" + target + "\t" + words(loss));
    }

    /** Completes the stalled flush, and stalls at the next one. */
    void step() {
        order("step");
    }

    private static String words(Loss loss) {
        return loss.pieceBytes() + "\t" + loss.keptPercent() + "\t" + loss.seed();
    }

    private synchronized String order(String line) {
        try {
            if (process.isAlive()) {
                orders.write(line + "\n");
                orders.flush();
            }
            String answer = answers.readLine();
            if (answer == null) {
                throw new IllegalStateException("the disk server has ended:\n" + Files.readString(log()));
            }
            return answer;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** All requests fail from now on, so no process keeps waiting for a disk. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
