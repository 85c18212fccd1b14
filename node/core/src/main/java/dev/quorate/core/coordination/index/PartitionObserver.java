package dev.quorate.core.coordination.index;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;

/** Learns which partitions of indexes clients use, so that operators can find the busy ones. Called on the shard's event loop. */
public interface PartitionObserver {
    PartitionObserver NONE = (place, listedKey, isQuery) -> {};

    /**
     * For each page that this shard has coordinated, and for each entry of a client's write that it has received first.
     *
     * @param place the entry, or the beginning that all entries of the partition have
     * @param listedKey an indexed key that the partition lists; empty if none is at hand
     */
    void used(Key place, Bytes listedKey, boolean isQuery);
}
