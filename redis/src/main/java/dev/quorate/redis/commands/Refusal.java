package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Reply;

/**
 * An error that Redis would not give. It is the reply of a whole command, transaction or script, which then changes nothing unless the outcome is unknown.
 * Some libraries swallow errors, so the gateway also counts and logs refusals.
 */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Each kind is a label of the metric. */
    public enum Kind {
        UNSUPPORTED("ERR", "the gateway does not serve the command"),
        SEVERAL_KEYS("CROSSSLOT", "several keys were used at once"),
        LIMIT("ERR", "a limit of the gateway was exceeded"),
        TOO_LARGE("ERR", "a key or value is too large for the cluster"),
        UNAVAILABLE("TRYAGAIN", "the cluster could not serve them"),
        BUSY("TRYAGAIN", "the gateway is overloaded or stopping"),
        OUTCOME_UNKNOWN("ERR outcome unknown:", "their outcome is unknown"),
        DISK_FULL("OOM", "a node's disk is full"),
        DENIED("NOPERM", "the cluster denies the gateway's user"),
        NO_PASSWORD("NOAUTH", "the client gave no password"),
        WRONG_PASSWORD("WRONGPASS", "the client gave a wrong password"),
        MALFORMED("ERR Protocol error:", "the client broke the protocol"),
        FAILED("ERR", "of an error that a retry will not mend");

        private final String code;
        private final String meaning;

        Kind(String code, String meaning) {
            this.code = code;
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
     * @param text the reply, without its code
     */
    public Refusal(Kind kind, String subject, String text) {
        super(text, null, false, false);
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

    public Reply reply() {
        return new Reply.Failure(kind.code + " " + getMessage());
    }
}
