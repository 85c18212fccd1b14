package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.requests.CancellationReason;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code TransactWriteItems}. It checks all that needs no item, and then runs as one {@link TransactionUnit}. */
final class TransactWriteItems implements ItemCall {
    private static final List<String> ACTIONS = List.of("ConditionCheck", "Put", "Update", "Delete");

    private final List<Write> requests = new ArrayList<>();
    private final @Nullable RequestToken token;
    private final WriteReports reports;

    TransactWriteItems(Parameters request, Exchange exchange) {
        List<Parameter> actions = request.required("TransactItems").list(1, Cancellation.MAX_ACTIONS);
        long bytes = 0;
        for (Parameter action : actions) {
            Write write = action.structure(members -> readAction(members, exchange));
            requests.add(write);
            bytes += write.subject().json().length;
            TransactionUnit.requireFits(bytes);
        }
        token = RequestToken.read(request, actions, exchange.namespace());
        reports = WriteReports.read(request);
    }

    private static Write readAction(Parameters members, Exchange exchange) {
        List<String> present = ACTIONS.stream().filter(members::has).toList();
        if (present.size() != 1) {
            throw validation(
                    present.isEmpty()
                            ? "Invalid Request: TransactWriteRequest should contain Delete or Put or Update request"
                            : "TransactItems can only contain one of Check, Put, Update or Delete");
        }
        return members.required(present.get(0)).structure(action -> switch (present.get(0)) {
            case "Put" -> Write.put(action, Expressions.Call.TRANSACT_PUT_OR_DELETE, exchange);
            case "Update" -> Write.keyed(Write.Kind.UPDATE, action, Expressions.Call.TRANSACT_UPDATE, exchange);
            case "Delete" -> Write.keyed(Write.Kind.DELETE, action, Expressions.Call.TRANSACT_PUT_OR_DELETE, exchange);
            default ->
                Write.keyed(Write.Kind.CONDITION_CHECK, action, Expressions.Call.TRANSACT_CONDITION_CHECK, exchange);
        });
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.tables(requests.stream().map(Write::table)).thenCompose(tables -> {
            List<TableWrite> writes = Cancellation.unlessAnyFails(
                    requests,
                    request -> new TableWrite(request, requireNonNull(tables.get(request.table())), reports, exchange),
                    TransactionUnit::reasonOf);
            TransactionUnit unit = new TransactionUnit(writes, token, reports);
            return exchange.submit(unit).exceptionallyCompose(failure -> {
                if (!(Refusals.unwrapped(failure) instanceof Refusal refusal
                        && refusal.kind() == Refusal.Kind.CONFLICT)) {
                    return CompletableFuture.failedFuture(failure);
                }
                // The last conflict may have been the commit of another attempt with this token.
                CompletableFuture<Boolean> committed =
                        token == null ? CompletableFuture.completedFuture(false) : exchange.submit(token.lookup());
                return committed.thenCompose(isRepetition -> {
                    if (isRepetition) {
                        return exchange.submit(unit);
                    }
                    exchange.record(refusal);
                    throw conflictOf(writes);
                });
            });
        });
    }

    /** The nodes do not say which version has changed. It is that of an item which was read, or else the token's. */
    private static DynamoException conflictOf(List<TableWrite> writes) {
        boolean anyReads = writes.stream().anyMatch(TableWrite::reads);
        return DynamoException.transactionCanceled(writes.stream()
                .map(write -> write.reads() || !anyReads ? CancellationReason.CONFLICT : CancellationReason.NONE)
                .toList());
    }
}
