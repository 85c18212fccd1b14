package dev.quorate.core.coordination.write;

import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import org.jspecify.annotations.Nullable;

/**
 * Why a {@link WriteAttempt} is made, and what it takes over from an earlier one of the same write.
 *
 * @param dot of the earlier attempt; null if this node knows none
 * @param superseded what the write replaces beyond what its command says
 * @param asOf the version of the ring under which the first copy was made; counts only for a rewrite
 */
record WriteStart(StartKind kind, @Nullable Dot dot, CausalContext superseded, Overwrite overwrite, long asOf) {
    private static final WriteStart FIRST = of(StartKind.FIRST);
    private static final WriteStart RETRY = of(StartKind.RETRY);

    enum StartKind {
        FIRST,
        /** The client repeats a write that this node does not know. */
        RETRY,
        /** It repeats one that has missed its quorum here, and the write is built anew on top of that. */
        REBUILD,
        /** The same, but the present record is replicated again with the same dot, if it still has that. */
        REPLICATE_AGAIN,
        /** The second copy of a plain write, which is not judged. A failure that says that nothing was written refers to this copy alone. */
        REWRITE,
        /** The second copy of an add, which takes along the marks that a read of the owners finds. Its failures refer to this copy alone too. */
        ADD_AGAIN
    }

    private static WriteStart of(StartKind kind) {
        return new WriteStart(kind, null, CausalContext.EMPTY, Overwrite.UNKNOWN, 0);
    }

    /** @param attempt the number that the client has given it */
    static WriteStart ofUnknown(int attempt) {
        return attempt > 1 ? RETRY : FIRST;
    }

    static WriteStart rebuild(RequestLedger.KnownWrite earlier) {
        return new WriteStart(StartKind.REBUILD, earlier.dot(), earlier.effective(), Overwrite.UNKNOWN, 0);
    }

    static WriteStart replicateAgain(RequestLedger.KnownWrite earlier) {
        return new WriteStart(StartKind.REPLICATE_AGAIN, earlier.dot(), earlier.effective(), earlier.overwrite(), 0);
    }

    /** @param read what the copy supersedes beside this node's record */
    static WriteStart rewrite(CausalContext read, long firstAsOf) {
        return new WriteStart(StartKind.REWRITE, null, read, Overwrite.REWRITTEN, firstAsOf);
    }

    static WriteStart addAgain() {
        return of(StartKind.ADD_AGAIN);
    }

    boolean isSecondCopy() {
        return kind == StartKind.REWRITE || kind == StartKind.ADD_AGAIN;
    }

    /** Whether a new dot is minted although an earlier attempt may have been applied. */
    boolean mayDuplicate() {
        return kind == StartKind.RETRY || kind == StartKind.REBUILD;
    }
}
