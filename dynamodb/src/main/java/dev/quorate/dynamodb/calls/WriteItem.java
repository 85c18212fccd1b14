package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.concurrent.CompletableFuture;

/** {@code PutItem}, {@code UpdateItem} and {@code DeleteItem}, which differ only in their {@link Write}. */
final class WriteItem implements ItemCall {
    private final Write request;
    private final SingleWrite.ReturnValues returned;
    private final WriteReports reports;

    WriteItem(Parameters parameters, Write request) {
        this.request = request;
        returned = parameters.choice("ReturnValues", SingleWrite.ReturnValues.NONE);
        reports = WriteReports.read(parameters);
        if (request.kind() != Write.Kind.UPDATE
                && returned != SingleWrite.ReturnValues.NONE
                && returned != SingleWrite.ReturnValues.ALL_OLD) {
            throw validation("ReturnValues can only be ALL_OLD or NONE");
        }
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.table(request.table()).thenCompose(table -> {
            TableWrite write = new TableWrite(request, table, reports, exchange);
            return exchange.submit(SingleWrite.of(write, returned))
                    .thenApply(done -> Json.object(json -> {
                        Json.writeMember(json, "Attributes", done.attributes());
                        reports.writeOne(json, write, done.capacity());
                    }));
        });
    }
}
