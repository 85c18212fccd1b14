package dev.quorate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The log's directory on a disk that {@code kvctl dev disk} can make slow or stall while the node runs. A control file holds the milliseconds that each
 * sync waits, or the word {@code stalled}. If the file is empty or missing, or holds anything else, syncs do not wait.
 */
public final class FaultyLogFiles implements LogFiles {
    /** A sync that waits reads the control file this often, so that it returns soon after the fault has ended. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LogFiles disk;
    private final Path control;

    public FaultyLogFiles(LogFiles disk, Path control) {
        this.disk = disk;
        this.control = control;
    }

    private void awaitDisk() throws IOException {
        long beganNanos = System.nanoTime();
        long leftNanos = delayNanos();
        while (leftNanos > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, Math.min(leftNanos, LOOK_NANOS));
            leftNanos = delayNanos() - (System.nanoTime() - beganNanos);
        }
    }

    private long delayNanos() throws IOException {
        // Without a fault, a sync costs one more system call.
        if (control.toFile().length() == 0) {
            return 0;
        }
        String fault;
        try {
            fault = Files.readString(control, StandardCharsets.ISO_8859_1).strip();
        } catch (NoSuchFileException removedMeanwhile) {
            return 0;
        }
        if (fault.equals("stalled")) {
            return Long.MAX_VALUE;
        }
        return fault.matches("[0-9]{1,18}") ? TimeUnit.MILLISECONDS.toNanos(Long.parseLong(fault)) : 0;
    }

    @Override
    public String location() {
        return disk.location();
    }

    @Override
    public List<String> names() throws IOException {
        return disk.names();
    }

    @Override
    public LogFile open(String name) throws IOException {
        return new FaultyFile(disk.open(name));
    }

    @Override
    public LogFile openToWrite(String name) throws IOException {
        return new FaultyFile(disk.openToWrite(name));
    }

    @Override
    public LogFile create(String name, long bytes) throws IOException {
        awaitDisk();
        return new FaultyFile(disk.create(name, bytes));
    }

    @Override
    public void fillHoles(String name) {
        disk.fillHoles(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        awaitDisk();
        disk.syncDirectory();
    }

    private final class FaultyFile implements LogFile {
        private final LogFile file;

        FaultyFile(LogFile file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            awaitDisk();
            file.force();
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            file.read(target, position);
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
