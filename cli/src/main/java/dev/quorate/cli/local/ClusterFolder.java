package dev.quorate.cli.local;

import static java.nio.file.StandardOpenOption.READ;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileLocks;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileLimitException;
import dev.quorate.files.FileMode;
import dev.quorate.files.YamlDocument;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one folder under which a local cluster keeps everything: {@code cluster.json}, for each node {@code nN/} with
 * its configuration, data and log, and files of the proxy if there is one. Removing the folder of a stopped cluster removes the cluster.
 */
public final class ClusterFolder {
    public static final int LEAST_FIRST_PORT = 1024;
    public static final int MOST_FIRST_PORT = 31_990;

    /** The next step if the file that lists the processes of a folder is damaged. */
    static final String DELETE_IT = "stop the nodes that still run from that folder, then delete it";

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private static final String DEFAULT = ".quorate/dev";
    private static final long LOCK_POLL_MILLIS = 50;
    private static final int BLOCK_BYTES = 4096;
    /** {@code storage.dir}, the only setting of this name, in any style of YAML. */
    private static final Pattern STORAGE_DIR = Pattern.compile(
            "(?m)^(?:[^#\\n]*[\\s{,])?([\"']?)dir\\1\\s*: +([\"']?)(?<dir>[^\\n]+?)\\2\\s*(?:$|\\s#|,\\s|})");

    private final Path root;

    public ClusterFolder(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /** The folder that the user has named: by a flag or else by {@code KVCTL_DEV_DIR}. */
    public static Optional<ClusterFolder> named(@Nullable Path flag, Terminal terminal) {
        String variable = terminal.environment().getOrDefault("KVCTL_DEV_DIR", "");
        return Optional.ofNullable(flag == null && !variable.isBlank() ? Path.of(variable) : flag)
                .map(folder -> new ClusterFolder(terminal.workingDirectory().resolve(folder)));
    }

    /**
     * The folder that the user has named, else {@code .quorate/dev} in the working directory. If the user cannot write there, as in {@code /}, the home
     * directory takes its place.
     */
    public static ClusterFolder chosen(@Nullable Path flag, Terminal terminal) {
        return named(flag, terminal).orElseGet(() -> {
            Path here = terminal.workingDirectory();
            String home = terminal.environment().get("HOME");
            boolean inHome = home != null && !Files.isWritable(here) && !Files.exists(here.resolve(DEFAULT));
            return new ClusterFolder((inHome ? here.resolve(home) : here).resolve(DEFAULT));
        });
    }

    /** Whether it is the folder that the user has named, or lies in the working directory: not the home directory in its place. */
    public boolean isOwn(@Nullable Path flag, Terminal terminal) {
        return named(flag, terminal).isPresent()
                || root.startsWith(terminal.workingDirectory().normalize());
    }

    public Path root() {
        return root;
    }

    public Path nodeFolder(ClusterFile.Node node) {
        return root.resolve(node.id());
    }

    public Path configuration(ClusterFile.Node node) {
        return nodeFolder(node).resolve("kvnode.yaml");
    }

    /** For changes, which write the file as UTF-8. An editor may have saved it in another encoding, and a change must keep the user's text. */
    public String readConfiguration(ClusterFile.Node node) throws IOException {
        Path file = configuration(node);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(YamlDocument.SIZE.read(file)))
                    .toString();
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (CharacterCodingException notUtf8) {
            throw new CommandFailure(
                    ExitCode.PRECONDITION,
                    file + " is not UTF-8, so kvctl cannot change it",
                    "save it as UTF-8, then try again",
                    notUtf8);
        }
    }

    public Path data(ClusterFile.Node node) {
        return nodeFolder(node).resolve("data");
    }

    /** Where the node keeps its data if that is outside this folder, behind a link or by its configuration. It is not copied with the folder. */
    public Optional<Path> dataElsewhere(ClusterFile.Node node) throws IOException {
        Path directory = configuredData(node);
        Path real = directory;
        if (Files.exists(directory)) {
            real = directory.toRealPath();
        } else if (Files.isSymbolicLink(directory)) {
            // Its disk is not mounted.
            real = directory.resolveSibling(Files.readSymbolicLink(directory)).normalize();
        }
        return real.startsWith(root) || real.startsWith(root.toRealPath()) ? Optional.empty() : Optional.of(real);
    }

    private Path configuredData(ClusterFile.Node node) throws IOException {
        if (!Files.exists(configuration(node))) {
            return data(node);
        }
        Matcher setting = STORAGE_DIR.matcher(readConfiguration(node));
        return setting.find() ? nodeFolder(node).resolve(setting.group("dir")).normalize() : data(node);
    }

    public Path log(ClusterFile.Node node) {
        return nodeFolder(node).resolve("kvnode.log");
    }

    /** The control file from which the node reads how slow its disk is. */
    public Path diskFault(ClusterFile.Node node) {
        return nodeFolder(node).resolve("disk-fault");
    }

    /** The file from which the node reads where the proxy leads to its peers. */
    public Path proxiedPeers(ClusterFile.Node node) {
        return nodeFolder(node).resolve("proxied-peers");
    }

    /** See {@link PausesFile}. */
    public Path pauses(ClusterFile.Node node) {
        return nodeFolder(node).resolve("pauses.json");
    }

    public Path pausesLog(ClusterFile.Node node) {
        return nodeFolder(node).resolve("pauses.log");
    }

    /** The cuts and disturbances that the proxy is to apply. */
    public Path faults() {
        return root.resolve("faults.json");
    }

    /** The revision of {@link #faults} that the proxy has applied. */
    public Path faultsInForce() {
        return root.resolve("faults.inforce");
    }

    /** The ports and perhaps the cluster id that are being replaced, until all files have the new values. */
    public Path relocation() {
        return root.resolve("ports.json");
    }

    /** The port from which on the cluster takes its ports; empty for the usual ones. */
    public Optional<Integer> firstPort() throws IOException {
        if (!Files.exists(firstPortFile())) {
            return Optional.empty();
        }
        String text =
                Files.readString(firstPortFile(), StandardCharsets.ISO_8859_1).strip();
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < LEAST_FIRST_PORT || port > MOST_FIRST_PORT) {
            throw CommandFailure.precondition(
                    firstPortFile() + " does not hold a port from " + LEAST_FIRST_PORT + " to " + MOST_FIRST_PORT,
                    "write a port into it, or delete it for the usual ports");
        }
        return Optional.of(port);
    }

    public void setFirstPort(Optional<Integer> port) throws IOException {
        if (port.isPresent()) {
            replace(firstPortFile(), port.get() + "\n");
        } else {
            delete(firstPortFile());
        }
    }

    private Path firstPortFile() {
        return root.resolve("first.port");
    }

    /** The plan of 'dev up --from-snapshot', until all nodes have their data. */
    public Path restorePlan() {
        return root.resolve("restoring.json");
    }

    /** The same plan afterwards. */
    public Path restoredPlan() {
        return root.resolve("restored.json");
    }

    /** Call before a new cluster is written, for what an interrupted restore may have left. */
    public void forgetCluster() throws IOException {
        for (Path file : List.of(clusterFile(), restorePlan(), restoredPlan())) {
            delete(file);
        }
    }

    /** Exists instead of {@code cluster.json} if this folder holds linked clusters: see {@link LinkedFile}. */
    public Path linkedFile() {
        return root.resolve("clusters.json");
    }

    /** The folder of one of the linked clusters in this one. */
    public ClusterFolder linked(String name) {
        return new ClusterFolder(root.resolve(name));
    }

    /** The authority of 'dev up --secure', with its key. */
    public Path authority() {
        return root.resolve("ca.pem");
    }

    /** What clients need of it. */
    public Path publicAuthority() {
        return root.resolve("ca.crt");
    }

    /** Of the user that 'dev up --secure' makes for programs. */
    public Path token() {
        return root.resolve("token");
    }

    /** See {@link CompanionFile}. */
    public Path autoscaler() {
        return root.resolve("autoscaler.json");
    }

    public Path autoscalerLog() {
        return root.resolve("autoscaler.log");
    }

    public boolean holdsCluster() {
        return Files.exists(clusterFile());
    }

    public Path proxyLog() {
        return root.resolve("proxy.log");
    }

    /** @return empty if there is no cluster in this folder; without processes that belong to another folder */
    public Optional<ClusterFile> read() {
        Path file = clusterFile();
        try {
            return Optional.of(own(ClusterFile.fromJson(Files.readString(file))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.FAILURE, "cannot read " + file + ": " + e.getMessage(), DELETE_IT, e);
        }
    }

    private Path clusterFile() {
        return root.resolve("cluster.json");
    }

    private ClusterFile own(ClusterFile file) {
        ClusterFile own = file;
        for (ClusterFile.Node node : file.nodes()) {
            if (strange(node.process(), nodeFolder(node))) {
                own = own.with(node.with(null));
            }
        }
        ClusterFile.Proxy proxy = file.proxy().orElse(null);
        return proxy != null && strange(proxy.process(), root) ? own.with(proxy.with(null)) : own;
    }

    static boolean strange(@Nullable ProcessIdentity process, Path folder) {
        return process != null && process.alive() && !process.belongsTo(folder);
    }

    /**
     * Whether this folder is a copy of another one, or was restored from a backup. The other one may still exist: a cluster with the same id, members and
     * secrets, whose nodes would accept the nodes of this one as their own.
     */
    public boolean isCopy() throws IOException {
        Place written = place(clusterFile()).orElse(null);
        return written != null && !written.isSame(Place.of(root));
    }

    /** The folder that this one is a copy of, if it still exists at its place and holds the same cluster. */
    public Optional<Path> original() throws IOException {
        Place written = place(clusterFile()).orElse(null);
        if (written == null || !isCopy()) {
            return Optional.empty();
        }
        Path there = Path.of(written.path());
        Path file = there.resolve("cluster.json");
        if (!Files.isReadable(file) || Files.isSameFile(there, root)) {
            return Optional.empty();
        }
        return clusterId(file).equals(clusterId(clusterFile())) ? Optional.of(there) : Optional.empty();
    }

    private static Optional<Place> place(Path clusterFile) {
        return StateFile.read(clusterFile, json -> Place.fromJson(json.getAsJsonObject("folder")), DELETE_IT)
                .orElse(Optional.empty());
    }

    private static String clusterId(Path clusterFile) {
        return StateFile.read(
                        clusterFile,
                        json -> json.get("clusterId").getAsString(),
                        "restore that file, or move its folder to another place")
                .orElse("");
    }

    public void write(ClusterFile cluster) throws IOException {
        JsonObject json = cluster.toJson();
        json.add("folder", Place.of(root).toJson());
        String text = json.toString();
        // Whole blocks: then the next text has the same length, and a full disk takes it.
        replace(clusterFile(), text + " ".repeat(BLOCK_BYTES - text.length() % BLOCK_BYTES));
    }

    /**
     * Replaces the whole file, so that a reader sees the old or the new text, also after a power failure. If the disk has no room for a second file, a text
     * of the same length overwrites the old one, so that a cluster can still start.
     */
    public void replace(Path file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            DurableFiles.replace(file, bytes, FileMode.BY_UMASK);
        } catch (IOException full) {
            if (!Files.exists(file) || Files.size(file) != bytes.length) {
                throw full;
            }
            DurableFiles.overwrite(file, bytes);
        }
    }

    /**
     * The id of the process that uses a node's data, if there is one. It may have been started by hand, by another user or in a container, and then this
     * folder does not know it.
     */
    public Optional<String> userOfData(ClusterFile.Node node) throws IOException {
        Path lock = data(node).resolve("LOCK");
        if (!Files.isReadable(lock)) {
            return Optional.empty();
        }
        try (FileChannel channel = FileChannel.open(lock, READ)) {
            if (channel.tryLock(0, Long.MAX_VALUE, true) != null) {
                return Optional.empty();
            }
            return Optional.of(Files.readString(lock).strip());
        }
    }

    /** @throws CommandFailure if a process that this folder does not know uses the data of a node */
    public void requireUnused(ClusterFile cluster) throws IOException {
        for (ClusterFile.Node node : cluster.nodes()) {
            requireUnused(node);
        }
    }

    private void requireUnused(ClusterFile.Node node) throws IOException {
        Optional<String> user = userOfData(node);
        if (user.isPresent()) {
            throw CommandFailure.precondition(
                    "process " + user.get() + ", which 'kvctl dev' did not start or cannot see, uses the data of "
                            + node.id() + " in " + nodeFolder(node) + "; nothing was changed",
                    "stop that process where it was started, then try again");
        }
    }

    /** Deletes the data of a stopped node, but not its configuration and log. */
    public void wipeData(ClusterFile.Node node) throws IOException {
        requireUnused(node);
        removeTree(data(node));
    }

    /** Makes the data of a stopped node belong to another cluster. */
    public void giveData(ClusterFile.Node node, String clusterId) throws IOException {
        for (OwnerFile file : OwnerFile.values()) {
            Path path = configuredData(node).resolve(file.fileName());
            if (Files.exists(path)) {
                DurableFiles.replace(path, file.naming(clusterId, Files.readAllBytes(path)));
            }
        }
    }

    /** Deletes the data, configuration and log of a node. */
    public void removeNode(ClusterFile.Node node) throws IOException {
        requireUnused(node);
        removeTree(nodeFolder(node));
    }

    public void create() throws IOException {
        DurableFiles.createPrivateFolder(root);
        ownerOnly(root);
    }

    public void createNodeFolder(ClusterFile.Node node) throws IOException {
        DurableFiles.createPrivateFolder(nodeFolder(node));
        ownerOnly(nodeFolder(node));
    }

    /** Replaces the whole file, so that a node never reads half a configuration. */
    public void writeSecret(Path file, String text) throws IOException {
        DurableFiles.replace(file, text);
    }

    /**
     * One command at a time changes a cluster: two {@code dev up} side by side would start every node twice. This creates the folder if it is missing.
     *
     * @param patience how long to wait for another command that changes the cluster
     * @param waits called once if there is one
     */
    public Lock lock(Duration patience, Runnable waits) throws IOException, InterruptedException {
        return awaitLock(patience, waits, true).orElseThrow();
    }

    /** For a folder with a cluster or with linked ones. Empty if another command has deleted them meanwhile; the folder then stays deleted. */
    public Optional<Lock> lockUnlessDeleted(Duration patience) throws IOException, InterruptedException {
        Optional<Lock> lock = awaitLock(patience, () -> {}, false);
        if (lock.isEmpty() || holdsAnyCluster()) {
            return lock;
        }
        try (Lock ignored = lock.get()) {
            deleteLockAndEmptyFolder();
        }
        return Optional.empty();
    }

    /** Like {@link #lockUnlessDeleted}, for a command that fails without the cluster. */
    public Lock lockExisting(Duration patience) throws IOException, InterruptedException {
        return lockUnlessDeleted(patience)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "another kvctl has deleted the cluster in " + root,
                        "create one with 'kvctl dev up'"));
    }

    private boolean holdsAnyCluster() {
        return holdsCluster() || Files.exists(linkedFile());
    }

    private Optional<Lock> awaitLock(Duration patience, Runnable waits, boolean mayCreate)
            throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        for (boolean first = true; ; first = false) {
            if (mayCreate) {
                create();
            } else if (!holdsAnyCluster()) {
                return Optional.empty();
            }
            Lock lock = tryLock(lockFile());
            if (lock != null) {
                return Optional.of(lock);
            }
            if (System.nanoTime() >= giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "another kvctl is changing the cluster in " + root + "; nothing was changed",
                        "wait until that command has ended, then try again");
            }
            if (first) {
                waits.run();
            }
            Thread.sleep(LOCK_POLL_MILLIS);
        }
    }

    private Path lockFile() {
        return root.resolve("cluster.lock");
    }

    private static @Nullable Lock tryLock(Path file) throws IOException {
        FileChannel channel = FileLocks.tryLockFile(file);
        return channel == null ? null : new Lock(channel);
    }

    /** Deletes the files of the cluster and nothing else: the user may keep other files in the folder. */
    public void wipe(ClusterFile cluster) throws IOException {
        requireUnused(cluster);
        for (ClusterFile.Node node : cluster.nodes()) {
            removeTree(nodeFolder(node));
        }
        wipeRest();
    }

    /** Deletes the files that belong to no node, and the folder if it is empty then. */
    public void wipeRest() throws IOException {
        for (GatewayKind kind : GatewayKind.values()) {
            for (Path file : kind.files(this)) {
                delete(file);
            }
        }
        for (Path file : List.of(
                faults(),
                faultsInForce(),
                relocation(),
                firstPortFile(),
                proxyLog(),
                autoscaler(),
                autoscalerLog(),
                linkedFile(),
                token(),
                publicAuthority(),
                authority())) {
            delete(file);
        }
        forgetCluster();
        deleteLockAndEmptyFolder();
    }

    private void deleteLockAndEmptyFolder() throws IOException {
        Files.deleteIfExists(lockFile());
        try (Stream<Path> left = Files.list(root)) {
            if (left.findAny().isEmpty()) {
                Files.delete(root);
            }
        } catch (DirectoryNotEmptyException | NoSuchFileException takenOver) {
            // Another command has the lock now. It either creates a cluster, or deletes the folder itself.
        }
    }

    /** Also deletes a replacement that a killed process did not finish. The proxy writes one whenever a linked cluster goes. */
    private static void delete(Path file) throws IOException {
        // Its name up to release 1.3.
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".new"));
        Files.deleteIfExists(DurableFiles.temporary(file));
        Files.deleteIfExists(file);
    }

    /** For a temporary folder, in which the user keeps nothing. */
    public void removeAll() throws IOException {
        removeTree(root);
    }

    private static void removeTree(Path top) throws IOException {
        if (!Files.exists(top)) {
            return;
        }
        List<Path> deepestFirst;
        try (Stream<Path> paths = Files.walk(top)) {
            deepestFirst = paths.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : deepestFirst) {
            Files.deleteIfExists(path);
        }
    }

    private static void ownerOnly(Path folder) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(folder, OWNER_ONLY);
        }
    }

    /** Held until closed, or until the process ends. */
    public record Lock(FileChannel channel) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
