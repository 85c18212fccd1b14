package dev.quorate.dynamodb.tables;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definitions that calls on items use (DB5). It holds only active tables, each for one second from the start of its read, so names that a client invents
 * leave nothing behind. A table in use is read again at half that age, and its calls do not wait. Confined to the loop.
 */
final class DefinitionCache {
    private static final long MAX_AGE_NANOS = Catalog.MAX_AGE.toNanos();

    private record Cached(TableDefinition table, long readNanos) {}

    /** @param suffices whether a definition will do that may be older than the call */
    private record Waiter(
            Predicate<TableDefinition> suffices, Deadline deadline, CompletableFuture<TableDefinition> answer) {}

    /** The one read of a name that is under way. The connections bound its waiters. */
    private static final class Lookup {
        final long startNanos;
        final List<Waiter> before;
        final List<Waiter> during = new ArrayList<>();
        boolean sawAny;

        @Nullable
        TableDefinition seen;

        /** Whether the gateway has meanwhile seen another definition, which may be the newer one. */
        boolean contradicted;

        Lookup(long startNanos, List<Waiter> before) {
            this.startNanos = startNanos;
            this.before = before;
        }
    }

    private final Namespace namespace;
    private final Definitions definitions;
    private final Map<String, Cached> cached = new HashMap<>();
    private final Map<String, Lookup> lookups = new HashMap<>();

    DefinitionCache(Namespace namespace, Definitions definitions) {
        this.namespace = namespace;
        this.definitions = definitions;
    }

    int size() {
        return cached.size() + lookups.size();
    }

    /** Null unless it may be used now. */
    @Nullable
    TableDefinition fresh(String name) {
        Cached found = cached.get(name);
        long ageNanos = found == null ? 0 : namespace.loop().nanos() - found.readNanos();
        if (found == null || ageNanos >= MAX_AGE_NANOS) {
            return null;
        }
        if (ageNanos >= MAX_AGE_NANOS / 2 && !lookups.containsKey(name)) {
            look(name, List.of());
        }
        return found.table();
    }

    /** An active table. Its absence, or a definition that does not suffice, is only reported from a read that began after this call. */
    CompletableFuture<TableDefinition> get(String name, Predicate<TableDefinition> suffices) {
        TableDefinition table = fresh(name);
        if (table != null && suffices.test(table)) {
            return completedFuture(table);
        }
        Waiter waiter = new Waiter(suffices, namespace.deadlineIn(namespace.deadline()), new CompletableFuture<>());
        Lookup running = lookups.get(name);
        if (running == null) {
            look(name, List.of(waiter));
        } else {
            running.during.add(waiter);
        }
        return waiter.answer();
    }

    /** A client that has changed or described a table through this gateway must not meet an older definition afterwards. */
    void saw(String name, @Nullable TableDefinition table) {
        Cached found = cached.get(name);
        if (found != null && differ(found.table(), table)) {
            cached.remove(name);
        }
        Lookup running = lookups.get(name);
        if (running != null) {
            running.contradicted |= running.sawAny && differ(running.seen, table);
            running.sawAny = true;
            running.seen = table;
        }
    }

    /** The progress of the pass for TTL means nothing to calls. */
    private static boolean differ(@Nullable TableDefinition one, @Nullable TableDefinition other) {
        return !Objects.equals(withoutPosition(one), withoutPosition(other));
    }

    private static @Nullable TableDefinition withoutPosition(@Nullable TableDefinition table) {
        return table == null || !table.timeToLive().changes()
                ? table
                : table.withTimeToLive(table.timeToLive().at(""));
    }

    private void look(String name, List<Waiter> waiters) {
        Lookup lookup = new Lookup(namespace.loop().nanos(), waiters);
        lookups.put(name, lookup);
        var unused = definitions.read(name).whenComplete((stored, failure) -> {
            lookups.remove(name);
            List<Runnable> answers = new ArrayList<>();
            List<Waiter> left =
                    failure == null ? found(name, lookup, stored.table(), answers) : failed(lookup, failure, answers);
            lookAgain(name, left, answers);
            // Last, because a waiter may call this cache again.
            answers.forEach(Runnable::run);
        });
    }

    /** Returns the waiters that need another read, as {@link #failed} does. */
    private List<Waiter> found(String name, Lookup lookup, @Nullable TableDefinition table, List<Runnable> answers) {
        if (table == null || table.status() != TableDefinition.Status.ACTIVE) {
            return failed(
                    lookup, new DynamoException(ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found"), answers);
        }
        long leftNanos = lookup.startNanos + MAX_AGE_NANOS - namespace.loop().nanos();
        if (leftNanos <= 0 || lookup.contradicted) {
            return Stream.concat(lookup.before.stream(), lookup.during.stream()).toList();
        }
        Cached entry = new Cached(table, lookup.startNanos);
        cached.put(name, entry);
        namespace.loop().after(leftNanos, () -> cached.remove(name, entry));
        Map<Boolean, List<Waiter>> content = lookup.during.stream()
                .collect(Collectors.partitioningBy(waiter -> waiter.suffices().test(table)));
        Stream.concat(lookup.before.stream(), requireNonNull(content.get(true)).stream())
                .forEach(waiter -> answers.add(() -> waiter.answer().complete(table)));
        return requireNonNull(content.get(false));
    }

    private static List<Waiter> failed(Lookup lookup, Throwable failure, List<Runnable> answers) {
        lookup.before.forEach(waiter -> answers.add(() -> waiter.answer().completeExceptionally(failure)));
        return lookup.during;
    }

    private void lookAgain(String name, List<Waiter> waiters, List<Runnable> answers) {
        List<Waiter> inTime = new ArrayList<>();
        for (Waiter waiter : waiters) {
            if (waiter.deadline().leftNanos() > 0) {
                inTime.add(waiter);
            } else {
                answers.add(() -> waiter.answer().completeExceptionally(tooSlow()));
            }
        }
        if (!inTime.isEmpty()) {
            look(name, inTime);
        }
    }

    static Refusal tooSlow() {
        return new Refusal(
                Refusal.Kind.UNAVAILABLE,
                "the read of a definition",
                "the cluster did not give a table's definition within " + Catalog.MAX_AGE.toMillis()
                        + " ms; nothing was written. Try again");
    }
}
