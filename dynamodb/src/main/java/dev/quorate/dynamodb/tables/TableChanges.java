package dev.quorate.dynamodb.tables;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.tables.Definitions.Stored;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Deadline;
import dev.quorate.proto.admin.v1.Bucket;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stores the changes that clients ask for (DB4). It first makes sure that this gateway could carry a change out. It holds the answer until that is done, since
 * the waiters of AWS's SDKs sleep for 20 seconds if their first look finds a table unfinished. Confined to the loop.
 */
final class TableChanges {
    /** That of indexes, long sort keys and absolute expiries in transactions. */
    private static final int MIN_LEVEL = 12;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** @param before null if the name had no definition */
    private record Replacement(@Nullable TableDefinition before, TableDefinition written) {}

    private final Namespace namespace;
    private final Definitions definitions;
    private final Workers<BucketReconciler> reconcilers;
    private final RandomGenerator random;

    TableChanges(
            Namespace namespace,
            Definitions definitions,
            Workers<BucketReconciler> reconcilers,
            RandomGenerator random) {
        this.namespace = namespace;
        this.definitions = definitions;
        this.reconcilers = reconcilers;
        this.random = random;
    }

    CompletableFuture<TableDefinition> create(TableCreation creation) {
        String name = creation.tableName();
        String id = newId();
        Function<Stored, TableDefinition> change =
                stored -> creation.define(stored.table(), id, namespace.loop().wallMillis());
        // The bucket of a namespace that an operator has just dropped is created again.
        return Namespace.recover(
                        definitions.read(name).thenApply(change).thenApply(valid -> true),
                        Refusal.Kind.UNAVAILABLE,
                        late -> completedFuture(true))
                .thenCompose(valid -> checkedView())
                .thenCompose(view -> requireNamespace(view).thenCompose(ready -> requireFreeBucket(view, name, change)))
                .thenCompose(free -> store(name, change, namespace.deadlineIn(namespace.deadline())))
                .thenCompose(this::finish);
    }

    /** @param change throws a {@link DynamoException} if it does not fit the table */
    CompletableFuture<TableDefinition> change(String name, UnaryOperator<TableDefinition> change) {
        Function<Stored, TableDefinition> ofStored = stored -> change.apply(stored.existing(name));
        return definitions
                .read(name)
                .thenApply(ofStored)
                .thenCompose(valid -> checkedView())
                .thenCompose(view -> store(name, ofStored, namespace.deadlineIn(namespace.deadline())))
                .thenCompose(this::finish);
    }

    /** A UUID of version 4. */
    private String newId() {
        return new UUID((random.nextLong() & ~0xf000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE)
                .toString();
    }

    private CompletableFuture<ClusterView> checkedView() {
        CompletableFuture<ClusterView> view = namespace
                .administer(Administration::view)
                .thenApply(found -> {
                    if (found.level() < MIN_LEVEL) {
                        throw DynamoException.validation(
                                "The cluster has level %d, and tables need level %d; nothing was changed. Upgrade all nodes, and run: kvctl cluster upgrade"
                                        .formatted(found.level(), MIN_LEVEL));
                    }
                    return found;
                });
        return Namespace.recover(
                view,
                Refusal.Kind.DENIED,
                denied -> failedFuture(new Refusal(
                        Refusal.Kind.DENIED,
                        "a change of a table",
                        "only a gateway whose user is an admin of the cluster changes tables; nothing was changed. "
                                + denied.getMessage())));
    }

    private CompletableFuture<Boolean> requireNamespace(ClusterView view) {
        Bucket wanted = NativeBuckets.ofNamespace(namespace.name());
        Predicate<Bucket> fits = known ->
                NativeBuckets.isLinearizable(known) && known.getSeparator().equals(wanted.getSeparator());
        if (view.allKnow(namespace.name(), fits)) {
            return completedFuture(true);
        }
        if (!view.buckets(namespace.name()).allMatch(fits)) {
            throw DynamoException.validation(
                    "The bucket " + namespace.name()
                            + " is not linearizable with the separator /, so it cannot hold the definitions of tables; start the gateway with another --namespace");
        }
        CompletableFuture<Boolean> created = namespace
                .administer(admin -> admin.createBucket(wanted))
                .thenCompose(bucket -> awaitNamespace(namespace.deadlineIn(namespace.deadline())));
        return Namespace.recover(
                created, Refusal.Kind.LIMIT, refused -> failedFuture(refusedByCluster(refused.getMessage())));
    }

    /** No table may exist while a node denies the bucket, because a gateway takes that for a namespace without tables. */
    private CompletableFuture<Boolean> awaitNamespace(Deadline deadline) {
        return namespace.administer(Administration::view).thenCompose(view -> {
            if (view.allKnow(namespace.name(), any -> true)) {
                return completedFuture(true);
            }
            if (deadline.leftNanos() <= 0) {
                throw definitions.unknownBucket();
            }
            return pause(POLL_NANOS).thenCompose(paused -> awaitNamespace(deadline));
        });
    }

    /** A new table must be empty, and must not drop what somebody has stored or restored under its bucket's name. */
    private CompletableFuture<Boolean> requireFreeBucket(
            ClusterView view, String name, Function<Stored, TableDefinition> change) {
        String bucket = namespace.bucket(name);
        if (view.buckets(bucket).findAny().isEmpty()) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> taken = view.buckets(bucket).allMatch(NativeBuckets::isLinearizable)
                ? namespace.hasKeys(bucket)
                : completedFuture(true);
        // The bucket may be that of a table which another client has just created.
        return taken.thenCompose(isTaken -> !isTaken
                ? completedFuture(true)
                : definitions.read(name).thenApply(change).thenApply(valid -> {
                    throw new DynamoException(
                            ErrorType.RESOURCE_IN_USE,
                            "The bucket %1$s belongs to no table, but has keys or another type; choose another name, or remove it: kvctl bucket drop %1$s"
                                    .formatted(bucket));
                }));
    }

    private CompletableFuture<Replacement> store(
            String name, Function<Stored, TableDefinition> change, Deadline deadline) {
        return definitions.read(name).thenCompose(stored -> {
            TableDefinition next = change.apply(stored);
            return definitions.replace(stored, next).thenCompose(replaced -> {
                if (replaced) {
                    return completedFuture(new Replacement(stored.table(), next));
                }
                if (deadline.leftNanos() <= 0) {
                    throw new Refusal(
                            Refusal.Kind.CONFLICT,
                            "a change of a table",
                            "other changes of the table kept coming first; nothing was changed. Try again");
                }
                return pause(random.nextLong(POLL_NANOS)).thenCompose(paused -> store(name, change, deadline));
            });
        });
    }

    /** The change is stored, so only its refusal may fail the call from here on. */
    private CompletableFuture<TableDefinition> finish(Replacement change) {
        TableDefinition written = change.written();
        if (!BucketReconciler.hasWork(written)) {
            return completedFuture(written);
        }
        // A build takes as long as the table is large.
        Duration patience = written.status() == TableDefinition.Status.ACTIVE
                ? namespace.deadline()
                : namespace.settlingTime().plus(namespace.deadline().multipliedBy(2));
        return reconcilers.start(written.name(), patience).thenCompose(reconciler -> {
            if (written.status() == TableDefinition.Status.DELETING) {
                return completedFuture(written);
            }
            return definitions
                    .read(written.name())
                    .handle((stored, failure) -> failure == null ? stored.table() : null)
                    .thenCompose(present -> outcome(change, present, reconciler.refusal()));
        });
    }

    private CompletableFuture<TableDefinition> outcome(
            Replacement change, @Nullable TableDefinition present, @Nullable String refusal) {
        TableDefinition written = change.written();
        TableDefinition before = change.before();
        TableDefinition table = present != null && present.id().equals(written.id()) ? present : written;
        boolean gone = table.status() == TableDefinition.Status.DELETED;
        if (refusal != null && gone) {
            throw refusedByCluster(refusal);
        }
        if (refusal != null
                && before != null
                && before.id().equals(written.id())
                && lacksNewIndex(table, before, written)) {
            return undo(before, written, refusal);
        }
        return completedFuture(gone ? written : table);
    }

    /** The refusal of an index that an earlier request has added does not concern this one. */
    private static boolean lacksNewIndex(TableDefinition table, TableDefinition before, TableDefinition written) {
        return written.indexes().stream()
                .filter(index -> before.index(index.name()) == null)
                .map(index -> table.index(index.name()))
                .anyMatch(now -> now == null || now.status() == IndexDefinition.Status.DELETING);
    }

    /** Fails with the refusal once the request's other changes are taken back too, since that error says that nothing has changed. */
    private CompletableFuture<TableDefinition> undo(TableDefinition before, TableDefinition written, String refusal) {
        TableUndo undo = new TableUndo(before, written);
        if (undo.applyTo(written).equals(written)) {
            throw refusedByCluster(refusal);
        }
        return store(
                        written.name(),
                        stored -> undo.applyTo(stored.existing(written.name())),
                        namespace.deadlineIn(namespace.deadline()))
                .handle((undone, failure) -> {
                    throw failure == null
                            ? refusedByCluster(refusal)
                            : new Refusal(
                                    Refusal.Kind.OUTCOME_UNKNOWN,
                                    "a change of a table",
                                    "the cluster has refused the index, and the request's other changes may remain; see them with DescribeTable. Cause: "
                                            + refusal);
                });
    }

    private static DynamoException refusedByCluster(@Nullable String cause) {
        return new DynamoException(
                ErrorType.LIMIT_EXCEEDED, "The cluster has refused to create the table or the index: " + cause);
    }

    private CompletableFuture<Boolean> pause(long nanos) {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        namespace.loop().after(nanos, () -> paused.complete(true));
        return paused;
    }
}
