package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.AcceptLossRequest;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.FileDamage;
import dev.quorate.server.config.Address;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.log.SyncedMark;
import dev.quorate.server.system.DamageAdvice;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.SalvageFile;
import dev.quorate.server.zstd.Carts;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** A cluster whose last node gets its files damaged, with an operator who does what its messages say, and a model of what clients have written. */
final class DamagedDirectory implements AutoCloseable {
    private static final int KEYS = 60;
    private static final int LARGE_KEYS = 4;
    private static final int READS_AT_ONCE = 32;
    private static final String ABSENT = "";
    private static final String TOKEN = "a-token-of-this-test";
    /** All that these nodes use of a file lies before this. */
    private static final int USED_BYTES = 8 << 20;

    /** The node starts from a founding file, and from {@link #JOINED} on with seeds, since only then it has these files. */
    enum FileKind {
        WITHOUT_DATA,
        DICTIONARY,
        RUN,
        VALUE_FILE,
        LOG,
        DATA_FILE,
        IDENTITY,
        JOINED,
        JOINING
    }

    private final LocalNodes nodes;
    private final int count;
    private final Path folder;
    private final Path data;
    private final SplittableRandom random;
    // A deleted key has the value ABSENT.
    private final Map<String, String> model = new TreeMap<>();
    // The keys whose loss the node has reported since the damage, with what they may have instead.
    private final Map<String, Set<String>> reported = new TreeMap<>();
    // The values that keys have had since the last orderly stop, to which a damaged log may take them back.
    private final Map<String, Set<String>> sinceStop = new TreeMap<>();
    private ManagedChannel clients;
    private ManagedChannel admin;
    private String name;
    private Address peerAddress;
    private Address adminAddress;
    private boolean withSeeds;
    private int round;

    DamagedDirectory(Path folder, int count, long seed) throws Exception {
        this.folder = folder;
        this.count = count;
        this.random = new SplittableRandom(seed);
        this.data = folder.resolve("n" + count + "/data");
        String dictionary = Files.write(
                        folder.resolve("carts.zdict"), Carts.dictionary(1).toByteArray())
                .toString();
        this.nodes = LocalNodes.withoutStarting(
                folder,
                count,
                "joinToken: " + TOKEN + "\nbuckets:\n  - {name: default, id: 1, compression: {dictionary: '"
                        + dictionary + "'}}\n");
        nodes.startAll(this::foundingYaml);
        connect(nodes.node(count));
    }

    private static ConditionFactory soon() {
        return awaitNodes().pollInSameThread();
    }

    private String foundingYaml(int number) {
        return nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, ");
    }

    private void start() throws Exception {
        connect(withSeeds ? startWithSeeds() : nodes.startWith(count, foundingYaml(count)));
    }

    private void connect(NodeProcess node) {
        name = node.node().toString();
        peerAddress = node.peerAddress();
        adminAddress = node.adminAddress();
        // New channels, since the former ones wait before they connect again.
        clients = nodes.channel(node.clientAddress());
        admin = nodes.channel(adminAddress);
    }

    /** An empty node takes its former place in the cluster, or founds a new one if it is the only node. */
    private NodeProcess startWithSeeds() throws Exception {
        String yaml = nodes.joiningYaml(count, TOKEN).replace("seeds: []", "seeds: ['" + peerAddress + "']");
        if (count > 1 || Files.exists(data)) {
            return nodes.startWith(count, yaml);
        }
        Future<NodeProcess> waiting = nodes.begin(count, yaml);
        InitClusterRequest init = InitClusterRequest.newBuilder()
                .setNodes(1)
                .setReplicas(1)
                .setSlots(64)
                .build();
        soon().ignoreException(StatusRuntimeException.class).until(() -> {
            ManagedChannel channel = nodes.channel(adminAddress);
            try {
                return waiting.isDone()
                        || FoundingServiceGrpc.newBlockingStub(channel).initCluster(init) != null;
            } finally {
                channel.shutdownNow();
            }
        });
        return waiting.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Writes, damages the node while it is down, brings it back, and checks every key. */
    void survive(FileKind kind, FileDamage way) throws Exception {
        if (kind == FileKind.JOINED && !withSeeds) {
            stop();
            withSeeds = true;
            startEmpty();
            settle();
        }
        String marker = writeRound();
        if (kind == FileKind.LOG) {
            crash();
        } else {
            stop();
            sinceStop.clear();
        }
        String what = kind + " " + way + ": " + damage(kind, way, marker);
        try {
            String advice = startAsAdvised(kind);
            if (kind == FileKind.WITHOUT_DATA || kind == FileKind.JOINING) {
                assertThat(advice).isEmpty();
            }
            settle();
        } catch (Exception | AssertionError failure) {
            throw new AssertionError(what + ": " + failure, failure);
        }
    }

    /** Checks every key, and writes again those that were reported as lost. */
    private void settle() {
        checkKeys();
        assertThat(count == 1 || reported.isEmpty())
                .as("nothing is lost with three replicas")
                .isTrue();
        assertThat(name).isEqualTo("n" + count);
        assertThat(nodes.fatal).isEmpty();
        write(List.copyOf(reported.keySet()));
        reported.clear();
    }

    /** Returns a key that only this round has. */
    private String writeRound() {
        model.forEach((key, value) -> add(sinceStop, key, value));
        List<String> keys = new ArrayList<>();
        for (int number = 0; number < KEYS; number++) {
            if (round == 0 || number < LARGE_KEYS || random.nextInt(3) == 0) {
                byte[] value = new byte[number < LARGE_KEYS ? 4000 : 60];
                random.nextBytes(value);
                keys.add("key-" + number);
                model.put(
                        "key-" + number,
                        number >= LARGE_KEYS && random.nextInt(5) == 0
                                ? ABSENT
                                : HexFormat.of().formatHex(value));
            }
        }
        write(keys);
        String marker = "round-" + ++round + ".";
        add(sinceStop, marker, ABSENT);
        model.put(marker, "last");
        write(List.of(marker));
        return marker;
    }

    /** On every replica, so that each one alone has to give the right answer. */
    private void write(Collection<String> keys) {
        if (keys.isEmpty()) {
            return;
        }
        WriteOptions.Builder everywhere = WriteOptions.newBuilder().setW(count).setPw(count);
        MultiWriteRequest.Builder writes = MultiWriteRequest.newBuilder();
        for (String key : keys) {
            ByteString bytes = ByteString.copyFromUtf8(key);
            if (model.get(key).equals(ABSENT)) {
                writes.addWritesBuilder()
                        .setDelete(DeleteRequest.newBuilder().setKey(bytes).setOptions(everywhere));
            } else {
                writes.addWritesBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(bytes)
                                .setValue(ByteString.copyFromUtf8(model.get(key)))
                                .setOptions(everywhere));
            }
        }
        soon().ignoreException(StatusRuntimeException.class).untilAsserted(() -> {
            assertThat(status().getState()).isEqualTo("READY");
            List<MultiWriteResponse> outcomes = new ArrayList<>();
            kv().multiWrite(writes.build()).forEachRemaining(outcomes::add);
            assertThat(outcomes).hasSize(keys.size()).allMatch(outcome -> outcome.hasPut() || outcome.hasDelete());
        });
    }

    private void stop() throws Exception {
        clients.shutdownNow();
        admin.shutdownNow();
        nodes.stop(count);
    }

    /** Leaves the directory as a kill would, a moment after the last write. */
    private void crash() throws Exception {
        long synced = status().getSyncedLsn();
        soon().until(() -> markedLsn() >= synced);
        Path image = folder.resolve("image");
        soon().ignoreExceptionsInstanceOf(IOException.class)
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    String before = transactions();
                    delete(image);
                    // The mark comes before the log, so it claims no write that the copy lacks.
                    try (Stream<Path> files = Files.walk(data)) {
                        for (Path file : files.sorted().toList()) {
                            Files.copy(
                                    file,
                                    image.resolve(data.relativize(file).toString()),
                                    StandardCopyOption.COPY_ATTRIBUTES);
                        }
                    }
                    return before.equals(transactions());
                });
        stop();
        delete(data);
        Files.move(image, data);
    }

    /** {@link SyncedMark} shows the layout. */
    private long markedLsn() throws IOException {
        Path file = data.resolve("lmdb/synced");
        return file.toFile().length() < 2 * Long.BYTES
                ? 0
                : ByteBuffer.wrap(Files.readAllBytes(file)).getLong(Long.BYTES);
    }

    /** The meta pages of LMDB, which change with each transaction. */
    private String transactions() throws IOException {
        try (InputStream in = Files.newInputStream(data.resolve("lmdb/data.mdb"))) {
            return new String(in.readNBytes(2 * FileDamage.PAGE_BYTES), StandardCharsets.ISO_8859_1);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static String text(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(USED_BYTES), StandardCharsets.ISO_8859_1);
        }
    }

    /** Returns the places. */
    private List<String> damage(FileKind kind, FileDamage way, String marker) throws IOException {
        List<Path> files = switch (kind) {
            case WITHOUT_DATA ->
                Stream.of("LOCK", "spare", "lmdb/lock.mdb", "lmdb/synced")
                        .map(data::resolve)
                        .toList();
            case DICTIONARY -> List.of(data.resolve("bucket-1.zdict"));
            case RUN -> List.of(newestWith("lmdb/runs", marker));
            case VALUE_FILE -> List.of(newestWith("lmdb/runs", "key-0"));
            case LOG -> List.of(newestWith("log", marker));
            case DATA_FILE -> List.of(data.resolve("lmdb/data.mdb"));
            case IDENTITY -> List.of(data.resolve("identity"));
            case JOINED -> List.of(data.resolve("joined"));
            case JOINING -> List.of(data.resolve("joining"));
        };
        List<String> places = new ArrayList<>();
        for (Path file : files) {
            if (kind == FileKind.WITHOUT_DATA && file.toFile().length() == 0) {
                Files.writeString(file, "garbage");
            }
            String text = text(file);
            // A segment that is used again has old frames behind the new ones.
            int end = kind == FileKind.LOG ? text.indexOf(marker) + marker.length() : text.length();
            int[] used =
                    IntStream.range(0, end).filter(at -> text.charAt(at) != 0).toArray();
            int position = used.length == 0 ? 0 : used[random.nextInt(used.length)];
            if (kind == FileKind.LOG && random.nextBoolean()) {
                position = end - 1;
            }
            way.applyAt(file, position, random);
            places.add(data.relativize(file) + " at " + position);
        }
        return places;
    }

    /** A run has only a reference to a large record, so the key of one lies in a value file alone. */
    private Path newestWith(String part, String key) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(part))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (text(file).contains(key)) {
                    return file;
                }
            }
        }
        throw new AssertionError("no file in " + part + " has " + key);
    }

    /** Returns the message with which the node has refused to start; empty if it has not. One step of advice has to be enough. */
    private String startAsAdvised(FileKind kind) throws Exception {
        String message;
        try {
            start();
            return "";
        } catch (CorruptStorageException | IdentityException refused) {
            message = refused.getMessage();
        }
        if (message.contains("that copy is damaged: delete it")) {
            Files.delete(data.resolve("bucket-1.zdict"));
            start();
        } else if (message.contains(DamageAdvice.SALVAGE)) {
            new SalvageFile(data).create();
            if (count == 1 && kind == FileKind.LOG) {
                assertThat(message).contains("Acknowledged writes");
                sinceStop.forEach((key, values) -> values.forEach(value -> add(reported, key, value)));
            }
            start();
            assertThat(data.resolve(SalvageFile.NAME)).doesNotExist();
        } else {
            assertThat(message).contains(DamageAdvice.START_EMPTY);
            assertThat(kind).as(message).isIn(FileKind.DATA_FILE, FileKind.IDENTITY, FileKind.JOINED);
            startEmpty();
        }
        return message;
    }

    private void startEmpty() throws Exception {
        delete(data);
        if (count == 1) {
            model.keySet().forEach(this::reportAsAbsent);
        }
        start();
    }

    private void reportAsAbsent(String key) {
        add(reported, key, ABSENT);
        add(sinceStop, key, ABSENT);
    }

    private static void add(Map<String, Set<String>> values, String key, String value) {
        values.computeIfAbsent(key, first -> new TreeSet<>()).add(value);
    }

    /** A node that hangs, or keeps failing without advice, fails this after {@link Patience#LIMIT}. */
    private void checkKeys() {
        soon().untilAsserted(() -> {
            // The first read is answered by this node alone, if it answers at all. The second needs its answer.
            Map<String, Status.Code> failing = readAll(1);
            if (count > 1) {
                failing.putAll(readAll(count));
            } else if (Set.copyOf(failing.values()).equals(Set.of(Status.Code.DATA_LOSS))) {
                acceptLossIfAdvised(failing.keySet());
            }
            assertThat(failing).isEmpty();
            assertThat(status().getState()).isEqualTo("READY");
        });
    }

    /** Returns the reads that have failed. A wrong answer ends the test at once. */
    private Map<String, Status.Code> readAll(int r) throws InterruptedException {
        Map<String, Status.Code> failing = new TreeMap<>();
        for (List<String> keys : Iterables.partition(model.keySet(), READS_AT_ONCE)) {
            Map<String, Future<GetResponse>> reads = new TreeMap<>();
            keys.forEach(key -> reads.put(key, get(key, r)));
            for (String key : keys) {
                try {
                    requireRight(key, r, reads.get(key).get());
                } catch (ExecutionException failed) {
                    failing.put(key, Status.fromThrowable(failed).getCode());
                }
            }
        }
        return failing;
    }

    private Future<GetResponse> get(String key, int r) {
        return KvServiceGrpc.newFutureStub(clients)
                .withDeadlineAfter(Patience.LIMIT)
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setOptions(ReadOptions.newBuilder().setR(r))
                        .build());
    }

    /** Throws no {@link AssertionError}, after which the reads would be repeated. */
    private void requireRight(String key, int r, GetResponse answer) {
        String value = answer.getSiblingsList().stream()
                .map(sibling -> sibling.getValue().toStringUtf8())
                .distinct()
                .collect(Collectors.joining(","));
        if (!value.equals(model.get(key))
                && !reported.getOrDefault(key, Set.of()).contains(value)) {
            throw new IllegalStateException(
                    "%s reads as '%s' at r=%d, and should be '%s'".formatted(key, value, r, model.get(key)));
        }
    }

    private void acceptLossIfAdvised(Set<String> failing) {
        RepairServiceGrpc.RepairServiceBlockingStub repair = RepairServiceGrpc.newBlockingStub(admin);
        if (status().hasLoss()) {
            failing.forEach(this::reportAsAbsent);
            repair.acceptLoss(AcceptLossRequest.getDefaultInstance());
        }
    }

    private KvServiceGrpc.KvServiceBlockingStub kv() {
        return KvServiceGrpc.newBlockingStub(clients).withDeadlineAfter(Patience.LIMIT);
    }

    private GetNodeStatusResponse status() {
        return NodeServiceGrpc.newBlockingStub(admin).getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
    }

    @Override
    public void close() throws Exception {
        nodes.close();
    }
}
