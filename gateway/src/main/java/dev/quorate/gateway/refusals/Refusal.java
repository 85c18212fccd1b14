package dev.quorate.gateway.refusals;

import dev.quorate.sdk.QuorateException;
import org.jspecify.annotations.Nullable;

/**
 * An error that the imitated server would not give. It is the answer to a whole request, which then changes nothing unless the outcome is unknown. Some
 * libraries swallow errors, so a gateway also counts and logs refusals.
 */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Each kind is a label of the metric. */
    public enum Kind {
        UNSUPPORTED("the gateway does not serve the command"),
        SEVERAL_KEYS("they use keys that they do not name"),
        /** Steps on fewer keys may succeed. */
        NO_TRANSACTION("their keys do not fit into one transaction"),
        LIMIT("a limit of the gateway was exceeded"),
        TOO_LARGE("a key or value is too large for the cluster"),
        /** Temporary, as are the next two. */
        UNAVAILABLE("the cluster could not serve them"),
        CONFLICT("other writers of their keys kept coming first"),
        BUSY("the gateway is overloaded or stopping"),
        /** The only kind after which a write may have been applied, or may still be. */
        OUTCOME_UNKNOWN("their outcome is unknown"),
        DISK_FULL("a node's disk is full"),
        DENIED("the cluster denies the gateway's user"),
        /** A node may not have heard of a new bucket yet. */
        NO_BUCKET("a node does not know their bucket"),
        NO_PASSWORD("the client gave no password or signature"),
        WRONG_PASSWORD("the client gave a wrong password or signature"),
        MALFORMED("the client broke the protocol"),
        FAILED("of an error that a retry will not mend");

        private final String meaning;

        Kind(String meaning) {
            this.meaning = meaning;
        }

        /** Completes "requests failed because". */
        public String meaning() {
            return meaning;
        }
    }

    private final Kind kind;
    private final String subject;

    /**
     * @param subject a few words for the log, such as the name of a command or limit; never a key or a value
     * @param text for the client, without the protocol's code
     */
    public Refusal(Kind kind, String subject, String text) {
        this(kind, subject, text, null);
    }

    Refusal(Kind kind, String subject, String text, @Nullable QuorateException cause) {
        super(text, cause, false, false);
        this.kind = kind;
        this.subject = subject;
    }

    /** @param text says what is too large, with both numbers */
    public static Refusal limit(String subject, String text) {
        return new Refusal(Kind.LIMIT, subject, text + "; nothing was written");
    }

    public Kind kind() {
        return kind;
    }

    public String subject() {
        return subject;
    }

    /** Whether the SDK has reported it, in its own words. */
    public boolean isFromCluster() {
        return getCause() != null;
    }
}
