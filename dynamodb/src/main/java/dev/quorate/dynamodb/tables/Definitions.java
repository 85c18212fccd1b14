package dev.quorate.dynamodb.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The stored definitions of a namespace, which are the keys of one partition of its bucket (DB4). Confined to the loop. */
final class Definitions {
    static final String PREFIX = "tables/";

    /** For how long after its last read the namespace's bucket is taken to exist, whatever a node says. */
    private static final long MAX_TRUST_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Covers the difference between the clocks of two nodes. */
    private static final long CLOCK_MARGIN_MILLIS = 1000;

    /** Learns what each read has found, and what each write may have stored. */
    interface Observer {
        void saw(String name, @Nullable TableDefinition table);
    }

    /**
     * @param read null if the namespace has no bucket
     * @param table in any status
     */
    record Stored(Store.@Nullable Read read, @Nullable TableDefinition table) {
        long timeMillis() {
            return requireNonNull(read).timeMillis();
        }

        /** @throws DynamoException unless clients see a table */
        TableDefinition existing(String name) {
            if (table == null || table.status() == TableDefinition.Status.DELETED) {
                throw TableDefinition.notFound(name);
            }
            return table;
        }
    }

    private final Namespace namespace;
    private final Observer observer;
    private long trustedUntilNanos;
    private long reads;

    Definitions(Namespace namespace, Observer observer) {
        this.namespace = namespace;
        this.observer = observer;
        this.trustedUntilNanos = namespace.loop().nanos();
    }

    long reads() {
        return reads;
    }

    CompletableFuture<Stored> read(String name) {
        reads++;
        CompletableFuture<Stored> found = namespace
                .read(Catalog.keyOf(namespace.name(), name))
                .thenApply(read -> {
                    trustedUntilNanos = namespace.loop().nanos() + MAX_TRUST_NANOS;
                    Value value = read.value();
                    return new Stored(read, value == null ? null : DefinitionFormat.decode(value.bytes()));
                });
        return orIfNoBucket(found, new Stored(null, null)).thenApply(stored -> {
            observer.saw(name, stored.table());
            return stored;
        });
    }

    /** @return false if the definition has changed since it was read */
    CompletableFuture<Boolean> replace(Stored stored, TableDefinition next) {
        Store.Read read = stored.read();
        if (read == null) {
            return failedFuture(unknownBucket());
        }
        // The definition of a deleted table stays while a gateway may use it, so that its successor knows whether to
        // wait (DB5).
        long expiryMillis = next.status() == TableDefinition.Status.DELETED
                ? read.timeMillis() + namespace.settlingTime().toMillis() + CLOCK_MARGIN_MILLIS
                : Value.NEVER;
        return namespace
                .replace(
                        Catalog.keyOf(namespace.name(), next.name()),
                        read,
                        new Value(DefinitionFormat.encode(next), expiryMillis))
                .whenComplete((replaced, failure) -> {
                    if (failure != null || replaced) {
                        observer.saw(next.name(), next);
                    }
                });
    }

    /** Up to so many names of tables, in their order. */
    CompletableFuture<List<String>> names(String after, int limit) {
        return orIfNoBucket(namesAfter(after.isEmpty() ? "" : PREFIX + after, limit, new ArrayList<>()), List.of());
    }

    private CompletableFuture<List<String>> namesAfter(String afterKey, int limit, List<String> names) {
        return namespace
                .onLoop(namespace
                        .ports()
                        .lists()
                        .query(namespace.name(), PREFIX, afterKey, limit, namespace.deadline()))
                .thenCompose(entries -> {
                    String key = afterKey;
                    for (KeyLists.Entry entry : entries) {
                        key = new String(entry.key().name(), UTF_8);
                        String name = key.substring(PREFIX.length());
                        if (names.size() < limit && exists(name, entry.value())) {
                            names.add(name);
                        }
                    }
                    return names.size() == limit || entries.size() < limit
                            ? completedFuture(names)
                            : namesAfter(key, limit, names);
                });
    }

    private boolean exists(String name, Value value) {
        try {
            TableDefinition table = DefinitionFormat.decode(value.bytes());
            observer.saw(name, table);
            return table.status() != TableDefinition.Status.DELETED;
        } catch (DynamoException unreadable) {
            // It must not hide the other tables. DescribeTable reports the cause.
            return true;
        }
    }

    /** A namespace has no bucket before its first table. Once a node has shown the bucket, another one that denies it is late. */
    private <T> CompletableFuture<T> orIfNoBucket(CompletableFuture<T> call, T withoutTables) {
        return Namespace.recover(
                call,
                Refusal.Kind.NO_BUCKET,
                refusal -> namespace.loop().nanos() - trustedUntilNanos < 0
                        ? failedFuture(unknownBucket())
                        : completedFuture(withoutTables));
    }

    Refusal unknownBucket() {
        return new Refusal(
                Refusal.Kind.UNAVAILABLE,
                "the bucket of the definitions",
                "a node does not know the bucket " + namespace.name()
                        + " yet, which has the definitions of the tables; nothing was written. Try again");
    }
}
