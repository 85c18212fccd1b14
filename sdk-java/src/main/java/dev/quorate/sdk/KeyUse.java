package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** What one run of a function has read of a key, and what it will write there. It becomes at most one action. Guarded by its {@link TransactionScope}. */
final class KeyUse {
    private final Item<?> item;
    private @Nullable CompletableFuture<Versioned<?>> read;
    private Action change = Action.getDefaultInstance();
    private boolean keepsExpiryIfRead;
    private @Nullable Lease lease;

    KeyUse(Item<?> item) {
        this.item = item;
    }

    /** For a get. If the value is not known and no read is under way, this returns true, and the caller has to complete the future. */
    boolean beginsRead(CompletableFuture<Versioned<?>> answer) {
        refuseIfLease("a get");
        refuseIf(
                change.hasIncrement(),
                "a get cannot follow an increment, whose result only the commit knows",
                "get the key first");
        boolean begins = !changes() && (read == null || read.isCompletedExceptionally());
        if (begins) {
            read = answer;
        }
        return begins;
    }

    /** Follows {@link #beginsRead}. */
    CompletableFuture<Optional<ByteString>> value() {
        if (changes() || read == null) {
            return CompletableFuture.completedFuture(change.hasPut() ? Optional.of(change.getPut()) : Optional.empty());
        }
        return read.thenApply(seen -> seen.stored().stream()
                .filter(Sibling::hasValue)
                .map(Sibling::getValue)
                .findFirst());
    }

    /** What a put builds on: the value that the key has for the function, if that has read the key. */
    List<ByteString> basis() {
        Versioned<?> seen = seen();
        if (seen == null || change.hasDelete()) {
            return List.of();
        }
        return change.hasPut() ? List.of(change.getPut()) : seen.basis();
    }

    void replace(Action putOrDelete, boolean keepsExpiry) {
        checkChange(putOrDelete);
        change = putOrDelete;
        keepsExpiryIfRead = keepsExpiry;
    }

    void increment(Action later) {
        checkChange(later);
        refuseIf(
                change.hasPut() || change.hasDelete(),
                "an increment cannot follow a put or a delete",
                "put the final number");
        // The first increment would have created the key, so its TTL counts.
        Action.Builder sum = later.toBuilder();
        switch (change.getExpiryCase()) {
            case EXPIRE_AFTER -> sum.setExpireAfter(change.getExpireAfter());
            case EXPIRE_TIME -> sum.setExpireTime(change.getExpireTime());
            case KEPT_EXPIRY -> sum.setKeptExpiry(change.getKeptExpiry());
            case EXPIRY_NOT_SET -> {}
        }
        if (change.hasAtLeast() && (!later.hasAtLeast() || change.getAtLeast() > later.getAtLeast())) {
            sum.setAtLeast(change.getAtLeast());
        }
        if (change.hasAtMost() && (!later.hasAtMost() || change.getAtMost() < later.getAtMost())) {
            sum.setAtMost(change.getAtMost());
        }
        try {
            change = sum.setIncrement(Math.addExact(change.getIncrement(), later.getIncrement()))
                    .build();
        } catch (ArithmeticException overflow) {
            throw refusal(
                    "the increments " + change.getIncrement() + " and " + later.getIncrement()
                            + " add up to more than 64 bits hold",
                    "use smaller amounts");
        }
    }

    void hold(Lease held) {
        refuseIf(
                read != null || changes() || (lease != null && !lease.equals(held)),
                "whileHeld cannot follow another use of the lease's key",
                "leave that key to the lease");
        lease = held;
    }

    private void checkChange(Action next) {
        refuseIfLease("a change");
        refuseIf(
                next.getConditionCase() != Action.ConditionCase.CONDITION_NOT_SET,
                "a change in a function takes no condition",
                "get the key, and decide in the function");
    }

    private void refuseIfLease(String use) {
        refuseIf(lease != null, use + " cannot follow whileHeld", "leave that key to the lease");
    }

    private void refuseIf(boolean invalid, String problem, String nextStep) {
        if (invalid) {
            throw refusal(problem, nextStep);
        }
    }

    private QuorateException refusal(String problem, String nextStep) {
        return QuorateException.local(
                QuorateException.Reason.REQUEST_INVALID,
                TransactionErrors.describe(item.bucket(), item.key.toStringUtf8()) + ": " + problem
                        + "; nothing was written; " + nextStep,
                null);
    }

    private boolean changes() {
        return change.getChangeCase() != Action.ChangeCase.CHANGE_NOT_SET;
    }

    boolean isBeingRead() {
        return read != null && !read.isDone();
    }

    /** A change of the key would otherwise be committed without the version that the function has asked for. */
    void throwIfReadFailed() {
        if (read != null && read.isCompletedExceptionally()) {
            Throwable failure = CallFuture.failureOf(read);
            throw failure instanceof RuntimeException known ? known : new CompletionException(failure);
        }
    }

    /** Null also while the read is under way, and after its failure. */
    private @Nullable Versioned<?> seen() {
        return read != null && read.isDone() && !read.isCompletedExceptionally() ? read.join() : null;
    }

    boolean wasRead() {
        return seen() != null;
    }

    boolean needsCommit(boolean withChange) {
        return lease != null || (withChange && changes());
    }

    void addTo(Transaction transaction, boolean withChange, boolean nodesKeepTtl) {
        Versioned<?> seen = seen();
        Action.Builder action = withChange ? change.toBuilder() : Action.newBuilder();
        if (lease != null) {
            transaction.whileHeld(lease);
        } else if (seen != null) {
            if (action.hasPut() && (keepsExpiryIfRead || action.getKeepTtl())) {
                keepExpiry(seen, action, nodesKeepTtl);
            }
            transaction.add(item, action.setIfVersion(seen.version()));
        } else if (withChange && changes()) {
            transaction.add(item, action);
        }
    }

    /** A touch moves an expiry and leaves the version, so the nodes know better than the read. */
    private static void keepExpiry(Versioned<?> seen, Action.Builder put, boolean nodesKeepTtl) {
        put.setKeepTtl(nodesKeepTtl);
        if (!nodesKeepTtl) {
            KeptExpiries.of(seen.stored()).ifPresent(put::setKeptExpiry);
        }
    }
}
