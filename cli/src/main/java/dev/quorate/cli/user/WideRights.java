package dev.quorate.cli.user;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.WidePrefix;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.User;
import java.util.List;
import java.util.Optional;

/** Finds the rights that have a {@link WidePrefix} in a new bucket. They were granted before its separator was known. */
public final class WideRights {
    private WideRights() {}

    /** Never fails, since the bucket exists by then. */
    public static Optional<String> warning(AdminConnection admin, String bucket, Separator separator) {
        List<String> users;
        try {
            users = UserCommand.list(admin).stream()
                    .filter(user -> user.getRightsList().stream()
                            .anyMatch(
                                    right -> covers(right, bucket) && WidePrefix.isWide(right.getPrefix(), separator)))
                    .map(User::getName)
                    .toList();
        } catch (CommandFailure failure) {
            return Optional.of(
                    "warning: the rights could not be checked (" + failure.text() + "): see 'kvctl user ls'");
        }
        return users.isEmpty()
                ? Optional.empty()
                : Optional.of("warning: a right of " + String.join(", ", users) + " has a prefix without the separator "
                        + separator + ", so in " + bucket
                        + " it covers every partition key that begins with that prefix: see 'kvctl user ls'");
    }

    static boolean covers(Right right, String bucket) {
        return right.getBucket().equals("*") || right.getBucket().equals(bucket);
    }
}
