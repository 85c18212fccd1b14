package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.Names;
import java.util.concurrent.CompletableFuture;

/** {@code GetItem}. Without a projection, its answer is a copy of the stored bytes (DB2). */
final class GetItem implements ItemCall {
    private final Get get;
    private final ConsumedCapacity.Detail detail;

    GetItem(Parameters request, Exchange exchange) {
        get = new Get(
                Names.table(request),
                Keys.read(request.required("Key")),
                exchange.readExpressions(request, Expressions.Call.GET).projection(),
                request.flag("ConsistentRead", false));
        detail = ConsumedCapacity.Detail.read(request);
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.table(get.table())
                .thenCompose(table -> get.readAlone(get.keyIn(table, exchange), detail, exchange))
                .thenApply(found -> Json.object(json -> {
                    ConsumedCapacity capacity = found.capacity();
                    Json.writeMember(json, "Item", found.item());
                    Json.writeMember(json, "ConsumedCapacity", capacity == null ? null : capacity.answer(detail));
                }));
    }
}
