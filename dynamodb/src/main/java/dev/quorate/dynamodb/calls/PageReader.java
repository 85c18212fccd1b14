package dev.quorate.dynamodb.calls;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.NumberValue;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.tables.ItemSource;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.gateway.steps.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the pages of a cursor until a {@link ResultPage} is full, the cursor ends, or the time is up (DB10). It holds one page of a node at a time. */
final class PageReader {
    /** Below the 30 seconds after which the SDK for Java gives up. */
    private static final Duration MAX_TIME = Duration.ofSeconds(25);

    /** A page that fails this close to the deadline has probably only lacked time. */
    private static final Duration MIN_PAGE_TIME = Duration.ofSeconds(1);

    /** A filter may search a large constant for each item, so the other clients get the loop after this time. */
    private static final Duration MAX_TURN = Duration.ofMillis(10);

    /** Most queries find few items, and the SDK sends a request for at most so many on its stream, which is faster. */
    private static final int FIRST_ENTRIES = 128;

    private final ItemSource source;
    private final Pages.Cursor cursor;
    private final Exchange exchange;
    private final ResultPage result;
    private final Deadline deadline;
    private final CompletableFuture<Json.Content> answer = new CompletableFuture<>();
    private boolean resumesByTableKey;
    private int pages;

    /** Whether the node's last page had items that are not in the index. The limit then says little about how many to ask for. */
    private boolean skipped;

    /** Where a further call would go on; null before the first item. */
    private @Nullable StoredItem last;

    PageReader(PageRequest request, ItemSource source, Pages.Cursor cursor, Exchange exchange) {
        this.source = source;
        this.cursor = cursor;
        this.exchange = exchange;
        this.result = new ResultPage(request, source);
        this.deadline = new Deadline(exchange.loop(), MAX_TIME.toNanos());
    }

    /** For a scan, which can go on behind an item that is not in the index. Otherwise a long stretch of such items would stop it for good. */
    PageReader skippingAhead() {
        resumesByTableKey = true;
        return this;
    }

    CompletableFuture<Json.Content> read() {
        ask(Math.min(result.itemsLeft(), FIRST_ENTRIES));
        // Each page names the bucket anew, and may be the first of a later table.
        return answer.thenCompose(
                content -> pages == 1 ? answer : exchange.confirm(source).thenApply(confirmed -> content));
    }

    private void ask(int entries) {
        skipped = false;
        pages++;
        var unused = cursor.next(entries, deadline.timeout())
                .whenComplete((page, failure) -> later(() -> {
                    if (failure == null) {
                        add(page, 0);
                    } else {
                        failed(failure);
                    }
                }));
    }

    private void later(Runnable work) {
        exchange.loop().execute(() -> {
            try {
                work.run();
            } catch (RuntimeException error) {
                answer.completeExceptionally(error);
            }
        });
    }

    private void add(Pages.Page page, int first) {
        exchange.requireClient();
        Deadline turn = new Deadline(exchange.loop(), MAX_TURN.toNanos());
        int next = first;
        while (next < page.values().size() && !result.isFull() && (next == first || turn.leftNanos() > 0)) {
            add(StoredItem.of(page.values().get(next++)));
        }
        int rest = next;
        boolean isUsedUp = rest == page.values().size();
        if (result.isFull()) {
            stop();
        } else if (isUsedUp && page.isLast()) {
            answer.complete(result.answer(null));
        } else if (deadline.leftNanos() <= 0) {
            stop();
        } else if (isUsedUp) {
            ask(skipped ? Pages.MAX_ENTRIES : Math.min(result.itemsLeft(), Pages.MAX_ENTRIES));
        } else {
            // A timer, since the loop may run all its plain tasks before it looks at a socket.
            exchange.loop().after(1, () -> later(() -> add(page, rest)));
        }
    }

    private void add(StoredItem item) {
        long heldBytes = result.jsonBytes();
        boolean counts = result.add(item);
        exchange.holdAnswer(result.jsonBytes() - heldBytes);
        skipped |= !counts;
        if (counts || resumesByTableKey) {
            last = item;
        }
    }

    private void failed(Throwable failure) {
        if (last != null && deadline.leftNanos() < MIN_PAGE_TIME.toNanos()) {
            stop();
        } else {
            answer.completeExceptionally(
                    Refusals.unwrapped(failure) instanceof DynamoException error ? error : Refusals.of(failure));
        }
    }

    private void stop() {
        if (last == null) {
            throw new Refusal(
                    Refusal.Kind.UNAVAILABLE,
                    "a page without an item",
                    "the nodes found no item within " + MAX_TIME.toSeconds()
                            + " seconds, and did not reach the end. Try again");
        }
        answer.complete(result.answer(positionOf(last.parse())));
    }

    /** An item that is not in the index gets any keys of the right types, since a scan does not look at them. */
    private Item positionOf(Item item) {
        if (source.contains(item)) {
            return source.positionOf(item);
        }
        Map<String, AttributeValue> position =
                new LinkedHashMap<>(source.table().keys().keyOf(item).attributes());
        for (KeyAttribute attribute : source.keys().attributes()) {
            position.putIfAbsent(
                    attribute.name(),
                    switch (attribute.type()) {
                        case S -> new AttributeValue.StringValue("0");
                        case N -> NumberValue.of(0);
                        default -> new AttributeValue.BinaryValue(ByteString.copyFromUtf8("0"));
                    });
        }
        return new Item(position);
    }
}
