package dev.quorate.dynamodb.tables;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.gateway.steps.Deadline;
import dev.quorate.gateway.steps.Loop;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The buckets of one namespace, with the ports and the times that all parts of the catalog use. Confined to the loop, on which its futures complete too. */
record Namespace(String name, Catalog.Ports ports, Loop loop, Duration deadline, Consumer<String> log) {
    /** Of a scan, whose pages also end after 1 MiB. */
    private static final int MAX_PAGE_KEYS = 128;

    String bucket(String table) {
        return Names.bucket(name, table);
    }

    /**
     * After a change of a definition, writes that follow the former one may arrive for this long (DB5). A write waits up to one deadline for its step, which
     * takes up to another one.
     */
    Duration settlingTime() {
        return Catalog.MAX_AGE.plus(deadline.multipliedBy(2));
    }

    Deadline deadlineIn(Duration length) {
        return new Deadline(loop, length.toNanos());
    }

    /** Its failure is a {@link Refusal}. */
    <T> CompletableFuture<T> onLoop(CompletableFuture<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.when(call, result::complete, result::completeExceptionally);
        return result;
    }

    CompletableFuture<Store.Read> read(Key key) {
        return onLoop(ports.store().read(key, deadline));
    }

    /** @return false if the key has changed since it was read */
    CompletableFuture<Boolean> replace(Key key, Store.Read read, @Nullable Value next) {
        return onLoop(read.replace(next, deadline)).thenApply(written -> {
            if (written instanceof Store.TooLarge tooLarge) {
                throw new Refusal(
                        Refusal.Kind.TOO_LARGE,
                        "replication.maxRecord",
                        "a value of %d bytes for the bucket %s exceeds the nodes' limit of %d; nothing was written. Raise replication.maxRecord"
                                .formatted(Value.lengthOf(next), key.bucket(), tooLarge.recordLimitBytes()));
            }
            return written == Store.Decided.STORED;
        });
    }

    CompletableFuture<KeyLists.Page> scan(String bucket, String position) {
        return onLoop(ports.lists().scan(bucket, position, MAX_PAGE_KEYS, deadline));
    }

    CompletableFuture<Boolean> hasKeys(String bucket) {
        return hasKeysFrom(bucket, "");
    }

    private CompletableFuture<Boolean> hasKeysFrom(String bucket, String position) {
        return scan(bucket, position).thenCompose(page -> {
            String next = page.next();
            return page.entries().isEmpty() && next != null
                    ? hasKeysFrom(bucket, next)
                    : completedFuture(!page.entries().isEmpty());
        });
    }

    <T> CompletableFuture<T> administer(Function<Administration, CompletableFuture<T>> call) {
        return onLoop(call.apply(ports.administration()));
    }

    /** Continues with {@code recovery} after a refusal of that kind. */
    static <T> CompletableFuture<T> recover(
            CompletableFuture<T> call, Refusal.Kind kind, Function<Refusal, CompletableFuture<T>> recovery) {
        return call.exceptionallyCompose(
                failure -> Refusals.unwrapped(failure) instanceof Refusal refusal && refusal.kind() == kind
                        ? recovery.apply(refusal)
                        : failedFuture(failure));
    }
}
