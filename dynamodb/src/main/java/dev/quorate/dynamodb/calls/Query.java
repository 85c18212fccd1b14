package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quorate.dynamodb.expressions.Condition;
import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyFormat;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.IndexDefinition;
import dev.quorate.dynamodb.tables.ItemSource;
import dev.quorate.dynamodb.tables.Names;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** {@code Query}, of a table or an index. */
final class Query implements ItemCall {
    private final PageRequest request;
    private final boolean reverse;

    Query(Parameters parameters, Exchange exchange) {
        request = PageRequest.read(parameters, Expressions.Call.QUERY, exchange);
        reverse = !parameters.flag("ScanIndexForward", true);
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.source(request.table(), request.index()).thenCompose(source -> {
            request.check(source);
            KeyRange range = request.expressions().keyCondition().rangeIn(source.keys());
            Item start = request.start();
            if (start != null) {
                range.checkStart(source.keys(), start);
            }
            checkFilter(source);
            return new PageReader(request, source, cursorOf(source, range, exchange), exchange).read();
        });
    }

    private void checkFilter(ItemSource source) {
        request.expressions().checkFilterAvoids(source.keys());
        Condition filter = request.expressions().condition();
        List<String> unprojected = filter == null ? List.of() : source.unprojected(filter.attributes());
        if (!unprojected.isEmpty()) {
            throw invalidParameter("Secondary index " + request.index()
                    + " does not project one or more filter attributes: " + unprojected);
        }
    }

    private Pages.Cursor cursorOf(ItemSource source, KeyRange range, Exchange exchange) {
        String bucket = exchange.bucketOf(source.table());
        IndexDefinition index = source.index();
        Item start = request.start();
        if (index != null) {
            Pages.Position after =
                    start == null ? null : new Pages.Position(source.table().storedKey(start), start);
            return exchange.pages().queryIndex(bucket, Names.nativeIndex(index.name()), range, reverse, after);
        }
        if (!source.keys().sort().isEmpty()) {
            return exchange.pages().query(bucket, KeyFormat.range(range), reverse, request.after(source));
        }
        // Without a sort key, the partition is one item, and a starting key can only be that one.
        return (entries, timeout) ->
                start == null ? onlyItem(source, range, exchange) : completedFuture(new Pages.Page(List.of(), true));
    }

    private CompletableFuture<Pages.Page> onlyItem(ItemSource source, KeyRange range, Exchange exchange) {
        Get get = new Get(
                request.table(),
                new Item(Map.of(
                        source.keys().partition().get(0).name(), range.equal().get(0))),
                null,
                true);
        return get.readAlone(get.keyIn(source.table(), exchange), ConsumedCapacity.Detail.NONE, exchange)
                .thenApply(found -> new Pages.Page(
                        Stream.ofNullable(found.item()).map(StoredItem::json).toList(), true));
    }
}
