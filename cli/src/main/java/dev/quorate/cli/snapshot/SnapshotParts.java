package dev.quorate.cli.snapshot;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.RestorePlans;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parts of one snapshot that are at hand for a restore, as their lists describe them. */
public final class SnapshotParts {
    public static final String NAME_HELP = "The name or id of the snapshot, if the folders hold several.";

    /** One node's list, and where it is. */
    public record Part(Path file, SnapshotList list) {
        private String snapshot() {
            return list.getSnapshot().getName() + " (" + list.getSnapshot().getId() + ")";
        }
    }

    private final SortedMap<String, Part> parts;

    private SnapshotParts(SortedMap<String, Part> parts) {
        this.parts = parts;
    }

    /**
     * @param places folders and lists, each of which must have a part of the snapshot
     * @param wanted its name or id; null if the places have only one
     */
    public static SnapshotParts read(List<Path> places, @Nullable String wanted) {
        List<Part> all = places.stream()
                .flatMap(place -> ListFiles.in(place, wanted).stream())
                .map(file -> new Part(file, ListFiles.read(file)))
                .toList();
        requireOneSnapshot(all, wanted);
        SortedMap<String, Part> parts = SnapshotNames.byNode();
        for (Part part : all) {
            Part other = parts.getOrDefault(part.list().getNode(), all.get(0));
            if (!agree(part.list(), other.list())) {
                throw CommandFailure.precondition(
                        part.file() + " contradicts " + other.file() + "; nothing was written",
                        "copy both again from their nodes");
            }
            parts.putIfAbsent(part.list().getNode(), part);
        }
        return new SnapshotParts(parts);
    }

    private static void requireOneSnapshot(List<Part> all, @Nullable String wanted) {
        SortedMap<String, String> files = new TreeMap<>();
        for (Part part : all) {
            FinishSnapshotRequest snapshot = part.list().getSnapshot();
            if (wanted != null && !wanted.equals(snapshot.getName()) && !wanted.equals(snapshot.getId())) {
                throw CommandFailure.precondition(
                        part.file() + " is of snapshot " + part.snapshot() + ", not of " + wanted
                                + "; nothing was written",
                        "leave that file out");
            }
            files.putIfAbsent(part.snapshot(), part.file().toString());
        }
        if (files.size() > 1) {
            throw CommandFailure.precondition(
                    "the parts are of " + files.size() + " snapshots, so nothing was written:"
                            + SnapshotNames.lines(files),
                    "choose one by its name or id with --name");
        }
    }

    private static boolean agree(SnapshotList one, SnapshotList other) {
        return one.getNode().equals(other.getNode())
                ? one.equals(other)
                : one.getClusterId().equals(other.getClusterId())
                        && one.getSnapshot().equals(other.getSnapshot());
    }

    /** For what all lists have in common. */
    public SnapshotList common() {
        return parts.values().iterator().next().list();
    }

    /** By node. */
    public SortedMap<String, Part> parts() {
        return Collections.unmodifiableSortedMap(parts);
    }

    /** For example "snapshot friday of 2031-05-02T03:00:00Z". */
    public String title() {
        return "snapshot " + common().getSnapshot().getName() + " of "
                + Instant.ofEpochSecond(common().getTime().getSeconds());
    }

    /** The buckets that may lack acknowledged writes after a restore from these parts. */
    List<String> incompleteBuckets() {
        return RestorePlans.incompleteBuckets(common().getQuorumsList(), parts.keySet());
    }

    /** Fails if acknowledged writes may be lost, unless the operator accepts that. Warns of each member without a part. */
    public void requireEnough(boolean unsafe, Consumer<String> warnings) {
        SortedMap<String, String> absent = SnapshotNames.byNode();
        for (SnapshotMember member : common().getMembersList()) {
            if (!parts.containsKey(member.getNode())) {
                absent.put(
                        member.getNode(),
                        member.getHasPart() ? "its part was not found" : "the snapshot was taken without it");
            }
        }
        List<String> incomplete = incompleteBuckets();
        String risk = RestorePlans.risk(incomplete);
        if (!incomplete.isEmpty() && !unsafe) {
            common().getSnapshot().getReportsList().stream()
                    .filter(report -> !report.getRecoveringSlots().isEmpty())
                    .forEach(report -> absent.putIfAbsent(report.getNode(), "it was recovering some of its slots"));
            throw CommandFailure.precondition(
                    "nothing was written, because " + title() + " has too few parts here: " + risk + ":"
                            + SnapshotNames.lines(absent),
                    "add the missing parts, or accept that with --unsafe");
        }
        absent.forEach((node, cause) ->
                warnings.accept("warning: " + node + " starts empty and fetches its data from the others: " + cause));
        if (!incomplete.isEmpty()) {
            warnings.accept("warning: " + risk);
        }
    }

    /**
     * A plan with a new id and key of the cluster.
     *
     * @param homes the addresses of a member, by its id
     */
    public RestorePlan plan(Function<String, MemberAddresses> homes, long fenceAbove) {
        List<SnapshotList> lists = parts.values().stream().map(Part::list).toList();
        return RestorePlans.draw(lists, homes.andThen(SnapshotParts::onNewDisk), Instant.now(), fenceAbove)
                .build();
    }

    private static SnapshotMember.Builder onNewDisk(MemberAddresses home) {
        return SnapshotMember.newBuilder()
                .setClientAddress(home.client())
                .setPeerAddress(home.peer())
                .setAdminAddress(home.admin())
                .setDisk(UUID.randomUUID().toString());
    }
}
