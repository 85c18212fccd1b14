package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Growth;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes how many owners an operation needs under the present ring, which may have more replicas than the one under which it was checked. A
 * level of null means that the client gave a number. Confined to the event loop.
 */
public record QuorumSizes(LocalReplica local, LocalDatacenter datacenter) {
    /** R among the owners that serve reads, unless the quorum is local. It never falls. */
    public int r(GetCommand command) {
        Consistency level = command.level();
        Bucket bucket = level == null || local.ownership().phaseEpoch() == 0
                ? null
                : local.keyspace().bucketOf(command.key());
        return level == null || bucket == null ? command.r() : Math.max(command.r(), level.of(bucket.n(), bucket.r()));
    }

    /** R and W of a local quorum, for so many owners in the datacenter: any two such quorums overlap (rules.md D3). */
    public static int localQuorumOf(int owners) {
        return Consistency.LOCAL_QUORUM.of(owners, 0);
    }

    /** W among all owners that get the write. */
    public int w(Key key, @Nullable Consistency level, boolean localQuorum, int asked, List<NodeId> owners) {
        if (localQuorum) {
            return localQuorumOf(datacenter.near(owners).size());
        }
        Bucket bucket =
                local.ownership().phaseEpoch() == 0 ? null : local.keyspace().bucketOf(key);
        if (bucket == null) {
            return asked;
        }
        Growth.Raise raise = local.ownership().raiseOf(key);
        return among(
                owners,
                level,
                false,
                asked,
                raise == null ? bucket.w() : raise.after().w());
    }

    /** While the replicas of the key are raised, the result is a joint quorum (rules.md H1). */
    public WriteQuorum forWrite(
            Key key, @Nullable Consistency level, boolean localQuorum, int asked, int pw, List<NodeId> owners) {
        int w = w(key, level, localQuorum, asked, owners);
        Growth.Raise raise = local.ownership().raiseOf(key);
        if (raise == null) {
            return new WriteQuorum(owners.size(), counted(localQuorum, owners), w, pw, level);
        }
        int old = raise.before().n();
        int ofOld = among(
                owners.subList(0, old),
                level,
                localQuorum,
                asked,
                raise.before().w());
        return new WriteQuorum(owners.size(), counted(localQuorum, owners), w, pw, level).jointly(old, ofOld);
    }

    /** The owners that must hold what a read shows, so that a read like it finds that in every phase. */
    public WriteQuorum forRepair(GetCommand read, List<NodeId> owners) {
        Growth.Raise raise = local.ownership().raiseOf(read.key());
        int r = among(
                owners,
                read.level(),
                read.localQuorum(),
                read.r(),
                raise == null ? r(read) : raise.after().r());
        WriteQuorum quorum = new WriteQuorum(owners.size(), counted(read.localQuorum(), owners), r, 0, read.level());
        if (raise == null) {
            return quorum;
        }
        int old = raise.before().n();
        return quorum.jointly(
                old,
                among(
                        owners.subList(0, old),
                        read.level(),
                        read.localQuorum(),
                        read.r(),
                        raise.before().r()));
    }

    private int among(
            List<NodeId> owners, @Nullable Consistency level, boolean localQuorum, int asked, int bucketDefault) {
        if (localQuorum) {
            // A datacenter without old owners has served no local read that the write would have to meet.
            int near = datacenter.near(owners).size();
            return near == 0 ? 0 : localQuorumOf(near);
        }
        return level == null ? Math.min(asked, owners.size()) : level.of(owners.size(), bucketDefault);
    }

    private int counted(boolean localQuorum, List<NodeId> owners) {
        return localQuorum ? datacenter.positions(owners) : WriteQuorum.ANYWHERE;
    }
}
