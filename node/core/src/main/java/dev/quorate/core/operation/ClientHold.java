package dev.quorate.core.operation;

import java.util.List;

/**
 * A request of a backup to keep the change feeds of exactly these buckets on (changes.md X17).
 *
 * @param backup names it; not 0
 */
public record ClientHold(long backup, List<String> buckets) {
    /** @param ring the packed version of a ring that has the holds */
    public record HoldAnswer(long ring) {}
}
