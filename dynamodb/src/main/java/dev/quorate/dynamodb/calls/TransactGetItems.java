package dev.quorate.dynamodb.calls;

import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.requests.CancellationReason;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.Names;
import dev.quorate.gateway.store.Key;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** {@code TransactGetItems}, which reads all its items at one moment (DB9). */
final class TransactGetItems implements ItemCall {
    private final List<Get> gets;
    private final ConsumedCapacity.Detail detail;

    TransactGetItems(Parameters request, Exchange exchange) {
        gets = request.required("TransactItems").list(1, Cancellation.MAX_ACTIONS).stream()
                .map(action ->
                        action.structure(members -> members.required("Get").structure(get -> readGet(get, exchange))))
                .toList();
        detail = ConsumedCapacity.Detail.read(request);
    }

    private static Get readGet(Parameters get, Exchange exchange) {
        return new Get(
                Names.table(get),
                Keys.read(get.required("Key")),
                exchange.readExpressions(get, Expressions.Call.TRANSACT_GET).projection(),
                true);
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.tables(gets.stream().map(Get::table))
                .thenCompose(tables -> {
                    List<Key> keys = Cancellation.unlessAnyFails(
                            gets,
                            get -> get.keyIn(requireNonNull(tables.get(get.table())), exchange),
                            CancellationReason::invalid);
                    return exchange.submit(new Reads(Keys.ofTransaction(keys), gets, detail));
                })
                .thenApply(found -> {
                    found.forEach(each -> exchange.holdAnswer(StoredItem.lengthOf(each.item())));
                    return answerOf(found);
                });
    }

    private Json.Content answerOf(List<Get.Found> found) {
        List<ConsumedCapacity> parts = found.stream()
                .map(Get.Found::capacity)
                .filter(Objects::nonNull)
                .map(ConsumedCapacity::inTransaction)
                .toList();
        return Json.object(json -> {
            Json.writeMember(
                    json,
                    "Responses",
                    Json.list(found.stream().map(TransactGetItems::responseOf).toList()));
            Json.writeMember(
                    json,
                    "ConsumedCapacity",
                    ConsumedCapacity.answer(parts, detail, ConsumedCapacity.Form.TRANSACTIONAL_READ));
        });
    }

    /** Unlike the other reads, it leaves out an item of which the projection has kept nothing. */
    private static Json.Content responseOf(Get.Found found) {
        return Json.object(json -> Json.writeMember(
                json, "Item", StoredItem.lengthOf(found.item()) > "{}".length() ? found.item() : null));
    }
}
