package dev.quorate.core.peer;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.Index;

/**
 * How far the build of an index is, as its builder knows it. The ring learns that only once a minute.
 *
 * @param indexId of the internal bucket
 * @param percent of the hashes, 0 to 100
 * @param obstacle why the build stands still, in words for the operator; empty if it does not
 */
public record BuildProgress(int indexId, int percent, long skippedKeys, String obstacle) {
    public static BuildProgress of(Index index, String obstacle) {
        KeyHash from = index.buildsFrom();
        int percent = from == null ? 100 : (int) (100 * (from.high() >>> Integer.SIZE) >>> Integer.SIZE);
        return new BuildProgress(index.id(), percent, index.skippedKeys(), obstacle);
    }
}
