package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.RetryPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Why a call has no answer. The message is complete on its own: what was missing, which nodes were tried at which addresses, and what each
 * said.
 */
public sealed class QuorateException extends RuntimeException
        permits LeaseHeldException, LeaseLostException, MapConflictException {
    private static final long serialVersionUID = 1L;

    /**
     * The reasons of the API, and those that arise in the client. <i>Written</i>: whether a call that ends so may have changed anything;
     * {@link #outcomeUnknown()} tells it for the call at hand, earlier attempts included. <i>Retry</i>: whether the same call may succeed
     * later, as {@link #retryable()} tells.
     */
    public enum Reason {
        /** Fewer than R or W replicas answered in time, or the owners cannot tell whether an earlier attempt was stored. A write is not rolled back. Written: maybe. Retry: yes. */
        QUORUM_NOT_MET,
        /** Fewer replicas are reachable than R or W requires, or a removal or a condition could not read enough owners. Written: no. Retry: yes. */
        NOT_ENOUGH_REPLICAS_ALIVE,
        /** The node is shutting down or has left the cluster. Written: no. Retry: yes. */
        NODE_DRAINING,
        /** The node is not ready yet. Written: no. Retry: yes. */
        NODE_STARTING,
        /**
         * A node has no time or memory for the call, or this client has too many calls in flight ({@code details()} has {@code
         * where=client}), or other writers overtook each run of a transaction's function. Written: no. Retry: yes.
         */
        OVERLOADED,
        /** No bucket has this name. Written: no. Retry: no. */
        BUCKET_NOT_FOUND,
        /** The key is empty. Written: no. Retry: no. */
        KEY_EMPTY,
        /** The key is longer than the limit. Written: no. Retry: no. */
        KEY_TOO_LARGE,
        /** Key and value together are larger than the record limit. Written: no. Retry: no. */
        VALUE_TOO_LARGE,
        /** The key would hold too many concurrent values: read, merge and write with the context, as {@code update} does. Or a set or counter is full. Written: no. Retry: no. */
        TOO_MANY_SIBLINGS,
        /** The context is damaged, or belongs to another key, bucket or cluster. Written: no. Retry: no. */
        CONTEXT_INVALID,
        /** {@code ifAbsent} or {@code ifCurrent} was set, and the key has a value that the writer has not read. Or a condition of a transaction did not hold. Written: no. Retry: no. */
        PRECONDITION_FAILED,
        /** R, W, PR or PW cannot be met by this bucket, or contradict each other. Written: no. Retry: no. */
        QUORUM_INVALID,
        /** A required field is missing or malformed. Written: no. Retry: no. */
        REQUEST_INVALID,
        /** The coordinator's disk is nearly full. Reads work, and usually deletes. Written: no. Retry: no. */
        STORAGE_FULL,
        /** The node belongs to another cluster than this client. Written: no. Retry: no. */
        CLUSTER_MISMATCH,
        /** Every replica that answered holds a damaged record. Written: no. Retry: yes. */
        RECORD_CORRUPT,
        /** The bucket refuses writes without a context. Written: no. Retry: no. */
        CONTEXT_REQUIRED,
        /** The feature needs {@code kvctl cluster upgrade}, the node does not offer this operation, or the address is not that of a client port. Written: no. Retry: no. */
        NOT_BUILT,
        /** The cluster has no node with this id. Written: no. Retry: no. */
        NODE_NOT_FOUND,
        /** The node does not know the token or the certificate's user, or the client has neither. Written: no. Retry: no. */
        TOKEN_UNKNOWN,
        /** The user lacks the right for this operation, bucket or key. Written: no. Retry: no. */
        RIGHT_MISSING,
        /** The deadline passed before the answer. Written: maybe. Retry: yes. */
        DEADLINE,
        /** A defect of the node; its log has the details. Written: maybe. Retry: no. */
        INTERNAL,
        /** No node could be reached. Written: no. Retry: yes. */
        CONNECT_FAILED,
        /** The connection broke after the request was sent. Written: maybe. Retry: yes. */
        CONNECTION_LOST,
        /** The key holds several values and the bucket has no resolver; see {@code Versioned.siblings()} and {@link MapConflictException}. Written: no. Retry: no. */
        CONFLICT,
        /** The codec or the resolver of the bucket threw an exception, or a change would lose a part of the stored JSON. Written: no. Retry: no. */
        CODEC_FAILED,
        /** The waiting thread was interrupted. Written: maybe. Retry: no. */
        INTERRUPTED,
        /** The client was closed. Written: maybe. Retry: no. */
        CLIENT_CLOSED,
        /** A reason that this version of the client does not know; the message has the node's words. Written: maybe. Retry: no. */
        UNKNOWN,
        /** The type of the bucket cannot serve this call or option; the message names a type that can. Written: no. Retry: no. */
        WRONG_BUCKET_TYPE,
        /** In a linearizable or counter bucket, the node cannot tell whether the write was applied. Written: maybe. Retry: no. */
        OUTCOME_UNKNOWN,
        /** The feed no longer has all changes after this cursor. Rebuild your copy with a new watch of the existing keys. Written: no. Retry: no. */
        CURSOR_EXPIRED,
        /** The bucket has no change feed; {@code kvctl bucket set NAME --changes 3d} turns it on. Written: no. Retry: no. */
        CHANGES_OFF,
        /** The bucket has no index of this name; {@code kvctl index ls} lists them. Written: no. Retry: no. */
        INDEX_NOT_FOUND,
        /** The index is being built, and answers queries once that has ended. Written: no. Retry: no. */
        INDEX_NOT_READY
    }

    /**
     * One try at one node.
     *
     * @param node its id, empty if it has not named itself
     * @param possiblyApplied whether a write may have taken effect through this attempt
     */
    public record Attempt(String node, String address, String cause, boolean possiblyApplied) {
        public Attempt {
            requireNonNull(node, "node");
            requireNonNull(address, "address");
            requireNonNull(cause, "cause");
        }

        private String at() {
            return node.isEmpty() ? address : node + " " + address;
        }

        @Override
        public String toString() {
            return at() + ": " + cause;
        }
    }

    private final Reason reason;
    private final boolean retryable;
    private final boolean outcomeUnknown;

    @SuppressWarnings("serial") // List.copyOf is serializable, as are strings and the map
    private final List<Attempt> attempts;

    @SuppressWarnings("serial")
    private final Map<String, String> details;

    private final TransactionFacts transaction;

    QuorateException(
            Reason reason,
            String summary,
            boolean retryable,
            boolean outcomeUnknown,
            List<Attempt> attempts,
            Map<String, String> details,
            @Nullable Throwable cause) {
        super(message(summary, outcomeUnknown, attempts), cause);
        this.reason = reason;
        this.retryable = retryable;
        this.outcomeUnknown = outcomeUnknown;
        this.attempts = List.copyOf(attempts);
        this.details = Map.copyOf(details);
        this.transaction = TransactionFacts.NONE;
    }

    /** The same failure, told more fully. */
    QuorateException(
            QuorateException original,
            @Nullable String message,
            Map<String, String> details,
            TransactionFacts transaction) {
        super(message, original.getCause());
        this.reason = original.reason;
        this.retryable = original.retryable;
        this.outcomeUnknown = original.outcomeUnknown;
        this.attempts = original.attempts;
        this.details = Map.copyOf(details);
        this.transaction = transaction;
    }

    /** An error for a program's tests. It is retryable if its reason is. */
    public static QuorateException of(Reason reason, String message, boolean outcomeUnknown) {
        requireNonNull(reason, "reason");
        requireNonNull(message, "message");
        return new QuorateException(
                reason, message, RetryPolicy.mayPass(reason.name()), outcomeUnknown, List.of(), Map.of(), null);
    }

    /** For another call with the same outcome, whose thread gives it a stack trace of its own. */
    QuorateException copy() {
        return new QuorateException(this, getMessage(), details, transaction);
    }

    static QuorateException local(Reason reason, String summary, @Nullable Throwable cause) {
        return new QuorateException(reason, summary, false, false, List.of(), Map.of(), cause);
    }

    static QuorateException codecFailed(String step, Exception failure) {
        if (failure instanceof QuorateException known) {
            return known;
        }
        // The key stays out of the message, since it may be a secret such as a session id.
        String advice = step.equals("decode")
                ? "; check that the bucket's codec fits the value under the key of the call, or under the entry's key()"
                : "";
        return local(Reason.CODEC_FAILED, "cannot " + step + " the value: " + failure + advice, failure);
    }

    private static String message(String summary, boolean outcomeUnknown, List<Attempt> attempts) {
        StringBuilder text = new StringBuilder(summary);
        String separator = " (";
        for (Attempt attempt : attempts) {
            text.append(separator).append(attempt.cause().equals(summary) ? attempt.at() : attempt);
            separator = "; ";
        }
        if (!attempts.isEmpty()) {
            text.append(')');
        }
        if (outcomeUnknown) {
            text.append("; the write may have been applied");
        }
        return text.toString();
    }

    public Reason reason() {
        return reason;
    }

    /** Whether the same call may succeed later. With {@link #outcomeUnknown()} a repeated write may leave two siblings of one value, or count twice. */
    public boolean retryable() {
        return retryable;
    }

    /** Whether a write may have taken effect, now or later, although this call failed. False means that nothing was written. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /** Every try at a node, in order, the last at the end. */
    public List<Attempt> attempts() {
        return attempts;
    }

    /** Numbers and names from the node, such as {@code required}, {@code alive}, {@code written} or {@code replicas}. */
    public Map<String, String> details() {
        return details;
    }

    /** Each action of a transaction whose condition did not hold, by index. It is empty for other failures. At cluster level 11, it has only one of them. */
    public List<FailedAction> failed() {
        return transaction.failed();
    }

    /** The key of the action that has made a transaction or an atomic read fail, decoded as UTF-8. It is empty if no action is the cause, and for other calls except with a {@link MapConflictException}. */
    public Optional<String> key() {
        return Optional.ofNullable(transaction.key());
    }

    /**
     * The id of a commit that has failed, also if the client has drawn it. After an unknown outcome, commit the same actions with {@link
     * Transaction#requestId} within five minutes: they then take effect once. It is empty for other calls.
     */
    public Optional<String> requestId() {
        return Optional.ofNullable(transaction.requestId());
    }

    static Reason reasonOf(Failure failure) {
        for (Reason known : Reason.values()) {
            if (known.name().equals(failure.publishedReason())) {
                return known;
            }
        }
        return Reason.UNKNOWN;
    }
}
