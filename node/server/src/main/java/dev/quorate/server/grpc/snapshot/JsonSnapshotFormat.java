package dev.quorate.server.grpc.snapshot;

import com.google.protobuf.Timestamp;
import dev.quorate.proto.backup.v1.DamageNote;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMarker;
import dev.quorate.proto.backup.v1.TablesFile;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.proto.files.RestorePlans;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.storage.snapshot.PartFiles;
import dev.quorate.server.store.Marker;
import dev.quorate.server.store.PartList;
import dev.quorate.server.store.SnapshotFormat;
import dev.quorate.server.store.StoredPlace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The markers, damage notes and lists in a store, as messages in JSON with a checksum. */
public final class JsonSnapshotFormat implements SnapshotFormat {
    public static final SnapshotFormat INSTANCE = new JsonSnapshotFormat();

    private static final String MARKER_FORMAT = "quorate.stored.v1";

    private JsonSnapshotFormat() {}

    /** All of a list that this format has read. */
    static SnapshotList message(PartList list) {
        return ((ParsedList) list).message;
    }

    @Override
    public byte[] encodeMarker(Marker marker) throws IOException {
        return CheckedJson.bytesOf(SnapshotMarker.newBuilder()
                .setFormat(MARKER_FORMAT)
                .setNumber(marker.number())
                .setTime(ProtoValues.timestamp(marker.time().toEpochMilli()))
                .setClusterName(marker.clusterName())
                .setMembers(marker.members())
                .addAllParts(marker.parts())
                .setBytes(marker.bytes())
                .setUnsafe(marker.unsafe())
                .build());
    }

    @Override
    public Marker decodeMarker(byte[] content) throws IOException {
        SnapshotMarker marker = CheckedJson.parse("the marker", content, SnapshotMarker.newBuilder())
                .build();
        if (!marker.getFormat().equals(MARKER_FORMAT)) {
            throw new IOException("the marker has the format '" + marker.getFormat() + "'");
        }
        return new Marker(
                marker.getNumber(),
                wholeSeconds(marker.getTime()),
                marker.getClusterName(),
                marker.getMembers(),
                List.copyOf(marker.getPartsList()),
                marker.getBytes(),
                marker.getUnsafe());
    }

    @Override
    public byte[] encodeDamageNote(String finding, List<String> damagedPaths) throws IOException {
        return CheckedJson.bytesOf(DamageNote.newBuilder()
                .setFinding(finding)
                .addAllPaths(damagedPaths)
                .build());
    }

    @Override
    public List<String> decodeDamageNote(byte[] content) throws IOException {
        return CheckedJson.parse("the note", content, DamageNote.newBuilder()).getPathsList();
    }

    @Override
    public int maxListBytes() {
        return CheckedJson.MOST_BYTES;
    }

    @Override
    public PartList decodeList(byte[] content) throws IOException {
        return parsed(SnapshotCodec.readable(
                "the list",
                CheckedJson.parse("the list", content, SnapshotList.newBuilder())
                        .build()));
    }

    @Override
    public PartList readList(Path file) throws IOException {
        return parsed(SnapshotCodec.readList(file));
    }

    private static PartList parsed(SnapshotList list) throws IOException {
        try {
            return new ParsedList(list, SnapshotCodec.files(list));
        } catch (IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    @Override
    public Instant timeOf(Collection<PartList> lists) {
        return RestorePlans.timeOf(
                lists.stream().map(JsonSnapshotFormat::message).toList());
    }

    private static Instant wholeSeconds(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds());
    }

    private record ParsedList(SnapshotList message, PartFiles files) implements PartList {
        @Override
        public boolean describes(StoredPlace place, String node) {
            return message.getNode().equals(node)
                    && message.getSnapshot().getId().equals(place.id())
                    && message.getSnapshot().getName().equals(place.name())
                    && message.getClusterId().equals(place.clusterId());
        }

        @Override
        public String clusterName() {
            return message.getClusterName();
        }

        @Override
        public Instant time() {
            return wholeSeconds(message.getTime());
        }

        @Override
        public List<ListedMember> members() {
            return message.getMembersList().stream()
                    .map(member -> new ListedMember(member.getNode(), member.getHasPart()))
                    .toList();
        }

        @Override
        public List<ListedFile> listedFiles() {
            TablesFile tables = message.getTables();
            return Stream.concat(
                            Stream.of(new ListedFile(tables.getPath(), tables.getBytes(), tables.getCrc32C())),
                            message.getRunsList().stream()
                                    .map(run -> new ListedFile(run.getPath(), run.getBytes(), run.getCrc32C())))
                    .sorted(Comparator.comparingLong(ListedFile::bytes).reversed())
                    .toList();
        }

        @Override
        public List<String> incompleteBuckets(Collection<String> withParts) {
            return RestorePlans.incompleteBuckets(message.getQuorumsList(), withParts);
        }

        @Override
        public PartList withChecksums(Map<String, Integer> crc32cByPath) {
            SnapshotList.Builder summed = message.toBuilder();
            summed.getRunsBuilderList()
                    .forEach(run -> run.setCrc32C(Objects.requireNonNull(crc32cByPath.get(run.getPath()))));
            return new ParsedList(summed.build(), files);
        }

        @Override
        public byte[] encode() throws IOException {
            return CheckedJson.bytesOf(message);
        }
    }
}
