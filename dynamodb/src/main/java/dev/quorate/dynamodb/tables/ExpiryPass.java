package dev.quorate.dynamodb.tables;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.tables.Definitions.Stored;
import dev.quorate.dynamodb.tables.Workers.Next;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Deadline;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * After a change of a table's TTL, gives each item the expiry that a write would give it now (DB7). The lease only saves work: each rewrite follows a fresh
 * definition as any write does, so a gateway that has lost the lease does no harm. Confined to the loop.
 */
final class ExpiryPass implements Workers.Work {
    /** How often the lease is renewed, and the position noted. */
    private static final Duration RENEWAL = Duration.ofSeconds(1);

    /** Another writer states the right expiry itself, so the second read of an item nearly always finds nothing to do. */
    private static final int MAX_ATTEMPTS = 3;

    /**
     * What the definition holds as the position of the pass.
     *
     * @param holder is new each time that a gateway takes the lease
     * @param endMillis by the nodes' clocks
     * @param scan empty until the first page is done
     */
    private record Lease(String holder, long endMillis, String scan) {
        static Lease parse(String position) {
            String[] parts = position.split(" ", -1);
            return parts.length == 3 ? new Lease(parts[0], Long.parseLong(parts[1]), parts[2]) : new Lease("", 0, "");
        }

        String position() {
            return holder + " " + endMillis + " " + scan;
        }
    }

    private final Namespace namespace;
    private final Definitions definitions;
    private final DefinitionCache cache;
    private final RandomGenerator random;
    private final Runnable rewritten;
    private final String name;
    private final long leaseMillis;

    // These belong to one term of the lease.
    private @Nullable String holder;
    private @Nullable Deadline settled;

    private long notedNanos;

    /** A slow cluster must not turn every step into a renewal. */
    private boolean justNoted;

    /** Null after the last page. */
    private @Nullable String scan;

    /** @param rewritten counts an item */
    ExpiryPass(
            Namespace namespace,
            Definitions definitions,
            DefinitionCache cache,
            RandomGenerator random,
            Runnable rewritten,
            String name) {
        this.namespace = namespace;
        this.definitions = definitions;
        this.cache = cache;
        this.random = random;
        this.rewritten = rewritten;
        this.name = name;
        this.leaseMillis = namespace.settlingTime().multipliedBy(2).toMillis();
    }

    static boolean hasWork(TableDefinition table) {
        return table.status() == TableDefinition.Status.ACTIVE
                && table.timeToLive().changes();
    }

    @Override
    public CompletableFuture<Next> step() {
        return definitions.read(name).thenCompose(stored -> {
            TableDefinition table = stored.table();
            if (table == null || !hasWork(table)) {
                return completedFuture(Next.DONE);
            }
            Lease lease = Lease.parse(table.timeToLive().position());
            long leftMillis = lease.endMillis() - stored.timeMillis();
            if (lease.holder().equals(holder)) {
                return advance(stored, table);
            }
            if (leftMillis > 0) {
                return completedFuture(Next.after(TimeUnit.MILLISECONDS.toNanos(leftMillis)));
            }
            holder = Long.toHexString(random.nextLong());
            settled = null;
            scan = lease.scan();
            return note(stored, table, lease.scan());
        });
    }

    private CompletableFuture<Next> advance(Stored stored, TableDefinition table) {
        String position = scan;
        if (position == null) {
            return store(stored, table, table.timeToLive().finished());
        }
        if (namespace.loop().nanos() - notedNanos >= RENEWAL.toNanos() && !justNoted) {
            return note(stored, table, position);
        }
        justNoted = false;
        // A gateway with the former definition could still write behind the scan (DB5).
        if (settled == null) {
            settled = namespace.deadlineIn(position.isEmpty() ? namespace.settlingTime() : Duration.ZERO);
        }
        if (settled.leftNanos() > 0) {
            return completedFuture(Next.after(Math.min(settled.leftNanos(), RENEWAL.toNanos())));
        }
        return namespace
                .scan(namespace.bucket(name), position)
                .thenCompose(page -> CompletableFuture.allOf(page.entries().stream()
                                .filter(entry -> expiryMillis(table, entry.value(), stored.timeMillis())
                                        != entry.value().expiryMillis())
                                .map(entry -> rewrite(entry.key(), MAX_ATTEMPTS))
                                .toArray(CompletableFuture<?>[]::new))
                        .thenApply(done -> {
                            scan = page.next();
                            return Next.NOW;
                        }));
    }

    private CompletableFuture<Next> note(Stored stored, TableDefinition table, String position) {
        Lease lease = new Lease(requireNonNull(holder), stored.timeMillis() + leaseMillis, position);
        notedNanos = namespace.loop().nanos();
        justNoted = true;
        return store(stored, table, table.timeToLive().at(lease.position()));
    }

    private CompletableFuture<Next> store(Stored stored, TableDefinition table, TimeToLive next) {
        return definitions.replace(stored, table.withTimeToLive(next)).thenApply(replaced -> Next.NOW);
    }

    private CompletableFuture<Boolean> rewrite(Key key, int attemptsLeft) {
        return namespace
                .read(key)
                .thenCompose(read -> cache.get(name, any -> true).thenCompose(table -> rewrite(key, read, table)))
                .thenCompose(done -> {
                    if (!done && attemptsLeft == 1) {
                        throw new Refusal(
                                Refusal.Kind.CONFLICT,
                                "the pass for TTL",
                                "another client keeps writing an item with the wrong expiry");
                    }
                    return done ? completedFuture(true) : rewrite(key, attemptsLeft - 1);
                });
    }

    /** @return false if another write came first */
    private CompletableFuture<Boolean> rewrite(Key key, Store.Read read, TableDefinition table) {
        Value value = read.value();
        long expiryMillis = value == null ? Value.NEVER : expiryMillis(table, value, read.timeMillis());
        if (value == null || expiryMillis == value.expiryMillis()) {
            return completedFuture(true);
        }
        Value next = expiryMillis <= read.timeMillis() ? null : new Value(value.bytes(), expiryMillis);
        return namespace.replace(key, read, next).thenApply(replaced -> {
            if (replaced) {
                rewritten.run();
            }
            return replaced;
        });
    }

    private static long expiryMillis(TableDefinition table, Value value, long nowMillis) {
        try {
            Instant expiry = table.expiryOf(Item.fromStored(value.bytes()), Instant.ofEpochMilli(nowMillis));
            return expiry == null ? Value.NEVER : expiry.toEpochMilli();
        } catch (DynamoException noItem) {
            // Another client of the bucket has stored it, with the expiry that it wanted.
            return value.expiryMillis();
        }
    }
}
