package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;

/**
 * A bucket of a workload, with majorities for R and W.
 *
 * @param longestLifeSeconds 0 if its values need not expire
 */
record MajorityBucket(String name, Bytes dictionary, int longestLifeSeconds) {
    MajorityBucket(String name) {
        this(name, Bytes.EMPTY, 0);
    }

    /** With the N and the write mode of the cluster's default bucket. */
    Bucket in(ClusterSpec cluster, int id) {
        return with(id, cluster.setup().n(), cluster.setup().writeMode());
    }

    Bucket with(int id, int n, Mode writeMode) {
        return with(id, n, writeMode, Bucket.Repair.ASYNC);
    }

    Bucket with(int id, int n, Mode writeMode, Bucket.Repair repair) {
        int majority = n / 2 + 1;
        return new Bucket(
                name,
                id,
                n,
                majority,
                majority,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                writeMode,
                repair,
                dictionary,
                0,
                longestLifeSeconds);
    }
}
