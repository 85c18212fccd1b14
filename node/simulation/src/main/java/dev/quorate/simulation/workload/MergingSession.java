package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.workload.ExpectedItems.Change;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The calls of a {@link RoutedClient} for one key of the type siblings, latest, counter or set, one at a time. Writes are numbered, and each read is
 * compared with the outcomes that the client was told.
 */
final class MergingSession {
    private final RoutedClient client;
    private final Findings findings;
    private final Bucket bucket;
    private final Key key;
    private final SortedSet<Long> acknowledged = new TreeSet<>();
    private final SortedSet<Long> unknown = new TreeSet<>();
    private final SortedSet<Long> deletes = new TreeSet<>();
    private final ExpectedItems items = new ExpectedItems();
    private final boolean removes;
    private Bytes context = Bytes.EMPTY;
    private long writes;
    private boolean busy;

    /** @param removes whether latest values are also deleted, and items removed */
    MergingSession(RoutedClient client, Findings findings, Bucket bucket, String name, boolean removes) {
        this.removes = removes;
        this.client = client;
        this.findings = findings;
        this.bucket = bucket;
        this.key = new Key(bucket.id(), Bytes.utf8(name));
    }

    /** See {@link RoutedClient#weigh}. */
    void weigh(int bytes) {
        client.weigh(key, bytes);
    }

    int valueBytes() {
        return client.valueBytes(key);
    }

    void act(SimRandom random) {
        if (busy) {
            return;
        }
        if (random.chance(0.6)) {
            write(++writes);
        } else {
            read();
        }
    }

    private void write(long number) {
        busy = true;
        // The next write of a latest value may come from a client that knows nothing of this one.
        Bytes seen = bucket.type() == BucketType.LATEST && number % 3 != 0 ? Bytes.EMPTY : context;
        CallKind kind = switch (bucket.type()) {
            case LATEST, SET -> CallKind.WINDOWED;
            default -> CallKind.BOUND_TO_BOOT;
        };
        if (removes && bucket.type() == BucketType.LATEST && number % 4 == 0) {
            deletes.add(number);
        }
        Change change = removes ? Change.swap(number) : new Change(number, List.of());
        client.call(
                key,
                kind,
                (router, envelope) -> router.write(
                        message(number, change, seen, envelope.attempt())
                                .within(envelope.window())
                                .withCallAge(envelope.callAgeMillis()),
                        envelope.timeout()),
                call -> {
                    busy = false;
                    ClientAnswer answer = call.answer();
                    if (answer != null) {
                        acknowledged.add(number);
                        items.acknowledged(change);
                        context = answer.contextToken();
                    } else if (call.outcome() == null) {
                        unknown.add(number);
                        items.unknown(change);
                    }
                });
    }

    private ClientWrite message(long number, Change change, Bytes seen, int attempt) {
        Bytes text = Bytes.utf8(Long.toString(number));
        Mutation mutation = switch (bucket.type()) {
            case COUNTER -> new Mutation.Increment(1);
            case SET ->
                new Mutation.SetUpdate(
                        List.of(Bytes.utf8(Long.toString(change.added()))),
                        change.removed().stream()
                                .map(item -> Bytes.utf8(item.toString()))
                                .toList());
            default -> null;
        };
        ClientWrite write = new ClientWrite(
                bucket.name(),
                key.bytes(),
                deletes.contains(number) ? null : text,
                mutation == null ? seen : Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8(key.bytes().utf8() + "-" + number),
                attempt,
                null);
        return mutation == null ? write : write.with(mutation);
    }

    void read() {
        busy = true;
        OptionalInt none = OptionalInt.empty();
        ClientGet get = new ClientGet(bucket.name(), key.bytes(), Consistency.DEFAULT, none, none, null, null);
        client.call(key, CallKind.READ, (router, envelope) -> router.get(get, envelope.timeout()), call -> {
            busy = false;
            ClientAnswer answer = call.answer();
            if (answer != null && !answer.partial()) {
                context = answer.contextToken();
                judge(answer.siblings().stream()
                        .map(sibling -> Long.valueOf(sibling.value().utf8()))
                        .toList());
            }
        });
    }

    private void judge(List<Long> shown) {
        boolean written = shown.stream().allMatch(number -> acknowledged.contains(number) || unknown.contains(number));
        if (bucket.type() == BucketType.COUNTER) {
            long extra = (shown.isEmpty() ? 0 : shown.get(0)) - acknowledged.size();
            require(extra >= 0 && extra <= unknown.size(), "I31", shown);
        } else if (bucket.type() == BucketType.SET) {
            require(items.allow(shown), "I32", shown);
        } else if (bucket.type() == BucketType.LATEST) {
            require(written && shown.size() <= 1 && showsLastWrite(shown), "I30", shown);
        } else {
            require(written && showsLastWrite(shown) && shown.stream().allMatch(this::mayBeLast), "I5", shown);
        }
    }

    /** Only a write whose caller was told that its outcome is unknown may show in the place of the last acknowledged one. */
    private boolean showsLastWrite(List<Long> shown) {
        return acknowledged.isEmpty()
                || (shown.isEmpty() ? deletes : shown).stream().anyMatch(this::mayBeLast);
    }

    private boolean mayBeLast(long number) {
        return unknown.contains(number) || number == acknowledged.last();
    }

    private void require(boolean holds, String invariant, List<Long> shown) {
        if (!holds) {
            findings.violated(
                    invariant,
                    key.bytes().utf8(),
                    "shows " + shown + " after the acknowledged writes " + acknowledged + " and the unknown ones "
                            + unknown);
        }
    }
}
