package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Answers.Catalog;
import dev.quorate.cli.kubernetes.Installation.Account;
import dev.quorate.cli.kubernetes.Resources.Secret;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.admin.v1.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides what a running cluster lacks of the settings, buckets and users in the values. Nothing is ever dropped. Pure. */
record Declarations(Installation installation, Resources resources, Answers answers) {
    List<Task> tasks(boolean configured) {
        Catalog catalog = answers.catalog();
        if (catalog == null || !answers.isConfirmed()) {
            return List.of(new Task.Wait("no majority of the voters answers"));
        }
        List<Task> tasks = new ArrayList<>();
        if (!configured) {
            tasks.add(new Task.Configure(installation.settings(), "set " + String.join(" ", installation.settings())));
        }
        installation.buckets().stream()
                .filter(bucket -> !catalog.writeQuorums().containsKey(bucket.name()))
                .forEach(bucket -> tasks.add(new Task.CreateBucket(bucket, "create the bucket " + bucket.name())));
        installation.accounts().forEach(account -> nextFor(account, catalog).ifPresent(tasks::add));
        answers.owners().forEach(owner -> answers.whyUnready(owner).ifPresent(why -> tasks.add(new Task.Wait(why))));
        if (answers.owners().size() < installation.leastNodes()) {
            tasks.add(new Task.Wait("the cluster has " + answers.owners().size() + " of at least "
                    + installation.leastNodes() + " nodes"));
        }
        return tasks;
    }

    /** A token is in its Secret before the cluster gets it, so none is lost when the controller ends in between. */
    private Optional<Task> nextFor(Account account, Catalog catalog) {
        Secret secret = resources.secrets().get(account.secret());
        if (secret == null) {
            return Optional.of(
                    new Task.Wait("the Secret " + account.secret() + " does not exist. Apply the chart again"));
        }
        String certificate = resources.authority().file(Secret.CERTIFICATE);
        List<String> missing = (account.hasPassword()
                        ? Stream.of(Secret.TOKEN, Secret.PASSWORDS)
                        : Stream.of(Secret.TOKEN))
                .filter(file -> secret.file(file).isBlank())
                .toList();
        if (!missing.isEmpty() || !secret.file(Secret.CERTIFICATE).equals(certificate)) {
            return Optional.of(
                    new Task.FillSecret(secret.ref(), certificate, missing, "fill the Secret " + account.secret()));
        }
        User wanted = account.user();
        User present = catalog.users().stream()
                .filter(user -> user.getName().equals(wanted.getName()))
                .findFirst()
                .orElse(null);
        if (present == null) {
            User.Builder user = wanted.toBuilder();
            if (!wasGiven(secret)) {
                user.addTokensBuilder().setSha256(secret.tokenHash());
            }
            return Optional.of(new Task.CreateUser(user.build(), "create the user " + wanted.getName()));
        }
        return rights(wanted, present).or(() -> token(secret, present));
    }

    private static Optional<Task> rights(User wanted, User present) {
        UpdateUserRequest.Builder request = UpdateUserRequest.newBuilder().setName(wanted.getName());
        List<Right> held = present.getRightsList();
        wanted.getRightsList().stream()
                .filter(right -> !held.contains(right)
                        && !held.contains(right.toBuilder().setWrite(true).build()))
                .forEach(request::addGrantedRights);
        if (wanted.getAdmin()) {
            request.setAdmin(true);
        }
        return !present.getAdmin() && (request.hasAdmin() || request.getGrantedRightsCount() > 0)
                ? Optional.of(
                        new Task.Grant(request.build(), "give the user " + wanted.getName() + " its missing rights"))
                : Optional.empty();
    }

    /** A cluster gets each token only once, or a revoked one would return. */
    private Optional<Task> token(Secret secret, User user) {
        String token = "the token in " + secret.ref().name();
        if (user.getTokensList().stream().anyMatch(known -> known.getSha256().equals(secret.tokenHash()))) {
            return wasGiven(secret)
                    ? Optional.empty()
                    : Optional.of(new Task.MarkSecret(
                            secret.ref(), answers.view().getClusterId(), "note that the cluster has " + token));
        }
        return Optional.of(
                wasGiven(secret)
                        ? new Task.Wait(
                                token + " is no longer valid. Remove it from that Secret to get a new one", false)
                        : new Task.AddToken(
                                user.getName(), secret.tokenHash(), "give the user " + user.getName() + " " + token));
    }

    private boolean wasGiven(Secret secret) {
        return secret.cluster().equals(answers.view().getClusterId());
    }
}
