package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The end of a ring in format 2: sections of tag, length and bytes, by ascending tag. A whole ring has those that hold something, and a delta those
 * that differ. So a new feature needs a new tag, and no new format.
 */
final class RingSections {
    private static final int LINKS = 1;
    private static final int FLOOR = 2;
    private static final int BUCKETS = 3;
    private static final int USERS = 4;
    private static final int SECURITY = 5;
    private static final int SCALING = 6;
    private static final int GROWTH = 7;
    private static final int BUCKET_TYPES = 8;
    private static final int BUCKET_EXTRAS = 9;
    private static final int USER_SOURCE = 10;
    private static final int CHANGE_FEEDS = 11;
    private static final int DROPPED_FIRST_VERSION = 12;
    private static final int SEPARATORS = 13;
    private static final int REPLACEMENTS = 14;
    private static final int ALWAYS_LOCAL = 15;
    private static final int HELD_FEEDS = 16;
    private static final int INDEXES = 17;
    private static final int MAX_TEXT = 1024;

    private RingSections() {}

    /** @param base the ring that the reader has; null if it has none */
    static void write(ByteWriter out, @Nullable RingState base, RingState state) {
        if (!state.linksEver().equals(base == null ? List.of() : base.linksEver())) {
            out.varint(LINKS);
            out.sized(links(state.linksEver()));
        }
        if (state.floor() != (base == null ? 0 : base.floor())) {
            ByteWriter floor = new ByteWriter(Long.BYTES);
            floor.fixed64(state.floor());
            out.varint(FLOOR);
            out.sized(floor.bytes());
        }
        boolean otherBuckets = !state.buckets().equals(base == null ? BucketCatalog.NONE : base.buckets());
        if (otherBuckets) {
            out.varint(BUCKETS);
            out.sized(buckets(state.buckets()));
        }
        UserCatalog formerUsers = base == null ? UserCatalog.NONE : base.users();
        if (!state.users().users().equals(formerUsers.users())) {
            out.varint(USERS);
            out.sized(UserCodec.encode(state.users().users()));
        }
        if (state.security() != (base == null ? Security.PLAINTEXT_ALLOWED : base.security())) {
            ByteWriter security = new ByteWriter(1);
            security.varint(state.security().ordinal());
            out.varint(SECURITY);
            out.sized(security.bytes());
        }
        if (!state.scaling().equals(base == null ? ScalingSettings.DEFAULTS : base.scaling())) {
            out.varint(SCALING);
            out.sized(scaling(state.scaling()));
        }
        if (GrowthCodec.differs(base, state)) {
            out.varint(GROWTH);
            out.sized(GrowthCodec.encode(state));
        }
        Bytes types = otherBuckets ? types(state.buckets()) : Bytes.EMPTY;
        if (!types.isEmpty()) {
            out.varint(BUCKET_TYPES);
            out.sized(types);
        }
        Bytes extras = otherBuckets ? BucketExtrasCodec.encode(state.buckets()) : Bytes.EMPTY;
        if (!extras.isEmpty()) {
            out.varint(BUCKET_EXTRAS);
            out.sized(extras);
        }
        if (!state.users().source().equals(formerUsers.source())) {
            out.varint(USER_SOURCE);
            out.sized(state.users().source().encode());
        }
        Bytes feeds = otherBuckets ? ChangeFeedCodec.encode(state.buckets(), false) : Bytes.EMPTY;
        if (!feeds.isEmpty()) {
            out.varint(CHANGE_FEEDS);
            out.sized(feeds);
        }
        if (otherBuckets && state.buckets().droppedFirstVersion() != 0) {
            ByteWriter first = new ByteWriter(Long.BYTES + 1);
            first.varint(state.buckets().droppedFirstVersion());
            out.varint(DROPPED_FIRST_VERSION);
            out.sized(first.bytes());
        }
        Bytes separators = otherBuckets ? SeparatorCodec.encode(state.buckets()) : Bytes.EMPTY;
        if (!separators.isEmpty()) {
            out.varint(SEPARATORS);
            out.sized(separators);
        }
        if (!state.replacements().equals(base == null ? Replacements.NONE : base.replacements())) {
            out.varint(REPLACEMENTS);
            out.sized(replacements(state.replacements()));
        }
        if (otherBuckets && !state.buckets().alwaysLocal().isEmpty()) {
            ByteWriter ids = new ByteWriter(16);
            state.buckets().alwaysLocal().forEach(ids::varint);
            out.varint(ALWAYS_LOCAL);
            out.sized(ids.bytes());
        }
        Bytes heldFeeds = otherBuckets ? ChangeFeedCodec.encode(state.buckets(), true) : Bytes.EMPTY;
        if (!heldFeeds.isEmpty()) {
            out.varint(HELD_FEEDS);
            out.sized(heldFeeds);
        }
        Bytes indexes = otherBuckets ? IndexCodec.encode(state.buckets()) : Bytes.EMPTY;
        if (!indexes.isEmpty()) {
            out.varint(INDEXES);
            out.sized(indexes);
        }
    }

    /** Reads to the end of the input. */
    static void read(ByteReader in, RingEdit edit) {
        BucketCatalog formerBuckets = edit.buckets;
        boolean hasBuckets = false;
        for (int tag = 0; in.left() > 0; ) {
            tag = in.intBetween(tag + 1, INDEXES, "section");
            ByteReader section = new ByteReader(in.sized("bytes of a section"));
            List<Object> before = contents(edit);
            switch (tag) {
                case LINKS -> edit.links(links(section));
                case FLOOR -> edit.floor(section.fixed64());
                case BUCKETS -> edit.buckets(buckets(section));
                case USERS -> edit.users(UserCodec.decode(section).withSource(edit.users.source()));
                case SECURITY -> edit.security(constant(section, Security.values()));
                case SCALING -> edit.scaling(scaling(section));
                case GROWTH -> GrowthCodec.decode(section, edit);
                case BUCKET_TYPES -> edit.buckets(withTypes(edit.buckets, section));
                case BUCKET_EXTRAS -> edit.buckets(BucketExtrasCodec.decode(section, edit.buckets));
                case USER_SOURCE -> edit.users(edit.users.withSource(UserSource.decode(section)));
                case CHANGE_FEEDS -> edit.buckets(ChangeFeedCodec.decode(section, edit.buckets, false));
                case DROPPED_FIRST_VERSION ->
                    edit.buckets(edit.buckets.withDroppedFirstVersion(
                            section.between(1, Bucket.MAX_FIRST_VERSION, "first version of a dropped bucket")));
                case SEPARATORS -> edit.buckets(SeparatorCodec.decode(section, edit.buckets));
                case REPLACEMENTS -> edit.replacements(replacements(section));
                case ALWAYS_LOCAL -> edit.buckets(withAlwaysLocal(edit.buckets, section));
                case HELD_FEEDS -> edit.buckets(ChangeFeedCodec.decode(section, edit.buckets, true));
                case INDEXES -> edit.buckets(IndexCodec.decode(section, edit.buckets));
                default -> throw in.malformed("section " + tag);
            }
            section.end();
            // Later sections complete that of the buckets, so it is judged at the end.
            hasBuckets |= tag == BUCKETS;
            if (tag != BUCKETS && before.equals(contents(edit))) {
                throw in.malformed("a section that changes nothing");
            }
        }
        if (hasBuckets == formerBuckets.equals(edit.buckets)) {
            throw in.malformed(
                    hasBuckets ? "a section that changes nothing" : "details of buckets without their section");
        }
    }

    private static List<Object> contents(RingEdit edit) {
        return List.of(
                edit.links,
                edit.floor,
                edit.buckets,
                edit.users,
                edit.security,
                edit.scaling,
                edit.stagedReplicas,
                edit.growth,
                edit.replacements);
    }

    private static Bytes replacements(Replacements replacements) {
        ByteWriter out = new ByteWriter(16);
        out.varint(replacements.diskChanges());
        for (Replacements.AwaitedMachine machine : replacements.awaited()) {
            out.varint(machine.removed().number());
            out.varint(machine.firstNumber());
        }
        return out.bytes();
    }

    private static Replacements replacements(ByteReader in) {
        int diskChanges = in.intBetween(0, Integer.MAX_VALUE / 2, "changes of disks");
        List<Replacements.AwaitedMachine> awaited = new ArrayList<>();
        while (in.left() > 0) {
            NodeId removed = new NodeId(in.intBetween(1, Integer.MAX_VALUE, "awaited node"));
            awaited.add(
                    new Replacements.AwaitedMachine(removed, in.intBetween(1, Integer.MAX_VALUE, "its first number")));
        }
        return new Replacements(diskChanges, awaited);
    }

    private static Bytes scaling(ScalingSettings settings) {
        ByteWriter out = new ByteWriter(32);
        out.varint(settings.least());
        out.varint(settings.most());
        out.varint(settings.capacity());
        out.varint(settings.targetPercent());
        out.varint(settings.joinAfter().toSeconds());
        out.varint(settings.leaveAfter().toSeconds());
        out.varint(settings.reservedNodes());
        out.varint(settings.reservedUntilSeconds());
        if (settings.replaces()) {
            out.varint(settings.replaceAfter().toSeconds());
        }
        return out.bytes();
    }

    private static ScalingSettings scaling(ByteReader in) {
        return new ScalingSettings(
                number(in),
                number(in),
                in.varint(),
                number(in),
                Duration.ofSeconds(number(in)),
                Duration.ofSeconds(number(in)),
                number(in),
                in.varint(),
                Duration.ofSeconds(in.left() == 0 ? 0 : in.between(1, Integer.MAX_VALUE, "replace-after")));
    }

    /** Constants of enums are stored as their ordinals. */
    private static Bytes buckets(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(256);
        out.varint(catalog.buckets().size());
        for (Bucket bucket : catalog.buckets()) {
            out.text(bucket.name());
            IntStream.of(
                            bucket.id(),
                            bucket.n(),
                            bucket.r(),
                            bucket.w(),
                            bucket.blindWrites().ordinal(),
                            bucket.readMode().ordinal(),
                            bucket.writeMode().ordinal(),
                            bucket.readRepair().ordinal(),
                            bucket.expireAfterSeconds(),
                            bucket.longestLifeSeconds())
                    .forEach(out::varint);
        }
        catalog.dropped().forEach(out::varint);
        return out.bytes();
    }

    private static BucketCatalog buckets(ByteReader in) {
        List<Bucket> buckets = new ArrayList<>();
        int id = 0;
        for (int left = in.count(Integer.MAX_VALUE, "buckets"); left > 0; left--) {
            String name = in.text(MAX_TEXT, "name of a bucket");
            id = idAfter(id, in);
            buckets.add(new Bucket(
                    name,
                    id,
                    number(in),
                    number(in),
                    number(in),
                    constant(in, Bucket.BlindWrites.values()),
                    constant(in, Mode.values()),
                    constant(in, Mode.values()),
                    constant(in, Bucket.Repair.values()),
                    Bytes.EMPTY,
                    number(in),
                    number(in)));
        }
        return new BucketCatalog(buckets, ids(in));
    }

    private static BucketCatalog withAlwaysLocal(BucketCatalog catalog, ByteReader in) {
        List<Integer> ids = ids(in);
        BucketCatalog noted = catalog.notingAlwaysLocal(ids);
        if (!noted.alwaysLocal().containsAll(ids)) {
            throw in.malformed("the always local buckets " + ids);
        }
        return noted;
    }

    /** Reads ascending ids to the end of the input. */
    private static List<Integer> ids(ByteReader in) {
        List<Integer> ids = new ArrayList<>();
        for (int id = 0; in.left() > 0; ) {
            id = idAfter(id, in);
            ids.add(id);
        }
        return ids;
    }

    /** Completes the section of the buckets, and is written whenever that is. Buckets of the type siblings are left out. */
    private static Bytes types(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(32);
        for (Bucket bucket : catalog.buckets()) {
            if (bucket.type() != BucketType.SIBLINGS) {
                out.varint(bucket.id());
                out.varint(bucket.type().ordinal());
                out.varint(bucket.type() == BucketType.COUNTER ? bucket.shareGroup() : bucket.firstVersion());
            }
        }
        return out.bytes();
    }

    private static BucketCatalog withTypes(BucketCatalog catalog, ByteReader in) {
        SortedMap<Integer, Bucket> byId = new TreeMap<>();
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        for (int id = 0; in.left() > 0; ) {
            id = idAfter(id, in);
            Bucket bucket = byId.get(id);
            BucketType type = constant(in, BucketType.values());
            if (bucket == null || type == BucketType.SIBLINGS) {
                throw in.malformed("the type of bucket " + id);
            }
            byId.put(
                    id,
                    type == BucketType.COUNTER
                            ? bucket.withType(type, 0).withShareGroup(number(in))
                            : bucket.withType(type, in.varint()));
        }
        return catalog.withBuckets(List.copyOf(byId.values()));
    }

    private static int idAfter(int former, ByteReader in) {
        return (int) in.between(former + 1L, Integer.MAX_VALUE, "id of a bucket");
    }

    private static int number(ByteReader in) {
        return in.intBetween(0, Integer.MAX_VALUE, "setting");
    }

    private static <E> E constant(ByteReader in, E[] all) {
        return all[in.intBetween(0, all.length - 1, "setting")];
    }

    private static Bytes links(List<ClusterLink> links) {
        ByteWriter out = new ByteWriter(256);
        for (ClusterLink link : links) {
            out.text(link.name());
            out.text(link.clusterId());
            out.varint(link.number());
            out.varint(link.addresses().size());
            link.addresses().forEach(out::text);
            out.sized(link.authority());
        }
        return out.bytes();
    }

    private static List<ClusterLink> links(ByteReader in) {
        List<ClusterLink> links = new ArrayList<>();
        while (in.left() > 0) {
            String name = in.text(MAX_TEXT, "name of a link");
            String clusterId = in.text(MAX_TEXT, "cluster id");
            int number = in.intBetween(0, Integer.MAX_VALUE, "cluster number");
            List<String> addresses = new ArrayList<>();
            for (int left = in.count(ClusterLink.MAX_ADDRESSES, "addresses"); left > 0; left--) {
                addresses.add(in.text(MAX_TEXT, "address"));
            }
            links.add(new ClusterLink(name, clusterId, number, addresses, in.sized("bytes of a CA")));
        }
        return links;
    }
}
