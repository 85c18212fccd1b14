package dev.quorate.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * A process id with the start time of the process. The system reuses ids, soon after a reboot, so a command that trusted the id alone could kill another
 * process.
 *
 * @param start opaque; equal for the same process only
 */
public record ProcessIdentity(long pid, String start) {
    private static final Path PROC = Path.of("/proc");

    /** The process that has this id now; empty if there is none, or only a zombie. */
    public static Optional<ProcessIdentity> of(long pid) {
        return Files.isDirectory(PROC.resolve("self")) ? fromProc(pid) : fromHandle(pid);
    }

    public boolean alive() {
        return of(pid).map(ProcessIdentity::start).filter(start::equals).isPresent();
    }

    /** Whether a signal has stopped the process; empty if it has ended, or the system has no {@code /proc}. */
    public Optional<Boolean> paused() {
        try {
            return alive() ? Optional.of(ProcStat.of(pid).stopped()) : Optional.empty();
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /**
     * Whether the process belongs to that folder: it is its working directory, also after a rename. A copy of a cluster's folder names the processes of the
     * original. If the folder was removed, its process still counts, so that it can be stopped.
     */
    public boolean belongsTo(Path folder) {
        if (!Files.exists(folder)) {
            return true;
        }
        Path there = PROC.resolve(Long.toString(pid)).resolve("cwd");
        try {
            return Files.isDirectory(PROC.resolve("self")) ? Files.isSameFile(there, folder) : startedIn(folder);
        } catch (NoSuchFileException gone) {
            return false;
        } catch (IOException e) {
            // A process of another user: the system hides its folder, and will refuse signals.
            return true;
        }
    }

    /** Whether the process is in the network namespace of this command, unlike one in a container. */
    public boolean sharesNetwork() {
        Path theirs = PROC.resolve(Long.toString(pid)).resolve("ns/net");
        try {
            return !Files.exists(theirs) || Files.isSameFile(theirs, PROC.resolve("self/ns/net"));
        } catch (IOException e) {
            // The process has ended, or belongs to another user: connecting will show.
            return true;
        }
    }

    /** Without {@code /proc}: by the paths in its arguments. A path that does not exist was renamed with its folder. */
    private boolean startedIn(Path folder) throws IOException {
        String[] arguments = ProcessHandle.of(pid)
                .flatMap(handle -> handle.info().arguments())
                .orElse(new String[0]);
        for (String argument : arguments) {
            Path path = argument.startsWith("/") ? Path.of(argument) : null;
            Path named = path == null || Files.isDirectory(path) ? path : path.getParent();
            if (named != null
                    && folder.getFileName().equals(named.getFileName())
                    && Files.exists(named)
                    && !Files.isSameFile(named, folder)) {
                return false;
            }
        }
        return true;
    }

    /** The start time counts from the boot of the machine, so the id of the boot is part of it. */
    private static Optional<ProcessIdentity> fromProc(long pid) {
        try {
            ProcStat stat = ProcStat.of(pid);
            if (stat.ended()) {
                return Optional.empty();
            }
            String boot =
                    Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
            return Optional.of(new ProcessIdentity(pid, boot + "/" + stat.startTicks()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            // Reading the file of a process that ends meanwhile fails with ESRCH.
            if (Files.exists(PROC.resolve(Long.toString(pid)))) {
                throw new IllegalStateException("cannot read /proc of process " + pid + ": " + e.getMessage(), e);
            }
            return Optional.empty();
        }
    }

    private static Optional<ProcessIdentity> fromHandle(long pid) {
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .map(handle -> new ProcessIdentity(
                        pid, handle.info().startInstant().map(Instant::toString).orElse("unknown")));
    }
}
