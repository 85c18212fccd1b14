package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Random rings: founded, and changed many times. */
final class AnyRingState {
    private final AnyRing rings;
    private final Random random;

    AnyRingState(long seed) {
        this.rings = new AnyRing(seed);
        this.random = rings.random();
    }

    /** So many nodes of equal weight, distributed over racks. */
    static RingState evenly(int nodes, int racks, int replicas, int log2Slots) {
        List<NodeEntry> founders = new ArrayList<>();
        for (int number = 1; number <= nodes; number++) {
            Member member = new Member(new NodeId(number), 1, "dc1", "rack-" + number % racks, "host-" + number);
            String address = "10.0.0." + number + ":740";
            founders.add(new NodeEntry(member, "", address + "0", address + "1", address + "2", NodeStatus.NORMAL));
        }
        return RingState.genesis(founders, replicas, log2Slots);
    }

    RingState founded() {
        List<NodeEntry> founders = new ArrayList<>();
        for (Member member : rings.members()) {
            founders.add(entry(member, ""));
        }
        return RingState.genesis(founders, rings.replicas(), random.nextInt(7));
    }

    private NodeEntry entry(Member member, String uuid) {
        String address = member.host() + ":74";
        return new NodeEntry(member, uuid, address + "00", address + "01", address + "02", NodeStatus.NORMAL);
    }

    RingState changed(RingState ring) {
        RingEdit edit = ring.edit();
        int changes = 1 + random.nextInt(4);
        for (int i = 0; i < changes; i++) {
            change(ring, edit);
        }
        return edit.build();
    }

    private void change(RingState ring, RingEdit edit) {
        List<NodeId> all = List.copyOf(new TreeSet<>(ring.nodes().keySet()));
        NodeId any = all.get(random.nextInt(all.size()));
        switch (random.nextInt(13)) {
            case 0 -> {
                NodeId id = new NodeId(edit.nextNodeNumber);
                Member member = new Member(id, 0.5 + random.nextDouble(), "dc1", "r" + random.nextInt(3), "hä" + id);
                edit.node(entry(member, "uuid-" + id).with(NodeStatus.JOINING));
            }
            case 1 -> edit.stage(any, anyChange(all));
            case 2 -> edit.unstage(any);
            case 3 -> edit.paused(random.nextBoolean());
            case 4 -> edit.voters(ring.voters(), random.nextBoolean() ? List.of(any) : List.of());
            case 5, 6 -> planMove(edit);
            case 7 -> endMove(edit);
            case 8 -> changeLifecycle(edit);
            case 9 -> changeLinks(edit);
            case 10 -> changeUsers(edit);
            case 11 -> changeIndexes(edit);
            default -> prefer(edit);
        }
    }

    private StagedChange anyChange(List<NodeId> all) {
        return switch (random.nextInt(6)) {
            case 0 -> new StagedChange.Join();
            case 1 -> new StagedChange.Leave();
            case 2 -> new StagedChange.Replace(null, random.nextBoolean());
            case 3 -> new StagedChange.Replace(all.get(random.nextInt(all.size())), random.nextBoolean());
            case 4 -> new StagedChange.Weight(0.1 + random.nextDouble());
            default -> new StagedChange.Relabel("dc1", "r" + random.nextInt(4), "h" + random.nextInt(1000));
        };
    }

    /** Raises the level, and perhaps the floor; creates or drops a bucket. */
    void changeLifecycle(RingEdit edit) {
        edit.level(Feature.LATEST_LEVEL).floor(random.nextBoolean() ? edit.floor : edit.version.packed() - 1);
        BucketCatalog catalog = edit.buckets;
        int id = catalog.nextId();
        edit.buckets(
                catalog.buckets().size() > 1 && random.nextBoolean()
                        ? catalog.without(catalog.buckets().get(0).id())
                                .withDroppedFirstVersion(
                                        catalog.buckets().get(0).firstVersion())
                        : catalog.with(
                                random.nextBoolean()
                                        ? typedBucket(id)
                                        : new Bucket(
                                                "b" + id,
                                                id,
                                                1,
                                                1,
                                                1,
                                                Bucket.BlindWrites.REJECT,
                                                Mode.SLOPPY,
                                                Mode.STRICT,
                                                Bucket.Repair.BLOCKING,
                                                Bytes.EMPTY,
                                                random.nextInt(100),
                                                100 * random.nextInt(3))));
    }

    /** Adds an index to a linearizable bucket, which it may create, or drops one. */
    void changeIndexes(RingEdit edit) {
        BucketCatalog catalog = edit.level(Feature.LATEST_LEVEL).buckets;
        Bucket bucket = catalog.buckets().stream()
                .filter(each -> each.type() == BucketType.LINEARIZABLE)
                .findFirst()
                .orElse(new Bucket(
                                "b" + catalog.nextId(),
                                catalog.nextId(),
                                1,
                                1,
                                1,
                                Bucket.BlindWrites.OVERWRITE_SEEN,
                                Mode.STRICT,
                                Mode.STRICT,
                                Bucket.Repair.ASYNC,
                                Bytes.EMPTY)
                        .withType(BucketType.LINEARIZABLE, 0));
        List<Index> present = bucket.indexes().all();
        if (random.nextInt(4) < present.size()) {
            edit.buckets(catalog.withoutIndex(bucket, present.get(0).id()));
            return;
        }
        int id = catalog.nextIndexId(0, 0);
        Index index = new Index("i" + id, fields(random.nextInt(5)), fields(1 + random.nextInt(4)))
                .unbuilt(id)
                .withProgress(
                        random.nextBoolean() ? null : new KeyHash(random.nextLong(), random.nextLong()),
                        random.nextInt(1000));
        BucketIndexes indexes = bucket.indexes();
        edit.buckets(catalog.with(
                bucket.withIndexes(random.nextBoolean() ? indexes.with(index) : indexes.withNew(index, edit.version))));
    }

    private List<IndexField> fields(int count) {
        return Stream.generate(() -> new IndexField(
                        "/ä~1" + random.nextInt(100), FieldType.values()[random.nextInt(FieldType.values().length)]))
                .limit(count)
                .toList();
    }

    private Bucket typedBucket(int id) {
        BucketType type = BucketType.values()[random.nextInt(BucketType.values().length)];
        return new Bucket(
                        "b" + id,
                        id,
                        1,
                        1,
                        1,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(type, type == BucketType.LINEARIZABLE ? random.nextLong(Bucket.MAX_FIRST_VERSION) : 0)
                .withNewShareGroup(random::nextInt)
                .withSeparator(random.nextBoolean() ? Bytes.EMPTY : Bytes.owning(new byte[] {(byte) random.nextInt()}))
                .withFeed(
                        random.nextBoolean()
                                ? ChangeFeed.OFF
                                : new ChangeFeed(
                                        1 + random.nextInt(1000),
                                        random.nextLong(),
                                        random.nextInt(1000),
                                        random.nextInt(1000)));
    }

    /** Adds, replaces or removes a user; perhaps requires TLS, or changes the settings of autoscaling. */
    void changeUsers(RingEdit edit) {
        edit.level(Feature.LATEST_LEVEL);
        List<User> present = edit.users.users();
        edit.users(
                !present.isEmpty() && random.nextInt(3) == 0
                        ? edit.users.without(present.get(0).name())
                        : edit.users.with(AnyUser.of(random)));
        if (random.nextInt(4) == 0) {
            edit.security(Security.TLS);
        }
        if (random.nextInt(4) == 0) {
            int reserved = random.nextInt(3);
            edit.scaling(new ScalingSettings(
                    3,
                    3 + random.nextInt(50),
                    random.nextInt(100_000),
                    10 + random.nextInt(81),
                    Duration.ofSeconds(1 + random.nextInt(600)),
                    Duration.ofHours(1 + random.nextInt(168)),
                    reserved,
                    reserved * 1_000_000_000L,
                    Duration.ofSeconds(random.nextInt(3) * 3600L)));
        }
        if (random.nextInt(4) == 0) {
            edit.replacements(
                    random.nextBoolean()
                            ? edit.replacements.withDiskChange()
                            : edit.replacements.awaiting(
                                    new Replacements.AwaitedMachine(new NodeId(1 + random.nextInt(300)), 301)));
        }
    }

    /** Adds a link, removes one, or forgets all. */
    void changeLinks(RingEdit edit) {
        List<ClusterLink> links = new ArrayList<>(edit.links);
        int number = links.size() + 2;
        switch (links.isEmpty() ? 0 : random.nextInt(4)) {
            case 0, 1 ->
                links.add(new ClusterLink(
                        "site-" + number,
                        "id-" + random.nextInt(),
                        number,
                        List.of("a:7401", "[::1]:7401", "ü:1").subList(0, 1 + random.nextInt(3)),
                        Bytes.utf8("certificate".repeat(random.nextInt(3)))));
            case 2 -> links.set(0, links.get(0).removed());
            default -> links.clear();
        }
        edit.level(Feature.LATEST_LEVEL).links(links);
    }

    private void planMove(RingEdit edit) {
        int slot = random.nextInt(edit.rows.size());
        List<NodeId> row = edit.rows.get(slot);
        List<Member> outside = new ArrayList<>();
        for (NodeEntry entry : edit.nodes.values()) {
            if (entry.status().mayOwn() && !row.contains(entry.id())) {
                outside.add(entry.placement());
            }
        }
        if (!outside.isEmpty()) {
            int position = random.nextInt(row.size());
            NodeId to = outside.get(random.nextInt(outside.size())).id();
            boolean recover = random.nextInt(3) == 0;
            Move.MoveKind kind = recover ? Move.MoveKind.RECOVER : Move.MoveKind.MOVE;
            edit.plan(kind, slot, position, row.get(position), to, recover && random.nextBoolean());
        }
    }

    private void endMove(RingEdit edit) {
        if (edit.moves.isEmpty()) {
            return;
        }
        Move move = edit.moves.get(random.nextInt(edit.moves.size()));
        boolean stands = edit.rows.get(move.slot()).contains(move.to());
        switch (random.nextInt(3)) {
            case 0 -> edit.again(move);
            case 1 -> edit.cancel(move);
            default -> {
                if (!stands) {
                    edit.finish(move);
                }
            }
        }
    }

    private void prefer(RingEdit edit) {
        int slot = random.nextInt(edit.rows.size());
        List<NodeId> row = new ArrayList<>(edit.rows.get(slot));
        row.add(row.remove(0));
        edit.prefer(slot, row);
    }

    Random random() {
        return random;
    }
}
