package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.Comparator;
import java.util.List;

/**
 * A program or person that calls the cluster, and what it may do. Rights only add to each other: none forbids what another allows.
 *
 * @param admin may do everything, also on the administration port
 * @param rights by bucket and prefix, each pair once
 * @param tokens by number
 */
public record User(String name, boolean admin, List<Right> rights, List<TokenHash> tokens) {
    /** The user of requests without credentials. Where it does not exist, they are refused. */
    public static final String ANONYMOUS = "anonymous";

    public static final int MAX_TOKENS = 4;

    /** Each operation of the user goes through them. */
    public static final int MAX_RIGHTS = 64;

    public User {
        Check.argument(isName(name), "a user's name must be 1 to 64 of A-Z a-z 0-9 . _ @ -, and not begin with qt_");
        checkNumberOfRights(rights.size());
        Check.argument(
                tokens.size() <= MAX_TOKENS,
                "a user has at most %d tokens; revoke one first: kvctl user token %s --revoke NUMBER",
                MAX_TOKENS,
                name);
        Check.argument(
                tokens.isEmpty() || !name.equals(ANONYMOUS),
                "%s is the user of requests without credentials, and has no tokens",
                ANONYMOUS);
        rights = rights.stream().sorted(Right.BY_KEYS).toList();
        tokens = tokens.stream()
                .sorted(Comparator.comparingInt(TokenHash::number))
                .toList();
        for (int i = 1; i < rights.size(); i++) {
            Check.argument(
                    !rights.get(i).hasKeysOf(rights.get(i - 1)),
                    "%s is named twice; the right to write includes reading",
                    rights.get(i).keys());
        }
        for (int i = 1; i < tokens.size(); i++) {
            Check.argument(tokens.get(i).number() != tokens.get(i - 1).number(), "two tokens have the same number");
        }
    }

    public static void checkNumberOfRights(int count) {
        Check.argument(
                count <= MAX_RIGHTS,
                "a user has at most %d rights, not %d; use a common prefix, or *",
                MAX_RIGHTS,
                count);
    }

    /** Tokens are no names, so that one in the wrong place is neither stored nor logged. */
    public static boolean isName(String text) {
        return text.matches("[A-Za-z0-9._@-]{1,64}") && !text.startsWith("qt_");
    }

    /** Without tokens. */
    public static User admin(String name) {
        return new User(name, true, List.of(), List.of());
    }

    /** Without tokens. */
    public static User of(String name, Right... rights) {
        return new User(name, false, List.of(rights), List.of());
    }

    public User withTokens(List<TokenHash> others) {
        return new User(name, admin, rights, others);
    }

    /**
     * Whether the user may read this key, and so list all keys that begin with it.
     *
     * @param bucket a name; {@link Right#ALL_BUCKETS} asks for every bucket, also future ones
     */
    public boolean mayRead(String bucket, Bytes key) {
        return may(false, bucket, key);
    }

    /** Whether the user may put, delete and touch this key. */
    public boolean mayWrite(String bucket, Bytes key) {
        return may(true, bucket, key);
    }

    private boolean may(boolean write, String bucket, Bytes key) {
        if (admin) {
            return true;
        }
        // No iterator: this runs for every operation.
        for (int i = 0; i < rights.size(); i++) {
            Right right = rights.get(i);
            if ((right.write() || !write) && right.covers(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the user may learn that the bucket exists, and its settings. */
    public boolean maySee(String bucket) {
        return admin || rights.stream().anyMatch(right -> right.isFor(bucket));
    }

    public boolean hasAnyRight() {
        return admin || !rights.isEmpty();
    }
}
