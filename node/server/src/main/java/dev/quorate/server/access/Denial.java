package dev.quorate.server.access;

import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.ring.Right;
import dev.quorate.core.ring.User;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Why a call or an operation was not started. It names no token and no key.
 *
 * @param user empty if the credentials belong to none
 * @param words for the caller, with the next step
 */
public record Denial(String user, String words, Map<String, String> details) {
    static final Denial NO_CREDENTIALS =
            unknown("The call has no credentials, which this node requires. Nothing was done: send a token"
                    + " (KVCTL_TOKEN, or the header 'authorization: Bearer TOKEN'); 'kvctl user add' creates one.");

    static final Denial UNKNOWN_TOKEN =
            unknown("The token belongs to no user: it is incomplete, revoked, or of another cluster. Nothing was done:"
                    + " 'kvctl user token NAME' creates a new one.");

    static final Denial UNKNOWN_CERTIFICATE =
            unknown("The name in the client certificate (CN) is no user of this cluster. Nothing was done: add it"
                    + " with 'kvctl user add NAME --no-token'.");

    static final Denial FOREIGN_CERTIFICATE =
            unknown("The name in the client certificate (CN) is no user of this cluster, or is an admin. Its CA has no"
                    + " key in ca.pem, so it cannot name an admin. Nothing was done: add the user with"
                    + " 'kvctl user add NAME --no-token', or send the admin's token.");

    private static Denial unknown(String words) {
        return new Denial("", words, Map.of());
    }

    public boolean isOfKnownUser() {
        return !user.isEmpty();
    }

    static Denial noFounder(Map<String, String> files) {
        return new Denial(
                "",
                "Bootstrapping a cluster needs the certificate of an admin or a node. Nothing was done: run kvctl as a user who can read the node's key, or give it --ca ca.pem.",
                files);
    }

    static Denial noAdmin(User user, String method) {
        return of(user, "call " + method, "admin", "--admin");
    }

    static Denial noRight(User user, String method) {
        return of(user, "call " + method + " without any right", "read", "--read BUCKET");
    }

    /**
     * @param verb like "write to"
     * @param asked the bucket as the client named it
     */
    static Denial noKeys(User user, String verb, boolean write, String asked) {
        boolean all = asked.equals(Right.ALL_BUCKETS);
        String bucket = all || (User.isName(asked) && !asked.contains("@")) ? asked : "BUCKET";
        List<Right> narrower = user.rights().stream()
                .filter(right -> right.isFor(asked) && (right.write() || !write))
                .toList();
        String action = verb + " " + (all ? "all buckets" : bucket)
                + (narrower.isEmpty()
                        ? ""
                        : narrower.stream().map(Right::keys).collect(Collectors.joining(", ", " outside of ", "")));
        String kind = write ? "write" : "read";
        return of(user, action, kind + " " + bucket, "--" + kind + " " + (all ? "'*'" : bucket));
    }

    /** For a query of an index. */
    static Denial noWholeBucket(User user, String asked) {
        Denial denial = noKeys(user, "read", false, asked);
        return new Denial(
                denial.user,
                "An index lists keys of any prefix, so its query needs the right to read the whole bucket. "
                        + denial.words,
                denial.details);
    }

    private static Denial of(User user, String action, String right, String option) {
        String name = user.name();
        String words = name.equals(User.ANONYMOUS)
                ? "A call without credentials (user anonymous) may not " + action
                        + ". Nothing was done: send the token or certificate of a user with the right '" + right + "'."
                : name + " may not " + action + ". Nothing was done. An admin can allow it: kvctl user set " + name
                        + " " + option;
        return new Denial(name, words, Map.of("user", name, "right", right));
    }

    /** For one action of a transaction. */
    Denial inAction(int index) {
        Map<String, String> more = new LinkedHashMap<>(details);
        more.put(ClientTransaction.ACTION, Integer.toString(index));
        return new Denial(user, "Action " + index + ": " + words, more);
    }
}
