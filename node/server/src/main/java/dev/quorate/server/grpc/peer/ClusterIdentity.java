package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.Comeback;
import dev.quorate.server.grpc.ConnectionEnd;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The identity of this node, and the settings that it must have in common with its peers. Nodes with another hash seed, key or buckets would store data
 * where the others do not look for it, so they are refused at the first message. Rings may differ, since nodes adopt a new one at different times, but not
 * under the same version. Confined to the event loop.
 *
 * @param digest of the settings that must be equal
 * @param proof of the nodes' addresses
 * @param hasher names keys in the log, which never holds one
 */
public record ClusterIdentity(
        String clusterId,
        NodeId self,
        LongSupplier boot,
        OwnDisk disk,
        CurrentRing ring,
        long digest,
        PeerProof proof,
        KeyHasher hasher) {
    /** Raised by changes of the peer protocol that older nodes would misread. */
    public static final int PROTOCOL_VERSION = 3;

    /**
     * @param format of the data directory at the start
     * @param mayHoldRecords false only while a process with an empty disk waits for the ring
     */
    record OwnDisk(int format, BooleanSupplier mayHoldRecords) {}

    /** @param location of this node; empty while it is not known */
    public static ClusterIdentity of(
            ClusterSettings cluster,
            int format,
            LongSupplier boot,
            BooleanSupplier mayHoldRecords,
            CurrentRing ring,
            Supplier<Optional<PeerProof.Location>> location) {
        MessageDigest sha256 = sha256();
        sha256.update(ByteBuffer.allocate(4).putInt(cluster.clusterNumber()).flip());
        sha256.update(cluster.hashSeed().unsafeArray());
        sha256.update(cluster.clusterKey().unsafeArray());
        for (Bucket bucket : cluster.buckets()) {
            byte[] name = bucket.name().getBytes(StandardCharsets.UTF_8);
            ByteBuffer settings = ByteBuffer.allocate(24).putInt(name.length).putInt(bucket.id());
            settings.putInt(bucket.n()).putInt(bucket.r() << 16 | bucket.w());
            settings.putInt(bucket.blindWrites().name().hashCode());
            settings.putInt(bucket.dictionary().length());
            sha256.update(settings.flip());
            sha256.update(name);
            sha256.update(bucket.dictionary().unsafeArray());
        }
        long digest = ByteBuffer.wrap(sha256.digest()).getLong();
        PeerProof proof = new PeerProof(cluster.clusterKey(), location);
        return new ClusterIdentity(
                cluster.clusterId(),
                cluster.node(),
                boot,
                new OwnDisk(format, mayHoldRecords),
                ring,
                digest,
                proof,
                new KeyHasher(cluster.hashSeed()));
    }

    /** The hash by which the log names a key, and a scan finds it. */
    KeyHash hashOf(Key key) {
        return hasher.hash(key, ring.state().buckets().separators().getOrDefault(key.bucketId(), Bytes.EMPTY));
    }

    /** Releases without levels send none. */
    public static int levelOf(int sent) {
        return Math.max(1, sent);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
    }

    /** The version of the present ring, as messages have it. */
    public long epoch() {
        return ring.state().version().packed();
    }

    /** The answer to an accepted greeting. */
    PeerGreeting answerTo(PeerGreeting greeting) {
        return proof.proven(greetingTo(new NodeId(greeting.getNode())), greeting.getChallenge());
    }

    PeerGreeting greetingTo(NodeId peer) {
        RingState state = ring.state();
        return proof.located(PeerGreeting.newBuilder()
                .setClusterId(clusterId)
                .setNode(self.number())
                .setBoot(boot.getAsLong())
                .setSettingsDigest(digest)
                .setProtocolVersion(PROTOCOL_VERSION)
                .setLevel(Feature.LATEST_LEVEL)
                .setExpectedNode(peer.number())
                .setRingVersion(state.version().packed())
                .setRingDigest(state.table().digest())
                .setHoldsRecords(disk.mayHoldRecords.getAsBoolean())
                .build());
    }

    public PipelineResponse.Greeting pipelineGreeting() {
        return PipelineResponse.Greeting.newBuilder()
                .setNode(self.toString())
                .setBoot(boot.getAsLong())
                .setClusterId(clusterId)
                .setEpoch(epoch())
                .build();
    }

    /** Why a greeting is refused, for the operators of both nodes; empty if it is accepted. */
    Optional<ConnectionEnd> objectionTo(PeerGreeting greeting) {
        if (!greeting.getClusterId().equals(clusterId)) {
            return mismatch("node " + self + " belongs to cluster " + clusterId + ", the other node to "
                    + quoted(greeting.getClusterId()) + ": check members and cluster.id");
        }
        if (greeting.getProtocolVersion() != PROTOCOL_VERSION) {
            return mismatch(
                    "node " + self + " uses version " + PROTOCOL_VERSION + " of the peer protocol, the other node "
                            + Integer.toUnsignedString(greeting.getProtocolVersion())
                            + ": run the same release on both");
        }
        if (greeting.getExpectedNode() != self.number()) {
            return mismatch("this is node " + self + ", and the other node expects n"
                    + Integer.toUnsignedString(greeting.getExpectedNode())
                    + " at this address: check the peer addresses in members");
        }
        if (greeting.getSettingsDigest() != digest) {
            return mismatch("node " + self + " and n" + Integer.toUnsignedString(greeting.getNode())
                    + " differ in cluster.number, hashSeed, clusterKey or buckets: configure the same in both");
        }
        return objectionToRing(greeting);
    }

    private Optional<ConnectionEnd> objectionToRing(PeerGreeting greeting) {
        RingState state = ring.state();
        long own = state.version().packed();
        long theirs = greeting.getRingVersion();
        String other = "n" + Integer.toUnsignedString(greeting.getNode());
        if (greeting.getNode() <= 0 || greeting.getNode() == self.number()) {
            return mismatch(other + " is no other member of this cluster as node " + self + " knows it: check members");
        }
        NodeId node = new NodeId(greeting.getNode());
        NodeStatus status = state.statusOf(node);
        if (status != null && !status.isActive()) {
            return Optional.of(new ConnectionEnd(
                    ConnectionEnd.Reason.NODE_REMOVED,
                    other + (status == NodeStatus.LEFT ? " has left" : " was removed from")
                            + " this cluster (ring " + state.version() + " of node " + self
                            + "): stop it; to use it again, start it with 'join' and an empty storage.dir",
                    status,
                    Comeback.afterRemoval(state, node)));
        }
        // Under a later ring it may be the successor, of which this node has not heard yet.
        if (Long.compareUnsigned(theirs, own) <= 0
                && state.hasReplaced(node, greeting.getWhereabouts().getUuid())
                && greeting.hasWhereabouts()) {
            return Optional.of(
                    state.isVacant(node)
                            ? ConnectionEnd.ofDisk(vacant(other), Comeback.DATA_EXPENDABLE)
                            : ConnectionEnd.ofDisk(replacedDisk(other), Comeback.NONE));
        }
        Optional<ConnectionEnd> ofRelease = objectionToRelease(greeting, other);
        if (ofRelease.isPresent()) {
            return ofRelease;
        }
        if (greeting.getHoldsRecords() && Long.compareUnsigned(theirs, state.floor()) < 0) {
            return Optional.of(ConnectionEnd.ofDisk(
                    oldCopy(other, RingVersion.ofPacked(state.floor())),
                    state.scaling().replaces() ? Comeback.DATA_EXPENDABLE : Comeback.NONE));
        }
        // A node with a later ring may be a member there; an earlier ring proves nothing.
        if (status == null && Long.compareUnsigned(theirs, own) <= 0) {
            return mismatch(other + " is no other member of this cluster as node " + self + " knows it: check members");
        }
        if (theirs == own && greeting.getRingDigest() != state.table().digest()) {
            return mismatch(
                    "node " + self + " and " + other + " differ in members, replicas or slots, though both have ring "
                            + state.version() + ": configure the same in both");
        }
        return Optional.empty();
    }

    private Optional<ConnectionEnd> objectionToRelease(PeerGreeting greeting, String other) {
        RingState state = ring.state();
        int supported = levelOf(greeting.getLevel());
        int format = disk.format;
        String release = other + " runs a release that supports only level " + supported;
        // The migration has raised this node's rings, and the other node has the same versions at a lower level
        // (rules.md U5).
        if (supported < format && state.level() < format) {
            return mismatch(release + ", and the data directory of node " + self + " was migrated to format " + format
                    + ": stop " + other + ", install the release of " + self
                    + " there, and start it with storage.migrateTo: " + format);
        }
        // Each release gives such a ring its own oldest level. A later ring is one that this node adopts or refuses as
        // a whole.
        boolean hasLaterRing = Long.compareUnsigned(greeting.getRingVersion(), epoch()) > 0;
        if (state.awaitsFirstUpgrade()
                && supported != Feature.LATEST_LEVEL
                && (!hasLaterRing || supported < state.level())) {
            return mismatch("node " + self + " has only the ring of its bootstrap file, and its release supports level "
                    + Feature.LATEST_LEVEL + ", that of " + other + " level " + supported
                    + ": run the same release on both");
        }
        return supported < state.level()
                ? mismatch(release + ", and this cluster was upgraded to level " + state.level()
                        + ": install the release of the other nodes there, with storage.migrateTo if it asks for that")
                : Optional.empty();
    }

    /** Why a node with an empty disk cannot become part of a cluster of that level, and the next step (rules.md U7). */
    public static String levelTooLow(int level) {
        return "the cluster has level " + level + ", and this release runs from level " + Feature.OLDEST_LEVEL
                + " on: install the release of the other nodes on this one, and start it with an empty storage.dir";
    }

    /** Why a node must not serve whose disk the cluster has given up, and the next step if it cannot ask for admission itself (rules.md Y6). */
    private static String vacant(String node) {
        return node + " is vacant: the cluster has given up this data directory. Unless the node joins again by itself,"
                + " start it with 'join' and an empty storage.dir; at the same peer address it keeps its id";
    }

    /** Why a node must not serve whose place another data directory has taken, and the next step (rules.md F5). */
    public static String replacedDisk(String node) {
        return "another data directory has taken the place of " + node
                + ", so this one is out of date. If that one runs, stop this node; else start it with an empty storage.dir, and the other owners fill it";
    }

    /** Why a node whose disk is below the floor must not serve, and the next step (rules.md G10). */
    public static String oldCopy(String node, RingVersion floor) {
        return "the data directory of " + node + " is a copy from before ring " + floor
                + ": what was deleted since would return."
                + " Start it with an empty storage.dir, and the other owners fill it; if it then joins under a new id, run 'kvctl cluster replace "
                + node + " --by NEW'";
    }

    private static Optional<ConnectionEnd> mismatch(String words) {
        return Optional.of(ConnectionEnd.mismatch(words));
    }

    private static String quoted(String text) {
        return "'" + (text.length() > 40 ? text.substring(0, 40) + "..." : text) + "'";
    }
}
