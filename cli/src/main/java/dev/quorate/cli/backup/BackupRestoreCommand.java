package dev.quorate.cli.backup;

import com.google.gson.JsonObject;
import dev.quorate.cli.backup.BackupChain.Piece;
import dev.quorate.cli.bucket.BucketWarnings;
import dev.quorate.cli.bucket.FirstVersions;
import dev.quorate.cli.bulk.BulkTarget;
import dev.quorate.cli.bulk.BulkWriter;
import dev.quorate.cli.bulk.CopyTally;
import dev.quorate.cli.bulk.QuietBuckets;
import dev.quorate.cli.bulk.ReadBack;
import dev.quorate.cli.bulk.WritersOption;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.index.CarriedIndexes;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.UserFolders;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Link;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.kv.v1.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks everything that can be checked, and then writes each value anew through {@link RestoreWriter}. Settings of buckets, users and indexes come last. */
@Command(
        name = "restore",
        description = "Write a backup into empty buckets of this cluster, which may have any size.",
        footer = {
            "",
            "Needs an administrator. It verifies the backup first, and creates the buckets that are missing. A bucket that had all"
                    + " replicas of its cluster gets all of this one. Siblings stay"
                    + " siblings, and values keep their time of expiry. A bucket that exists gets the settings of the backup, and each change is printed."
                    + " Without --bucket it also adds the users that the cluster lacks, with"
                    + " their tokens, unless the backup is of this cluster, which has removed them since. After the last key, it creates the indexes that are missing, and waits for their builds."
                    + " If the command stops early, the same command continues. Exits with 9 if some keys were not written, or a build stands still.",
            "",
            "Examples:",
            "  kvctl backup restore /backup/friday",
            "  kvctl backup restore /backup/friday /backup/saturday",
            "  kvctl backup restore /backup/friday --bucket carts --as carts-friday"
        })
final class BackupRestoreCommand extends KvctlCommand {
    @Parameters(paramLabel = "FOLDER", arity = "1..*", description = BackupChain.FOLDERS)
    private List<Path> folders;

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            split = ",",
            description = "Only these buckets, and no users. Default: all.")
    private List<String> chosen = List.of();

    @Option(names = "--as", paramLabel = "NAME", description = "The name that the one bucket of --bucket gets.")
    private @Nullable String as;

    @Option(names = "--no-users", description = "Add no users.")
    private boolean noUsers;

    @Option(
            names = "--users",
            description =
                    "Add the missing users also to the cluster of the backup, although their tokens may have leaked.")
    private boolean withUsers;

    @Option(names = "--only-users", description = "As --users, and restore no bucket.")
    private boolean onlyUsers;

    @Option(
            names = "--resume",
            description =
                    "Accept buckets that have keys, to continue a restore of another machine or user. Keys with other values or expiries stay as they are, except in buckets of which the backup has changes; keys and siblings that were deleted come back.")
    private boolean resume;

    @Option(names = "--keep-settings", description = "Leave the settings of buckets that exist as they are.")
    private boolean keepSettings;

    @Option(
            names = "--all-owners",
            description =
                    "With --resume: read each key from all its owners, to find also what only a crashed node has stored.")
    private boolean allOwners;

    @Mixin
    private WritersOption writers;

    @Mixin
    private CarriedIndexes indexes;

    @Mixin
    private Pace pace;

    /** By the name in the backup. */
    private final SortedMap<String, RestoreTarget> targets = new TreeMap<>();

    private final CopyTally total = new CopyTally(this::say);

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        Workers workers = new Workers(pace.threads(HashRange.COUNT), this::say);
        CommandFailure.require(as == null || chosen.size() == 1, "--as needs exactly one --bucket");
        CommandFailure.require(resume || !allOwners, "--all-owners needs --resume");
        CommandFailure.require(
                !(withUsers || onlyUsers) || (chosen.isEmpty() && !noUsers),
                "--users and --only-users exclude --bucket and --no-users");
        if (as != null) {
            BucketChanges.checkName(as);
        }
        BackupChain chain = BackupChain.open(terminal().workingDirectory(), folders);
        Backup backup = chain.last();
        long unconfirmed;
        ZstdLibrary.load(terminal());
        List<Endpoint> endpoints = Endpoint.of(options());
        try (AdminConnection admin = AdminConnection.of(endpoints, options().timeout())) {
            if (onlyUsers) {
                reportUsers(addUsers(admin, backup.manifest(), false));
                return ExitCode.OK;
            }
            // Before this run changes the ring.
            boolean isOwnBackup = isLaterStateOf(backup.manifest(), admin.topology());
            chooseTargets(backup.manifest(), BucketChanges.list(admin));
            targets.values().forEach(RestoreTarget::requireType);
            if (!keepSettings) {
                targets.values().forEach(RestoreTarget::requireLocal);
            }
            targets.values().forEach(target -> indexes.plan(target.saved(), target.name(), admin.topology()));
            if (!backup.holdsWholeTransactions()
                    && targets.values().stream().map(RestoreTarget::saved).anyMatch(Backup::isLinearizable)) {
                say("note: the backup can hold a part of a transaction, because it was made below level 12 or with "
                        + QuietBuckets.ALLOW);
            }

            RestoreJournal journal = new RestoreJournal(
                    UserFolders.state(terminal()),
                    backup.manifest().getId() + admin.topology().getClusterId() + targets.keySet() + as,
                    allOwners,
                    this::say);
            boolean usersWereRemoved = !withUsers && (isOwnBackup || journal.hasFinished());
            List<Piece> pieces = chain.pieces(toWrite(journal));
            Set<String> changed = BackupChain.bucketsOf(pieces.stream().filter(Piece::holdsChanges));
            targets.forEach((name, target) ->
                    target.requireSafeBesideWriters(writers, admin.topology(), changed.contains(name)));
            TimedTopology cluster;
            try (RotatingConnection first = connect(endpoints)) {
                cluster = first.patiently(TimedTopology::of);
            }
            Set<String> empty = check(chain, pieces, endpoints, cluster, journal, workers);
            if (allOwners) {
                journal.forgetParts();
            }
            try {
                SortedMap<String, Bucket> buckets = prepare(admin, backup, journal);
                long keysBefore = pieces.stream()
                        .filter(journal::isDone)
                        .mapToLong(Piece::keys)
                        .sum();
                if (keysBefore > 0) {
                    say("continuing after " + Quantities.count(keysBefore, "key"));
                    total.same(keysBefore);
                }
                String all =
                        Quantities.count(pieces.stream().mapToLong(Piece::keys).sum(), "key")
                                + (pieces.stream().anyMatch(Piece::holdsChanges) ? " and changes" : "");
                BulkWriter writer = new BulkWriter(ReadBack.of(allOwners));
                new RestoreWriter(
                                forWrites(cluster, buckets, changed),
                                empty,
                                writer,
                                () -> connect(endpoints),
                                pace,
                                total)
                        .write(
                                pieces.stream()
                                        .filter(piece -> !journal.isDone(piece))
                                        .toList(),
                                workers,
                                journal,
                                () -> "so far, of " + all + ": " + total.line("written") + pace.remark());
                unconfirmed = writer.settle(endpoints, options().timeout());
                for (Bucket bucket : reconfigured(buckets)) {
                    pace.patiently(() -> BucketChanges.update(admin, bucket.getName(), bucket.getSettings()));
                }
                List<String> users =
                        chosen.isEmpty() && !noUsers ? addUsers(admin, backup.manifest(), usersWereRemoved) : List.of();
                indexes.create(admin, pace, this::say);
                if (unconfirmed > 0 && total.isComplete()) {
                    journal.finish();
                } else {
                    journal.delete();
                }
                report(backup, users, unconfirmed);
                chain.warnOfMissingData(this::say);
                BucketWarnings.of(admin, List.copyOf(buckets.values())).forEach(this::say);
            } catch (CommandFailure failure) {
                say("so far: " + total.line("written"));
                throw new CommandFailure(failure.exitCode(), failure.text(), journal.howToContinue(), failure);
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILURE, FileErrors.cause(e), journal.howToContinue(), e);
            }
            indexes.awaitReady(admin, options(), pace, this::say);
        }
        return total.isComplete() && unconfirmed == 0 && chain.partialKeys() == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /** A cluster that was founded anew from its bootstrap files has the same id, and an earlier ring. */
    private static boolean isLaterStateOf(Manifest backup, Topology cluster) {
        return cluster.getClusterId().equals(backup.getClusterId()) && cluster.getEpoch() >= backup.getRingVersion();
    }

    /** A linearizable bucket has no stray siblings to remove, and its changes would undo what clients have written since the restore. */
    private Set<String> toWrite(RestoreJournal journal) {
        Set<String> names = new HashSet<>(targets.keySet());
        targets.forEach((name, target) -> {
            if (target.present() != null
                    && Backup.isLinearizable(target.saved())
                    && journal.hasFinished(target.present())) {
                names.remove(name);
            }
        });
        return names;
    }

    private void chooseTargets(Manifest manifest, List<Bucket> present) {
        List<String> names =
                manifest.getBucketsList().stream().map(Bucket::getName).toList();
        for (String name : chosen) {
            if (!names.contains(name)) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "the backup has no bucket " + name + ", only " + String.join(", ", names)
                                + "; nothing was written",
                        null);
            }
        }
        for (Bucket saved : manifest.getBucketsList()) {
            String name = as == null ? saved.getName() : as;
            if (chosen.isEmpty() || chosen.contains(saved.getName())) {
                Bucket there = present.stream()
                        .filter(bucket -> bucket.getName().equals(name))
                        .findFirst()
                        .orElse(null);
                FirstVersions versions = new FirstVersions(saved.getFirstVersion(), manifest.getRingVersion());
                targets.put(saved.getName(), new RestoreTarget(saved, name, there, versions));
            }
        }
    }

    /** @return the names in the backup of the buckets that are missing or empty here */
    private Set<String> check(
            BackupChain chain,
            List<Piece> pieces,
            List<Endpoint> endpoints,
            TimedTopology topology,
            RestoreJournal journal,
            Workers workers)
            throws IOException, InterruptedException {
        Demands demands = new Demands(topology.now());
        chain.verify(pieces, workers, entry -> {
            demands.add(entry);
            Objects.requireNonNull(targets.get(entry.getBucket()))
                    .requireKey(entry.getKey(), topology.topology().getLevel());
        });
        Set<String> written = BackupChain.bucketsOf(pieces.stream().filter(journal::isDone));
        Set<String> empty = new HashSet<>();
        try (RotatingConnection cluster = connect(endpoints)) {
            demands.requireWithin(topology.limits());
            for (RestoreTarget target : targets.values()) {
                target.requireFit(demands.longestLifeSeconds(target.saved().getName()));
                Bucket present = target.present();
                if (present != null && journal.continues(present)) {
                    if (written.contains(target.saved().getName()) && target.isEmpty(cluster)) {
                        journal.forgetParts();
                    }
                } else if (!resume) {
                    if (present != null) {
                        target.requireEmpty(cluster);
                    }
                    empty.add(target.saved().getName());
                }
            }
        }
        return empty;
    }

    /** @return the buckets with the settings that they get at the end, by their names in the backup */
    private SortedMap<String, Bucket> prepare(AdminConnection admin, Backup backup, RestoreJournal journal)
            throws InterruptedException {
        SortedMap<String, Bucket> buckets = new TreeMap<>();
        for (RestoreTarget target : targets.values()) {
            Bucket earlier = target.present() == null ? null : journal.earlier(target.present());
            buckets.put(
                    target.saved().getName(),
                    earlier == null || !earlier.hasSettings()
                            ? pace.patiently(() -> target.prepare(admin, backup.replicas(), keepSettings, this::say))
                            : earlier);
        }
        List<Bucket> reconfigured = reconfigured(buckets);
        // Settings that are kept stay out of the journal, so that a later run does not undo a change of them.
        journal.begin(buckets.values().stream()
                .map(bucket -> reconfigured.contains(bucket)
                        ? bucket
                        : bucket.toBuilder().clearSettings().build())
                .toList());
        for (Bucket bucket : reconfigured) {
            pace.patiently(() -> {
                RestoreTarget.open(admin, bucket, options().timeout());
                return bucket;
            });
        }
        return buckets;
    }

    /** All but those that keep their settings. If an interrupted run has begun to change them, this one completes that. */
    private List<Bucket> reconfigured(SortedMap<String, Bucket> buckets) {
        return buckets.values().stream()
                .filter(bucket -> !keepSettings
                        || targets.values().stream().noneMatch(target -> Objects.equals(bucket, target.present())))
                .toList();
    }

    private Map<String, BulkTarget> forWrites(
            TimedTopology cluster, SortedMap<String, Bucket> buckets, Set<String> changed) {
        Map<String, BulkTarget> all = new TreeMap<>();
        targets.forEach((name, target) -> all.put(
                name, target.forWrites(cluster, Objects.requireNonNull(buckets.get(name)), changed.contains(name))));
        return all;
    }

    private RotatingConnection connect(List<Endpoint> endpoints) {
        return new RotatingConnection(endpoints, options().timeout(), pace);
    }

    /**
     * Users that exist stay as they are: their tokens may have been revoked for a reason. Anonymous is left out, because it would open a closed cluster.
     *
     * @param wereRemoved whether an operator has removed the users that the cluster lacks, so that they are only named
     */
    private List<String> addUsers(AdminConnection admin, Manifest manifest, boolean wereRemoved)
            throws InterruptedException {
        for (Link link : pace.patiently(() -> admin.call(Stubs::listLinks)).getLinksList()) {
            if (link.getFollowsUsers()) {
                say("no users were restored: this cluster takes them from " + link.getName());
                return List.of();
            }
        }
        Set<String> present = pace.patiently(() -> Catalog.users(admin)).stream()
                .map(User::getName)
                .collect(Collectors.toSet());
        List<String> added = new ArrayList<>();
        for (User user : manifest.getUsersList()) {
            if (user.getName().equals(Catalog.ANONYMOUS)) {
                if (!present.contains(Catalog.ANONYMOUS)) {
                    say(
                            "the user anonymous was not restored: this cluster goes on refusing requests without credentials");
                }
            } else if (present.contains(user.getName())) {
                say("the user " + user.getName() + " exists, and keeps its rights and tokens");
            } else if (wereRemoved) {
                say(
                        "the user " + user.getName()
                                + " was removed since the backup or left out by an earlier run, and stays so. To add all such users with their former tokens, repeat the command with --only-users");
            } else {
                added.add(pace.patiently(() -> Catalog.put(admin, user)).getName());
            }
        }
        if (!added.isEmpty()) {
            say("note: the tokens of " + String.join(", ", added)
                    + " are those of the backup; if you have revoked one since, revoke it again: kvctl user ls");
        }
        return added;
    }

    private void reportUsers(List<String> users) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.add("users", Json.strings(users));
            printJson(json);
        } else {
            printLine(Quantities.count(users.size(), "user") + " added");
        }
    }

    private void report(Backup backup, List<String> users, long unconfirmed) {
        List<String> names = targets.values().stream().map(RestoreTarget::name).toList();
        if (options().json()) {
            JsonObject json = total.json(unconfirmed);
            json.add("buckets", Json.strings(names));
            json.add("users", Json.strings(users));
            if (backup.isIncrement()) {
                json.addProperty("deleted", total.deletedKeys());
            }
            printJson(json);
        } else {
            printLine(total.line("written to " + String.join(", ", names))
                    + (users.isEmpty() ? "" : "; " + Quantities.count(users.size(), "user") + " added"));
        }
        if (unconfirmed > 0) {
            say(BulkWriter.warning(unconfirmed, "--resume --all-owners, before clients use the buckets"));
        }
        if (chosen.isEmpty() && backup.manifest().getOmittedBucketsCount() > 0) {
            say("warning: the backup was made without "
                    + String.join(", ", backup.manifest().getOmittedBucketsList()));
        }
        if (!backup.manifest().getByAdmin()) {
            say(
                    "warning: the backup has no users, and of the settings of buckets only N, R and W, without indexes: check 'kvctl bucket ls'");
        }
    }
}
