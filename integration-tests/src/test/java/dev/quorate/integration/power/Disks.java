package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Real file systems on loop devices whose power a test can cut. A cut has three steps: {@link #stallAt} lets the disks hang in a chosen flush, the test
 * kills the programs that use them, and {@link #cut} loses what was not flushed. So no program sees an error of its disk.
 *
 * <p>A disk is named by its mount point, which only programs that start with {@link #launcher} see.
 */
final class Disks implements AutoCloseable {
    /** For {@link #stallAt}: the cut comes when the test says so. */
    static final int NO_FLUSH = 0;

    /** The images are sparse. */
    private static final long DISK_BYTES = 1L << 30;

    private record Disk(Path image, Path served) {}

    private final Path folder;
    private final FileSystemType type;
    private final MountNamespace namespace;
    private final DiskServer server;
    private final Map<Path, Disk> byMountPoint = new TreeMap<>();
    private List<Path> watched = List.of();

    /** Skips the test on a machine that lacks something for that. */
    Disks(Path folder, FileSystemType type) throws IOException, InterruptedException {
        Prerequisites.assume(type);
        this.folder = folder;
        this.type = type;
        namespace = new MountNamespace();
        try {
            server = new DiskServer(folder.resolve("served"), namespace);
        } catch (IOException failed) {
            namespace.close();
            throw failed;
        }
    }

    /** Mounts an empty file system there, in place of a former one. */
    void format(Path mountPoint) throws IOException, InterruptedException {
        Path image = newImage();
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(DISK_BYTES);
        }
        assertSucceeded(namespace.run(
                "sh", "-c", "mkfs." + type.kernelName + " -q " + type.mkfsOptions + " \"$0\"", image.toString()));
        insert(image, mountPoint);
    }

    /** Mounts this image there, and deletes the former one. */
    void insert(Path image, Path mountPoint) throws IOException, InterruptedException {
        Disk former = byMountPoint.remove(mountPoint);
        if (former != null) {
            unmount(mountPoint);
            Files.delete(former.image);
        }
        mount(image, Files.createDirectories(mountPoint));
    }

    private Path newImage() {
        return folder.resolve(UUID.randomUUID() + ".img");
    }

    /** Chooses the disks of the next cut, and the flush in which they hang. Their flushes are counted together, from 1. */
    void stallAt(int flush, List<Path> mountPoints) {
        watched = List.copyOf(mountPoints);
        server.watch(watched.stream().map(this::fileOf).toList(), flush);
    }

    boolean haveStalled() {
        return server.hasStalled();
    }

    /** Returns the image that a cut would leave now, for {@link #insert}. The disk stays as it is. */
    Path imageAfterCut(Path mountPoint, Loss loss) {
        Path image = newImage();
        server.copy(fileOf(mountPoint), loss, image);
        return image;
    }

    void goOnToTheNextFlush() {
        server.step();
    }

    /** Returns the number of flushes since {@link #stallAt}. The chosen disks fail every request until {@link #restorePower}. */
    int cut(Loss loss) {
        return server.cut(loss);
    }

    /** Call when the programs have ended. The page cache goes with the old mount, and the new one recovers the file system. */
    void restorePower() throws IOException, InterruptedException {
        for (Path mountPoint : watched) {
            unmount(mountPoint);
            mount(byMountPoint.get(mountPoint).image, mountPoint);
        }
    }

    private void mount(Path image, Path mountPoint) throws IOException, InterruptedException {
        Path served = server.attach(image);
        Ended mount = namespace.run(
                "mount",
                "-t",
                type.kernelName,
                "-o",
                "loop," + type.mountOptions,
                served.toString(),
                mountPoint.toString());
        Prerequisites.assumeKernelSupport(type, mount);
        assertSucceeded(mount);
        byMountPoint.put(mountPoint, new Disk(image, served));
    }

    /** This also frees the loop device. */
    private void unmount(Path mountPoint) throws IOException, InterruptedException {
        assertSucceeded(namespace.run("umount", "--no-canonicalize", mountPoint.toString()));
    }

    private static void assertSucceeded(Ended ended) {
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** The file of the disk's loop device. */
    Path fileOf(Path mountPoint) {
        return byMountPoint.get(mountPoint).served;
    }

    /** See {@link MountNamespace#launcher}. */
    List<String> launcher(Path workingFolder) {
        return namespace.launcher(workingFolder);
    }

    /** The path by which the test reaches a file on a disk. */
    Path fromOutside(Path file) {
        return namespace.fromOutside(file);
    }

    @Override
    public void close() {
        server.close();
        namespace.close();
    }
}
