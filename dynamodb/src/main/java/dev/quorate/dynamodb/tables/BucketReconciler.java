package dev.quorate.dynamodb.tables;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quorate.dynamodb.tables.Definitions.Stored;
import dev.quorate.dynamodb.tables.Workers.Next;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Deadline;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a table's bucket and its indexes what the definition says, and then marks the change as done (DB4, DB6). Any number of gateways may do so at once,
 * and each may stop or stall at any point.
 *
 * <p>A call that creates something names no id, so a late one can leave an empty bucket or an index behind. The next table or index of that name takes it over
 * if it fits, and replaces it otherwise. Confined to the loop.
 */
final class BucketReconciler implements Workers.Work {
    /** A build also stands still for a moment while the nodes learn of its index. */
    private static final Duration MIN_REPORTED_STALL = Duration.ofSeconds(10);

    private final Namespace namespace;
    private final Definitions definitions;
    private final String name;
    private final String bucket;

    /** The table or the index for which {@link #settled} runs. */
    private String settlingId = "";

    private @Nullable Deadline settled;
    /** Null while the build goes on. */
    private @Nullable Deadline stalled;

    private boolean hasWarned;
    private @Nullable String refusal;

    BucketReconciler(Namespace namespace, Definitions definitions, String name) {
        this.namespace = namespace;
        this.definitions = definitions;
        this.name = name;
        this.bucket = namespace.bucket(name);
    }

    static boolean hasWork(TableDefinition table) {
        return switch (table.status()) {
            case CREATING, DELETING -> true;
            case ACTIVE -> table.hasChangingIndex();
            case DELETED -> false;
        };
    }

    /** Why it has taken a creation back; null if it has not. */
    @Nullable
    String refusal() {
        return refusal;
    }

    @Override
    public CompletableFuture<Next> step() {
        return definitions.read(name).thenCompose(stored -> {
            TableDefinition table = stored.table();
            if (table == null || !hasWork(table)) {
                return completedFuture(Next.DONE);
            }
            if (table.status() == TableDefinition.Status.CREATING) {
                return createTable(stored, table);
            }
            return namespace
                    .administer(Administration::view)
                    .thenCompose(view -> table.status() == TableDefinition.Status.DELETING
                            ? deleteTable(stored, table, view)
                            : changeIndex(stored, table, view));
        });
    }

    private CompletableFuture<Next> createTable(Stored stored, TableDefinition table) {
        long waitNanos = table.followsOther() ? nanosUntilSettled(table.id(), namespace.settlingTime()) : 0;
        if (waitNanos > 0) {
            return completedFuture(Next.after(waitNanos));
        }
        Bucket wanted = NativeBuckets.ofTable(namespace.name(), table);
        // Only the voters' answer is taken over, since a node may still list the bucket of the deleted table.
        CompletableFuture<Next> created = namespace
                .administer(admin -> admin.createBucket(wanted))
                .thenCompose(present -> NativeBuckets.haveSameForm(present, wanted)
                        ? awaitNodes(stored, table, present)
                        : replaceLeftover(stored, table, wanted, null));
        return Namespace.recover(
                created, Refusal.Kind.LIMIT, refused -> replaceLeftover(stored, table, wanted, refused.getMessage()));
    }

    /** By this gateway's own clock, from when it first asked about that table or index. */
    private long nanosUntilSettled(String id, Duration time) {
        if (settled == null || !settlingId.equals(id)) {
            settlingId = id;
            settled = namespace.deadlineIn(time);
        }
        return settled.leftNanos();
    }

    private CompletableFuture<Next> awaitNodes(Stored stored, TableDefinition table, Bucket created) {
        return namespace.administer(Administration::view).thenCompose(view -> {
            if (!view.allKnow(bucket, known -> known.getId() == created.getId())) {
                return completedFuture(Next.POLL);
            }
            Supplier<CompletableFuture<Next>> activate = () -> store(stored, table.created(created.getId()));
            // If a late call has created the bucket during the wait, writes of the former table may have reached it.
            return table.followsOther() ? ifEmpty(stored, table, activate) : activate.get();
        });
    }

    private CompletableFuture<Next> ifEmpty(
            Stored stored, TableDefinition table, Supplier<CompletableFuture<Next>> then) {
        return namespace
                .hasKeys(bucket)
                .thenCompose(hasKeys -> hasKeys
                        ? takeBack(stored, table.deleted(), "the bucket " + bucket + " exists and has keys")
                        : then.get());
    }

    /** @param refused why the cluster has not created the bucket; null if it has answered with one of another form */
    private CompletableFuture<Next> replaceLeftover(
            Stored stored, TableDefinition table, Bucket wanted, @Nullable String refused) {
        return namespace.administer(Administration::view).thenCompose(view -> {
            Optional<Bucket> leftover = view.buckets(bucket)
                    .filter(known -> NativeBuckets.isLinearizable(known) && !NativeBuckets.haveSameForm(known, wanted))
                    .findFirst();
            if (leftover.isEmpty()) {
                return refused == null ? completedFuture(Next.POLL) : takeBack(stored, table.deleted(), refused);
            }
            return ifEmpty(stored, table, () -> drop(stored, table, admin -> admin.dropBucket(leftover.get())));
        });
    }

    private CompletableFuture<Next> deleteTable(Stored stored, TableDefinition table, ClusterView view) {
        // Not by the id in the definition, since a bucket that was restored from a backup may have another one.
        return view.buckets(bucket)
                .findFirst()
                .map(listed -> drop(stored, table, admin -> admin.dropBucket(listed)))
                .orElseGet(() -> store(stored, table.deleted()));
    }

    private CompletableFuture<Next> changeIndex(Stored stored, TableDefinition table, ClusterView view) {
        IndexDefinition index = table.indexes().stream()
                .filter(each -> each.status() != IndexDefinition.Status.ACTIVE)
                .findFirst()
                .orElseThrow();
        Index wanted = NativeIndexes.of(index);
        boolean deletes = index.status() == IndexDefinition.Status.DELETING;
        // The name is not free while a gateway may use this definition, by which it would read a new index (DB5).
        long waitNanos = deletes ? nanosUntilSettled(table.id() + "/" + index.name(), Catalog.MAX_AGE) : 0;
        if (waitNanos > 0) {
            return completedFuture(Next.after(waitNanos));
        }
        Optional<Index> unwanted = view.indexes(bucket, wanted.getName())
                .filter(listed -> deletes || !NativeBuckets.definitionOf(listed).equals(wanted))
                .findFirst();
        if (unwanted.isPresent()) {
            return drop(stored, table, admin -> admin.dropIndex(bucket, unwanted.get()));
        }
        if (deletes || view.allKnowIndex(bucket, wanted.getName(), Index::getReady)) {
            return store(stored, table.finishedIndex(index.name()));
        }
        if (view.allKnowIndex(bucket, wanted.getName(), listed -> true)) {
            report(
                    index,
                    view.indexes(bucket, wanted.getName())
                            .map(Index::getBuildObstacle)
                            .max(Comparator.naturalOrder())
                            .orElse(""));
            return completedFuture(Next.POLL);
        }
        return Namespace.recover(
                namespace.administer(admin -> admin.createIndex(bucket, wanted)).thenApply(created -> Next.POLL),
                Refusal.Kind.LIMIT,
                refused -> takeBack(stored, deleting(table, index), String.valueOf(refused.getMessage())));
    }

    private static TableDefinition deleting(TableDefinition table, IndexDefinition index) {
        return table.withIndexes(table.indexes().stream()
                .map(each -> each.equals(index) ? each.withStatus(IndexDefinition.Status.DELETING) : each)
                .toList());
    }

    /** An obstacle may quote a key, so the log only points to it. */
    private void report(IndexDefinition index, String present) {
        if (present.isEmpty()) {
            stalled = null;
            hasWarned = false;
        } else if (stalled == null) {
            stalled = new Deadline(namespace.loop(), MIN_REPORTED_STALL.toNanos());
        } else if (!hasWarned && stalled.leftNanos() <= 0) {
            hasWarned = true;
            namespace
                    .log()
                    .accept("warning: the build of the index " + index.name() + " of the table " + name
                            + " stands still; see the cause: kvctl index ls --bucket " + bucket);
        }
    }

    /**
     * Drops something that the nodes have listed, by its id. The definition is first written again. That proves that the list is not of a later table or index,
     * and makes every other gateway list again before it finishes the change. So nobody takes over what this call will drop, however late it arrives.
     */
    private CompletableFuture<Next> drop(
            Stored stored, TableDefinition table, Function<Administration, CompletableFuture<?>> call) {
        return definitions
                .replace(stored, table)
                .thenCompose(current -> current
                        ? namespace
                                .onLoop(call.apply(namespace.ports().administration()))
                                .thenApply(dropped -> Next.POLL)
                        : completedFuture(Next.POLL));
    }

    /** A creation that the cluster refuses would otherwise hold its name for ever. */
    private CompletableFuture<Next> takeBack(Stored stored, TableDefinition without, String cause) {
        refusal = cause;
        return definitions.replace(stored, without).thenApply(replaced -> {
            if (replaced) {
                namespace.log().accept("warning: the change of the table " + name + " was taken back: " + cause);
            }
            return Next.NOW;
        });
    }

    private CompletableFuture<Next> store(Stored stored, TableDefinition next) {
        return definitions.replace(stored, next).thenApply(replaced -> Next.NOW);
    }
}
