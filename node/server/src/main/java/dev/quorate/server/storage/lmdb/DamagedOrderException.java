package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.OrderChecksum;
import dev.quorate.core.storage.Storage.Entry;

/**
 * An entry of the table order in LMDB is damaged. Its key may have been that of any group, so the node ends, and its next start rebuilds the table from
 * the records (rules.md R9).
 */
final class DamagedOrderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DamagedOrderException(String finding) {
        super("an entry of the table order " + finding);
    }

    static Entry requireSound(Entry entry) {
        if (!OrderChecksum.isSound(entry)) {
            throw new DamagedOrderException("has a wrong checksum");
        }
        return entry;
    }
}
