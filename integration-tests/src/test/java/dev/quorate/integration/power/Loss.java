package dev.quorate.integration.power;

import java.util.List;
import java.util.Random;

/** What a cut does to the writes in a disk's cache: it divides them into pieces, and each reaches the disk with this chance. */
record Loss(int pieceBytes, int keptPercent, long seed) {
    private static final int WHOLE_WRITES = 1 << 20;

    static final Loss ALL = new Loss(WHOLE_WRITES, 0, 0);

    static Loss any(FileSystemType type, Random random) {
        return random.nextInt(4) == 0 ? ALL : partial(type, random);
    }

    static Loss partial(FileSystemType type, Random random) {
        List<Integer> pieces = List.of(type.sectorBytes, 4096, WHOLE_WRITES);
        return new Loss(pieces.get(random.nextInt(pieces.size())), random.nextInt(3) == 0 ? 90 : 50, random.nextLong());
    }

    @Override
    public String toString() {
        return keptPercent == 0
                ? "the cache is lost"
                : "%d%% of the cache is kept, in pieces of up to %d bytes".formatted(keptPercent, pieceBytes);
    }
}
